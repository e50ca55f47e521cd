#!/usr/bin/env bats
# share_public.bats - records go to a repository that anyone can read only after an answer to that.
# shellcheck disable=SC2154

load ../../../support/helpers
load ../../../support/remote_ledger
load ../../../support/share_command

# No real host is contacted: SSH runs its command here, and all HTTPS goes to a proxy that forwards nothing.
start_host() {
    cp "$GIT_CONFIG_GLOBAL" .gitconfig
    GIT_CONFIG_GLOBAL=$TOP/.gitconfig
    mkfifo port
    "$BATS_TEST_DIRNAME/git_host.py" >port 2>requests 3>&- &
    host=$!
    PLACE=127.0.0.1:$(head -1 port)
    ln -s hub hub.git
    put a/MEMORY.md '- A note.'

    cat >fakes/ssh <<'END'
#!/bin/sh
for last; do :; done
case $last in git-*) exec "${last%% *}" "$HUB" ;; esac
END
    chmod +x fakes/ssh
    export GIT_SSH_COMMAND=$TOP/fakes/ssh https_proxy=http://$PLACE HTTPS_PROXY=http://$PLACE
    export no_proxy=127.0.0.1 NO_PROXY=127.0.0.1
}

teardown() {
    end_clones
    kill "$host"
}

is_public() { # is_public URL true|null
    try 0 -C a share "$1" --dry-run --json
    json ".data.public == $2"
}

# `a` has code, and a workspace with a task. Git has a login for the host.
begin_project() {
    start_host
    git config --global credential.helper store
    put "$HOME/.git-credentials" "http://ann:login@$PLACE"
    URL=http://$PLACE/hub
    git init -q a
    git -C a commit -q --allow-empty -m Begin
    git -C a remote add origin "$URL"
    git -C a push -q origin HEAD
    strata -C a init --name a >/dev/null
    strata -C a add -q 'first task'
}

# The ledger is on a repository that has become public since the last check. `b` has joined before.
turn_public() {
    begin_project
    touch private
    person 0 -C a coordinator move --to-remote origin --yes
    git clone -q "$URL" b
    strata -C b init --name b >/dev/null
    rm private
    rm -f {a,b}/.git/strata/sync/readers-*
}

has_no_records() {
    same "$(git -C hub for-each-ref refs/strata)" ""
}

has_item() { # has_item FOLDER true|false
    try 0 -C "$1" pending --json
    json "any(.data.cases[]; .subject == \"public-remote\") == $2"
}

@test "on the user's own host, --yes does not agree, and neither does a yes to the usual question" {
    start_host
    url=http://ann:my-login@$PLACE/hub
    person 4 -C a share "$url" --yes
    run -4 script -qec "$STRATA -C a share $url" /dev/null <<<$'y\nn'
    has "$output" "of this workspace public? [y/N]"
    has_no_records

    run -0 script -qec "$STRATA -C a share $url" /dev/null <<<$'y\ny'
    same "$(grep -c "http://$PLACE/hub is public" <<<"$output")" 2
    is_public origin true
    is_complete a
}

@test "no command sends the first records without --public, which an agent cannot give" {
    begin_project
    person 4 -C a coordinator move --to-remote origin --yes
    has "$output" "--public"
    try 4 -C a sync origin --yes
    try 4 -C a sync "$URL" --yes --ledger
    try 4 -C a init --git-records
    CLAUDECODE=1 try 4 -C a sync origin --yes --public
    try 0 -C a once --key export -- echo customer-list
    has_no_records
    has_item a false

    run -0 script -qec "$STRATA -C a coordinator move --to-remote origin" /dev/null <<<$'y\ny'
    git -C hub rev-parse -q --verify refs/strata/ledger
}

@test "the answer reaches other machines and jobs, and covers no other repository" {
    begin_project
    touch private
    try 0 -C a sync origin --yes
    git clone -q "$URL" b
    strata -C b init --name b >/dev/null
    rm private
    person 0 -C a coordinator move --to-remote origin --yes --public

    try 0 -C b sync origin --yes
    git clone -q "$URL" job
    try 0 -C job init --ephemeral
    try 0 -C job fact set build state green

    git init -q --bare --template= second
    git -C a remote set-url origin "http://$PLACE/second"
    person 4 -C a coordinator move --to-remote origin --yes
    same "$(git -C second for-each-ref)" ""
}

@test "an existing workspace keeps new records and outputs local, while keys, locks and claims go on" {
    turn_public
    strata -C a fact set -q api host local-fact
    strata -C a add -q local-task
    try 0 -C a once --key export -- echo local-output
    same "$output" local-output
    try 0 -C a lock deploy -- true
    try 0 -C a next --agent ann
    try 0 -C a "done" 1 --agent ann --result local-result
    try 4 -C a sync
    has_item a true
    has "$(strata -C a show 1)" local-result

    try 113 -C b once --key export -- echo local-output
    has "$stderr" "the remote was public"
    git clone -q "$URL" job
    try 0 -C job init --ephemeral
    try 4 -C job fact set build state local-job
    try 0 -C job once --key nightly -- echo local-job
    is_not_on_hub local-

    try 0 -C a sync --public
    has_item a false
    try 0 -C b sync
    has_item b false
    same "$(strata -C b fact get api host)" local-fact
    has "$(strata -C b show 1)" local-result
}

@test "neither a worker nor a redaction sends what a hold keeps local" {
    turn_public
    strata -C a add -q local-task
    strata -C a fact set -q api token wrong-place
    try 0 -C a work --wait 0s -- echo local-output
    person 4 -C a redact --fact api token --yes
    try 0 -C a lock deploy -- true
    is_not_on_hub local-

    try 0 -C a sync --public
    try 0 -C b sync
    has "$(strata -C b show 2)" local-output
    is_not_on_hub wrong-place
}

@test "a hold outlasts a silent host, and ends when the repository is private" {
    turn_public
    strata -C a fact set -q api host local-fact
    try 4 -C a sync
    git -C a config http.extraHeader 'Authorization: token'
    touch silent
    try 4 -C a sync
    is_not_on_hub local-fact

    mv silent private
    try 0 -C a sync
    has_item a false
}

@test "no kind of login makes a private repository look public" {
    start_host
    git init -q a
    git config --global url."http://ann:login@$PLACE/".insteadOf short:
    git config --global --add url."http://ann:login@$PLACE/".insteadOf "http://$PLACE/"
    git config --global credential.helper store
    put "$HOME/.git-credentials" "http://ann:login@$PLACE"
    put "$HOME/.netrc" 'machine 127.0.0.1 login ann password login'
    git -C a config http.extraHeader 'Authorization: token'
    export GIT_ASKPASS=echo GIT_CONFIG_COUNT=1 GIT_CONFIG_KEY_0=http.extraHeader GIT_CONFIG_VALUE_0='Authorization: other'

    is_public short:hub true
    touch private
    is_public short:hub null
    [ -s "$HOME/.git-credentials" ]
    touch silent
    is_public short:hub null
}

@test "on a public host, the first machine needs --public or an answer, and others join without" {
    start_host
    git config --global url."http://$PLACE/".insteadOf https://github.com/ann/
    url=git@github.com:ann/hub
    before=$(everything a hub)
    person 4 -C a share $url --yes
    has "$output" "add --public"
    run -4 script -qec "$STRATA -C a share $url" /dev/null <<<''
    has "$output" "[y/N]"
    same "$(everything a hub)" "$before"

    person 0 -C a share $url --yes --public
    try 0 -C b share $url --yes
    has "$stderr" "is public"
    cmp {a,b}/MEMORY.md
    [ ! -e proxied ]
}

@test "an SSH address is probed only at the four hosts, after insteadOf" {
    start_host
    git config --global url."$HUB".insteadOf git@github.com:ann/local
    git config --global url.git@codeberg.org:.insteadOf https://codeberg.org/
    for url in git@github.com:ann/local git@example.invalid:ann/hub git@github.com.invalid:ann/hub \
        ssh://git@ssh.github.com:443/ann/hub git@GitLab.com:ann/sub/hub.git https://codeberg.org/ann/hub bitbucket.org:ann/hub; do
        is_public "$url" null
    done
    same "$(xargs <proxied)" "github.com:443 gitlab.com:443 codeberg.org:443 bitbucket.org:443"
}

@test "the probe uses the proxy of Git's settings" {
    start_host
    git config --global url."https://$PLACE/".insteadOf https://github.com/
    git config --global "http.https://$PLACE.proxy" "http://$PLACE"
    unset https_proxy HTTPS_PROXY all_proxy ALL_PROXY no_proxy NO_PROXY
    is_public git@github.com:ann/hub null
    same "$(cat proxied)" "$PLACE"
}

@test "a remote is public if only its address for fetches is" {
    start_host
    git init -q a
    git -C a remote add origin "http://$PLACE/hub"
    git -C a remote set-url --push origin "$HUB"
    is_public origin true
}

@test "a sync finds a public address behind a rule that rewrites all requests, or only pushes" {
    begin_project
    git -C a config "url.$URL.insteadOf" short:
    git -C a remote set-url origin short:
    try 4 -C a sync origin --yes
    has "$stderr" "$URL is public"

    git -C a config "url.$HUB.pushInsteadOf" short:
    try 4 -C a sync origin --yes
    has "$stderr" "$URL is public"
    has_no_records
}

@test "a release names no file on a remote that has no answer" {
    turn_public
    put a/local-name.md 0
    try 0 -C a track local-name.md
    try 0 -C a lock deploy -- sh -c "echo 1 >'$TOP/a/local-name.md'"
    is_not_on_hub local-name
}

@test "an alias of SSH is resolved, and the preview says if a host cannot be checked" {
    start_host
    sed -i '2i case "$*" in -G*notes-alias) echo hostname github.com ;; esac' fakes/ssh
    git config --global "url.http://$PLACE/.insteadOf" https://github.com/
    is_public git@notes-alias:hub.git true

    try 0 -C a share git@other.invalid:hub.git --dry-run
    has "$output" "could not check"
    touch private
    for url in git@notes-alias:hub.git "$HUB"; do
        try 0 -C a share "$url" --dry-run
        hasnt "$output$stderr" public
    done
}
