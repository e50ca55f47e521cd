#!/usr/bin/env bats
# hosts.bats - logins, refusals and policies of Git hosts, and objects that Git prunes: for the ledger and for sync.
# shellcheck disable=SC2016,SC2154

load ../../../../support/helpers
load ../../../../support/remote_ledger
load ../../../../support/clock

setup_file() {
    make_hub
}

teardown() {
    [ -z "${host:-}" ] || kill "$host"
    end_clones
}

with_ledger() {
    begin_clones
    person 0 coordinator move --to-remote origin --yes
}

serve_hub() { # sets HUB to its address, without the scheme; see git_host.py
    "$BATS_TEST_DIRNAME/../../../sync/git_host.py" "$TOP" >/dev/null 2>&1 3>&- &
    host=$!
    eventually test -s "$TOP/port"
    export no_proxy=127.0.0.1
    git config --global http.userAgent member
    HUB=127.0.0.1:$(<"$TOP/port")/hub
}

is_refused() { # is_refused KIND WORDS
    try 0 pending --json
    json --arg kind "$1" --arg words "$2" '.data.cases | length == 1 and
        (.[0] | .kind == $kind and .subject == "remote-refuses" and (.title | contains($words)))'
    try 6 health
    has "$stderr" "$2"
    try 1 doctor
    has "$output" "$2"
}

nothing_is_pending() {
    same "$(strata pending --json | jq .data.total)" 0
}

has_no_token() { # has_no_token TEXT
    hasnt "$1" demo-token
    run ! grep -rla demo-token .git/strata
}

# --- refusals

@test "a declined record fails claims with the host's words, until it is redacted" {
    with_ledger
    strata add -q one
    strata add -q two
    strata next
    hub_scans_for demo-secret
    try 0 lock deploy -- "$STRATA" fact set -q api token demo-secret
    has "$stderr" "Push cannot contain secrets"
    try 0 "done" 1
    has "$stderr" "Push cannot contain secrets"
    try 6 next --agent bob
    has "$stderr" "Push cannot contain secrets"
    has "$stderr" "strata redact"
    effect 116 mail
    ran 0
    is_refused coordinator "Push cannot contain secrets"

    person 0 redact --fact api token --yes
    try 0 next --agent bob
    nothing_is_pending
    try 0 health
}

@test "a declined record stops neither renewals nor the report of an operation, and is sent later" {
    local token
    two_clones
    token=$(strata lock acquire deploy --json | jq .data.token)
    hub_scans_for demo-secret
    try 0 once --key mail -- "$STRATA" fact set -q api token demo-secret
    try 0 lock renew deploy --token "$token" --ttl 1h
    try 6 lock release deploy --token "$token"
    is_refused coordinator "Push cannot contain secrets"
    on b
    try 0 once --key mail -- "$STRATA" fact set -q api token demo-secret
    try 1 fact get api token

    on a
    rm "$TOP/hub/hooks/pre-receive"
    try 0 health
    nothing_is_pending
    on b
    try 5 lock acquire deploy --agent bob
    same "$(strata fact get api token)" demo-secret
}

@test "a declined result is final, and does not hold back a renewal in the same push" {
    local token other
    with_ledger
    token=$(strata lock acquire deploy --json | jq .data.token)
    hub_scans_for '"op":"report"'
    effect 117 mail
    has "$stderr" "Push cannot contain secrets"
    hasnt "$stderr" "keeps trying"

    hub_scans_for demo-secret
    exec 9>.git/strata/strong/git/send.lock
    flock 9
    strata op begin --key demo-secret --wait 2m 9>&- 3>&- &
    other=$!
    strata lock renew deploy --token "$token" --ttl 1m --wait 2m 9>&- 3>&- &
    patiently eval '[ "$(find .git/strata/strong/git/queue -type f -size +0 | wc -l)" = 2 ]'
    exec 9>&-
    wait $!
    wait "$other" || other=$?
    same "$other" 6
}

@test "a declined record that needs a sync stops no renewal" {
    local token
    with_ledger
    token=$(strata lock acquire deploy --json | jq .data.token)
    hub_scans_for demo-secret
    for i in $(seq 20); do
        strata fact set -q large "part$i" "demo-secret$(head -c 60000 /dev/zero | tr '\0' x)"
    done
    on_next_pushes 'printf "!\tx\t[rejected] (stale info)\n"; exit 1'
    try 0 lock renew deploy --token "$token" --ttl 1m
    effect 116 mail
    has "$stderr" "Push cannot contain secrets"
    has "$stderr" "strata redact"
}

@test "a 403 of a push is final, a fetch does not end it, and the next push does" {
    with_ledger
    serve_hub
    git config "url.http://$HUB.insteadOf" "$TOP/hub"
    try 0 sync origin --ledger --yes
    echo 403 0 >"$TOP/refusal"
    effect 116 mail
    has "$stderr" "HTTP 403"
    has "$stderr" "strata init --new"
    try 0 coordinator show
    is_refused coordinator "HTTP 403"

    rm "$TOP/refusal"
    effect 0 mail
    nothing_is_pending
}

@test "a 401 or 403 of a fetch lasts until a fetch works, and a rate limit is no refusal" {
    with_ledger
    serve_hub
    git config "url.http://$HUB.insteadOf" "$TOP/hub"
    echo "403 You have hit a rate limit" >"$TOP/closed"
    effect 116 mail
    has "$stderr" "rate limit"
    nothing_is_pending

    echo "403 Your organization requires single sign-on" >"$TOP/closed"
    effect 116 mail
    has "$stderr" "single sign-on"
    mv "$TOP/closed" "$TOP/password"
    effect 116 mail
    is_refused coordinator "could not read Username"
    has "$output" GIT_ASKPASS

    rm "$TOP/password"
    try 0 coordinator show
    nothing_is_pending
}

@test "a 401 erases no stored credential, wherever its helper is set" {
    local key
    with_ledger
    serve_hub
    git config "url.http://$HUB.insteadOf" "$TOP/hub"
    echo "http://ann:demo-token@${HUB%/*}" >"$TOP/stored"

    for key in credential.helper "credential.http://${HUB%/*}.helper" "credential.http://$HUB.helper"; do
        git config "$key" "store --file '$TOP/stored'"
        echo demo-token >"$TOP/password"
        try 0 sync origin --ledger --yes

        on_next_pushes 'echo outage >"$TOP/password"; push'
        effect 116 mail
        try 6 sync
        has "$stderr" "Authentication failed"
        grep -q demo-token "$TOP/stored"
        git config --unset "$key"
    done
}

@test "an expired token is erased, so that the next helper can make a new one" {
    with_ledger
    serve_hub
    git config "url.http://$HUB.insteadOf" "$TOP/hub"
    git config credential.helper "store --file '$TOP/stored'"
    git config --add credential.helper "!f() { echo username=ann; echo password=\$(cat '$TOP/password'); }; f"
    echo first-token >"$TOP/password"
    try 0 sync origin --ledger --yes
    grep -q first-token "$TOP/stored"

    echo second-token >"$TOP/password"
    strata sync || try 0 sync
    grep -q second-token "$TOP/stored"
}

@test "a helper of the calling Git gives a login, and may store it" {
    with_ledger
    serve_hub
    git config "url.http://$HUB.insteadOf" "$TOP/hub"
    echo demo-token >"$TOP/password"
    git -c "credential.helper=!f() { echo \$1 >>'$TOP/asked'; echo username=ann; echo password=demo-token; }; f" \
        -c 'alias.share=!"$STRATA" sync origin --ledger --yes' share
    same "$(sort -u "$TOP/asked" | xargs)" "get store"

    try 6 sync
    has "$stderr" "could not read Username"
    hasnt "$stderr" "quit"
}

@test "a clone that may only read learns of init --new" {
    with_ledger
    serve_hub
    git clone -q "http://$HUB" "$TOP/b"
    echo 403 0 >"$TOP/refusal"
    on b
    try 0 init
    effect 116 mail # at the check whether this URL is the ledger's home
    has "$stderr" "strata init --new"
    is_refused coordinator "HTTP 403"

    on a
    git config remote.origin.receivepack 'echo "ERROR: Permission denied to eve." >&2; false'
    effect 116 mail
    has "$stderr" "Permission denied to eve"
    has "$stderr" "strata init --new"

    git config --unset remote.origin.receivepack
    eval "$(strata pending --json | jq -r '.data.cases[0].answers[0].command')"
    nothing_is_pending
}

@test "the result of a command outlasts a refusal, and done quotes the host" {
    local key expire='echo expired >"$TOP/password"; echo "$0" >>"$EFFECTS"; echo sent'
    with_ledger
    serve_hub
    git config "url.http://$HUB.insteadOf" "$TOP/hub"
    try 0 sync origin --ledger --yes
    strata add -q one
    strata next
    for key in synced repeated unattended; do
        try 117 once --key $key -- sh -c "$expire" $key
        has "$stderr" "only this replica has its result"
        hasnt "$stderr" "keeps trying"
        if [ $key = synced ]; then
            try 0 "done" 1
            has "$stderr" "could not read Username"
        fi

        rm "$TOP/password"
        case $key in
        synced) try 0 sync ;;
        repeated) try 0 once --key $key -- sh -c "$expire" $key ;;
        unattended) allow_background && strata add -q two ;;
        esac
        patiently eval '[ -z "$(ls .git/strata/results)" ]'
        try 0 op show $key --json
        json '.data.state == "committed"'
    done
    ran 3
}

@test "the result of a command outlasts an outage" {
    use_fake_clock
    with_ledger
    for service in upload receive; do
        git config "remote.origin.${service}pack" "[ -e '$TOP/hub' ] || pass_time 50; git-$service-pack"
    done
    try 117 once --key mail --wait 100ms -- sh -c 'mv "$TOP/hub" "$TOP/away"; echo sent'
    mv "$TOP/away" "$TOP/hub"
    try 0 sync
    try 0 once --key mail -- sh -c 'mv "$TOP/hub" "$TOP/away"; echo sent'
    same "$output" sent
}

@test "done --next quotes the host that has refused the end of the last task" {
    with_ledger
    strata add -q one
    strata next
    hub_checks 'echo Closed for maintenance'
    run --separate-stderr strata "done" 1 --next
    has "$stderr" "Closed for maintenance"
    hasnt "$stderr" "does not answer"
}

@test "a report that is saved for later does not say that nothing was recorded" {
    two_clones
    local token
    token=$(strata op begin --key mail --json | jq .data.token)
    strata op start mail --token "$token"

    new_host new
    try 7 op report mail --token "$token" --result sent --json
    has "$stderr" '"recorded":null'
    has "$stderr" "has not been approved"
    has "$stderr" "strata sync origin --ledger"

    move_ledger 0
    try 8 op begin --key mail --json
    json '.data.operation.result == "sent"'
}

@test "a result that the host itself declines is tried once more, and then stays in doubt" {
    with_ledger
    hub_scans_for '"op":"report"'
    effect 117 mail
    try 0 sync
    same "$(ls .git/strata/results)" ""
    effect 117 mail
    ran 1
}

@test "an unknown outcome stays unknown if the retry is refused" {
    with_ledger
    on_next_pushes 'keep; git config remote.origin.receivepack "echo Permission denied >&2; false"; exit 128'
    try 7 op begin --key mail --wait 1s
    has "$stderr" "Permission denied"
}

@test "races that are lost in the words of Azure DevOps are no outage" {
    local lost='printf "!\tx\t[remote rejected] (TF401028: another client has updated it)\n"; exit 1'
    with_ledger
    on_next_pushes "$lost" "$lost" "$lost" "$lost"
    effect 0 mail
}

@test "the refusal of a plain sync is pending too" {
    begin_clones
    try 0 sync origin --yes
    hub_scans_for demo-secret
    strata fact set -q api token demo-secret
    try 4 sync
    has "$stderr" "strata redact"
    is_refused storage "Push cannot contain secrets"

    rm "$TOP/hub/hooks/pre-receive"
    try 0 sync
    try 0 doctor
    nothing_is_pending
}

# --- logins

@test "Git logs in through GIT_ASKPASS or core.askPass, and opens no window" {
    with_ledger
    serve_hub
    echo demo-token >"$TOP/password"
    printf '#!/bin/sh\ncat "%s/password"\n' "$TOP" >"$TOP/ask"
    chmod +x "$TOP/ask"
    GIT_ASKPASS=$TOP/ask git clone -q "http://$HUB" "$TOP/b"
    on b
    SSH_ASKPASS=$TOP/ask try 6 init
    has "$stderr" "could not read Username"

    GIT_ASKPASS=$TOP/ask try 0 init
    git config core.askPass "$TOP/ask"
    effect 0 mail
}

@test "any command replaces a background process whose token has expired" {
    with_ledger
    serve_hub
    git config "url.http://$HUB.insteadOf" "$TOP/hub"
    try 0 sync origin --ledger --yes
    printf '#!/bin/sh\necho $TOKEN\n' >"$TOP/ask"
    chmod +x "$TOP/ask"
    export GIT_ASKPASS=$TOP/ask TOKEN=demo-token-2
    echo $TOKEN >"$TOP/password"
    allow_background
    TOKEN=demo-token-1 strata add -q one
    patiently test -s .git/strata/strong/git/failing

    local before
    before=$(tip)
    rm .git/strata/strong/git/sent # ends the pause between two pushes of records
    try 0 list
    patiently eval '[ "$(tip)" != "$before" ]'
    nothing_is_pending
}

@test "a token in the URL may change, and is neither printed nor stored" {
    with_ledger
    serve_hub
    echo demo-token-1 >"$TOP/password"
    git remote set-url origin "http://job:demo-token-1@$HUB"
    export STRATA_TRACE=1
    try 4 sync origin --ledger
    has_no_token "$output$stderr"
    try 0 sync origin --ledger --yes --json
    has_no_token "$output$stderr"

    echo demo-token-2 >"$TOP/password"
    git remote set-url origin "http://demo-token-1@$HUB"
    effect 116 mail
    has_no_token "$output$stderr"
    git remote set-url origin "http://job:demo-token-2@$HUB"
    effect 0 mail
    has_no_token "$output$stderr"

    # Without a named remote, the consent keeps the login for a plain sync, as released.
    try 0 sync "http://job:demo-token-2@$HUB" --yes --json
    hasnt "$output$stderr" demo-token
    try 6 sync "http://job:demo-token-3@$HUB"
    hasnt "$output$stderr" demo-token
    same "$(grep -rlaE 'demo-token-[123]' .git/strata)" .git/strata/sync/remotes
    run ! grep -q demo-token-3 .git/strata/sync/remotes
    try 2 sync "http://job:demo-token-2@$HUB" --unit

    git init -q "$TOP/b"
    on b
    try 0 init --join "http://job:demo-token-2@$HUB"
    has "$stderr" "http://$HUB"
    has_no_token "$output$stderr"
}

@test "a plain sync uses the newest login of a URL that has no named remote" {
    begin_clones
    serve_hub
    echo demo-token-1 >"$TOP/password"
    try 0 sync "http://job:demo-token-1@$HUB" --yes
    try 0 sync

    echo demo-token-2 >"$TOP/password"
    try 6 sync
    has "$stderr" "strata sync URL"
    try 0 pending
    hasnt "$output" demo-token
    try 0 sync "http://job:demo-token-2@$HUB"
    try 0 sync
    nothing_is_pending
    run ! grep -rla demo-token-1 .git/strata
}

@test "a login that only 0.7.0's consent has stays in use, and is neither printed nor backed up" {
    local url
    begin_clones
    serve_hub
    echo demo-token-2 >"$TOP/password"
    mkdir -p .git/strata/sync
    for url in "http://job:demo-token-"{1,2}"@$HUB"; do
        printf '%s\t%s\n' "$url" "$url" >>.git/strata/sync/remotes
    done
    STRATA_TRACE=1 try 0 sync --json
    json '.data.remotes | length == 1'
    hasnt "$output$stderr" demo-token
    try 0 sync "$url"
    try 0 sync "http://$HUB" --ledger --yes
    try 0 sync
    same "$(grep -rla demo-token .git/strata)" .git/strata/sync/remotes
    try 0 backup "$TOP/backup.tar.gz"
    hasnt "$(tar -xOf "$TOP/backup.tar.gz" | tr -d '\0')" demo-token
}

@test "a token that 0.7.0 has stored goes, and its consent stays" {
    with_ledger
    serve_hub
    git remote set-url origin "http://job:demo-token-2@$HUB"
    printf 'origin\thttp://job:demo-token-1@%s\tledger\n' "$HUB" >.git/strata/sync/remotes
    echo "0 0 0 http://job:demo-token-1@$HUB" >.git/strata/sync/sent-0
    rm .git/strata/migrated # 0.7.0 had no such mark
    try 0 backup "$TOP/backup.tar.gz"
    hasnt "$(tar -xOf "$TOP/backup.tar.gz" | tr -d '\0')" demo-token
    effect 0 mail
    has_no_token "$output$stderr"
}

@test "commits have the user's address, also after a sync that was declined without it" {
    begin_clones
    unset GIT_AUTHOR_EMAIL GIT_COMMITTER_EMAIL EMAIL
    hub_checks 'git log --format="%ae%n%ce" $new --not --all | grep -v @example.org'
    try 4 sync origin --yes
    has "$stderr" "@strata"

    git config user.email ann@example.org
    person 0 coordinator move --to-remote origin --yes
    effect 0 mail
    strata fact set -q api token demo-secret
    try 0 sync
    person 0 redact --fact api token --yes
    try 0 sync
}

# --- pruned objects

@test "any command removes Strata's refs that dangle, and no other" {
    local ref gone=1234567890123456789012345678901234567890
    with_ledger
    for ref in strata/0000000000000001 strata-remote/origin/0000000000000001 strata-ledger/made \
        strata-landing/1 strata-changes/1 strata-nights/origin/night/tip-1; do
        mkdir -p ".git/refs/${ref%/*}"
        echo $gone >".git/refs/$ref"
    done
    : >.git/refs/strata-ledger/fetched
    git update-ref refs/strata-landing/2 HEAD
    echo $gone >.git/refs/heads/mine
    try 0 list
    rm .git/refs/heads/mine
    git rev-parse -q --verify refs/strata-landing/2
    git gc -q
    git fetch -q
    effect 0 mail
}

@test "a lost tree or file of the ledger or of the records is fetched or made again" {
    local own object id
    two_clones
    own=$(git for-each-ref --format='%(refname)' refs/strata/)
    for object in "$own^{tree}" "$own:strata" "refs/strata-ledger/made^{tree}" refs/strata-ledger/made:batch; do
        strata fact set -q lost object "$object"
        try 0 sync
        id=$(git rev-parse "$object")
        rm -f ".git/objects/${id:0:2}/${id:2}"
        effect 0 "after-$id"
        strata fact set -q lost object none
        try 0 sync
        git fetch -q
    done
    try 0 doctor --fix
    git gc -q
}

@test "object files that a power cut has emptied go, and a damaged one with content stays" {
    local object id file other=.git/objects/12/34567890123456789012345678901234567890
    with_ledger
    mkdir -p "${other%/*}"
    echo damaged >$other
    for object in refs/strata-ledger/made "refs/strata-ledger/made^{tree}"; do
        id=$(git rev-parse "$object")
        file=.git/objects/${id:0:2}/${id:2}
        rm -f "$file"
        : >"$file"
        try 0 list
        [[ $object == *tree* || ! -e $file ]]
        effect 0 "after-$id"
        git commit -q --allow-empty -m "after $id"
        git push -q
    done
    same "$(<$other)" damaged
}

@test "a turn survives the loss of its objects before each call of Git" {
    local call real
    two_clones
    real=$(command -v git)
    mkdir "$TOP/shim"
    # As `git prune` does if it has read the refs before the turn began.
    cat >"$TOP/shim/git" <<END
#!/bin/sh
case " \$* " in *" \$(cat "$TOP/call" 2>/dev/null) "*)
    rm "$TOP/call"
    rm -rf "$TOP"/a/.git/objects/??/*
esac
exec "$real" "\$@"
END
    chmod +x "$TOP/shim/git"
    git gc -q
    for call in fetch cat-file rev-list fast-import push; do
        on b
        effect 0 "before-$call"
        on a
        echo $call >"$TOP/call"
        PATH=$TOP/shim:$PATH effect 0 $call
        [ ! -e "$TOP/call" ]
        git fetch -q
    done
    ran 10
    try 0 sync
    try 0 health
    git fsck --no-dangling
}
