#!/usr/bin/env bats
# share_public.bats - `strata share` notices a repository that anyone can read.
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

@test "on the user's own host, the preview and the last line warn, and --yes agrees" {
    start_host
    person 0 -C a share "http://ann:my-login@$PLACE/hub" --yes
    same "$(grep -c "http://$PLACE/hub is public" <<<"$output")" 2
    has "${lines[-1]}" "is public"
    has "$output" "web page will show no shared files"
    is_public origin true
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

@test "on a public host, the first machine needs --public or an answer, and others join as before" {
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
