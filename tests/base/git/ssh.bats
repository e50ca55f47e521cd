#!/usr/bin/env bats
# ssh.bats - one SSH connection for Git's calls, against a real server.

load ../../support/helpers
load ../../support/remote_ledger
load ../../support/clock
load ../../support/confined

SOCKETS=/tmp/strata-ssh-$(id -u)

setup_file() {
    make_hub
}

setup() {
    [ -x "${STRATA_SSHD:-/usr/sbin/sshd}" ] || skip "it needs sshd; see scripts/with-tools.sh"
    unset GIT_SSH GIT_SSH_COMMAND GIT_SSH_VARIANT SSH_AUTH_SOCK
    begin_clones
    SERVER=$TOP/server
    "$BATS_TEST_DIRNAME/../../support/sshd.py" "$SERVER" 3>&- &
    server_id=$!
    patiently test -e "$SERVER/config"

    URL=hub:$TOP/hub
    SSH="ssh -F $SERVER/config"
    git config --global core.sshCommand "$SSH"
    git remote set-url origin "$URL"
}

teardown() {
    [ -n "${server_id-}" ] || return 0
    [ -z "${service_id-}" ] || kill "$service_id"
    end_clones
    kill "$server_id"
    wait "$server_id"
    rm -f "${OWN-}"
}

logins() {
    awk '/^Accepted publickey/ { n++ } END { print n + 0 }' "$SERVER/log"
}

forget_logins() {
    : >"$SERVER/log"
}

has_no_connection() {
    ! pgrep -P "$server_id" --runstates D,R,S,T >/dev/null
}

has_ended() { # has_ended PROCESS_ID
    ! ps -o state= "$1" | grep -qv Z
}

# Prints the path of each socket whose master was started for this test.
our_sockets() {
    local id
    for id in $(pgrep -f "^ssh: $SOCKETS/.*mux"); do
        [[ $(readlink "/proc/$id/cwd") != "$(realpath "$TOP")"/* ]] || ps -ww -o args= "$id" | cut -d' ' -f2
    done
}

lock() {
    try 0 lock "$@" door -- true
}

# Takes a lock, and checks that each of Git's calls has logged in by itself.
is_unshared() {
    forget_logins
    lock
    [ "$(logins)" -ge 2 ]
    same "$(logins)" "$(grep -c '^Starting session' "$SERVER/log")"
}

# From here on, a plain `ssh hub` has the user's key, and shares its connection through the socket $OWN.
share_own_connection() {
    OWN=$(mktemp -u /tmp/own-socket-XXXXXX)
    printf '%s\n' 'ControlMaster auto' "ControlPath $OWN" 'ControlPersist 600' >>"$SERVER/config"
    mkdir "$TOP/own"
    printf '#!/bin/sh\nexec %s -F %s "$@"\n' "$(command -v ssh)" "$SERVER/config" >"$TOP/own/ssh"
    chmod +x "$TOP/own/ssh"
    PATH=$TOP/own:$PATH
    git config --global --unset core.sshCommand
}

# The server notes in $TOP/calls which key each call has used, and which protocol.
note_calls() {
    local key
    ssh-keygen -q -t ed25519 -N '' -f "$SERVER/deploy"
    for key in key deploy; do
        echo "command=\"echo $key \${SSH_ORIGINAL_COMMAND%% *} \$GIT_PROTOCOL >>$TOP/calls;" \
            "eval \$SSH_ORIGINAL_COMMAND\" $(<"$SERVER/$key.pub")"
    done >"$SERVER/authorized_keys"
}

# A sync neither opens the user's connection nor uses it.
keeps_deploy_key_apart() {
    : >"$TOP/calls"
    try 0 sync origin --yes
    [ ! -e "$OWN" ]

    env -u GIT_SSH -u GIT_SSH_COMMAND git -C / ls-remote "$URL" >/dev/null
    try 0 fact set shop visit "$RANDOM"
    try 0 sync
    ssh -O exit hub
    same "$(grep -vc '^deploy ' "$TOP/calls")" 1
    eventually test ! -e "$OWN"
}

fake_service_manager() {
    mkdir "$TOP/bin"
    ln -s /bin/true "$TOP/bin/systemctl"
    ln -s /bin/true "$TOP/bin/loginctl"
    PATH=$TOP/bin:$PATH
}

@test "a first share and a join stay below a firewall's limit of five connections" {
    fake_service_manager
    cd "$TOP"
    git init -q --bare empty
    mkdir one two
    echo Notes >one/MEMORY.md

    STRATA_AGENT='' SSH_AUTH_SOCK=$TOP/agent person 0 -C one share "hub:$TOP/empty" --yes --name one
    [ "$(logins)" -le 3 ]
    try 0 -C two share "hub:$TOP/empty" --yes --name two
    [ "$(logins)" -le 3 ]
    same "$(cat two/MEMORY.md)" Notes
}

@test "ten locks and a sync need one login, and only the owner can reach its socket" {
    move_ledger 0
    for _ in $(seq 10); do lock; done
    try 0 sync
    same "$(logins)" 1

    same "$(stat -c %a "$SOCKETS")" 700
    same "$(stat -c %a "$(our_sockets)")" 600
}

@test "the connection keeps no pipe of its caller open, and ends by itself" {
    move_ledger 0
    git config core.sshCommand "$SSH -v"
    strata lock door -- true 2>&1 7>&1 | cat
    same "$(our_sockets | wc -l)" 2
    patiently has_no_connection
}

@test "a connection that stops in the middle of a lease is replaced, for its renewal and for its release" {
    move_ledger 0
    try 0 lock --ttl 30s door -- sh -c "
        tip() { git -C '$TOP/hub' rev-parse $LEDGER_REF; }
        before=\$(tip)
        kill -USR1 $server_id
        while [ \$(tip) = \$before ]; do sleep 0.2; done
        sleep 2
        kill -USR1 $server_id
        sleep 1"
    same "$(logins)" 3

    STRATA_AGENT=bob lock
    same "$(logins)" 3
}

@test "a call that is stopped closes its connection, but not under another call" {
    git config --global core.sshCommand "$SSH -o ControlPersist=600"
    move_ledger 0
    clone b
    git remote set-url origin "$URL"
    person 0 sync origin --yes
    hub_checks "touch '$TOP/entered'; while [ ! -e '$TOP/go' ] && [ -d '$TOP' ]; do sleep 0.1; done"

    try 0 fact set shop port 1
    strata sync 3>&- &
    local patient=$! connection
    patiently test -e "$TOP/entered"
    connection=$(pgrep -n -P "$server_id")

    on a
    try 0 fact set shop host box
    run ! strata sync --wait 3s
    run ! has_ended "$connection"
    touch "$TOP/go"
    wait "$patient"
    eventually has_ended "$connection"
}

@test "a server that is always slow keeps its connection" {
    move_ledger 0
    sed -i '1s/^/command="sleep 3; eval $SSH_ORIGINAL_COMMAND" /' "$SERVER/authorized_keys"
    git config core.sshCommand "$SSH -4"
    forget_logins
    lock --wait 1m
    same "$(logins)" 1
}

@test "a revoked key stops working within an hour, and a replaced key at once" {
    use_fake_clock
    move_ledger 0
    mv "$SERVER/authorized_keys" "$SERVER/revoked"
    try 0 sync
    pass_time 2900
    run ! strata sync
    [[ $output == *"Permission denied"* ]]

    mv "$SERVER/revoked" "$SERVER/authorized_keys"
    try 0 sync
    rm "$SERVER/key"
    ssh-keygen -q -t ed25519 -N '' -f "$SERVER/key"
    run ! strata sync
    [[ $output == *"Permission denied"* ]]
}

@test "a changed host key is a pending item, with SSH's warning and without its advice to delete the key" {
    local fingerprint command
    git config strata.sshMultiplexing false
    move_ledger 0
    fingerprint=$(ssh-keygen -lf "$SERVER/host_key" | cut -d' ' -f2)
    mv "$SERVER/known_hosts" "$SERVER/right"
    echo "hub $(<"$SERVER/key.pub")" >"$SERVER/known_hosts"

    for command in sync 'lock acquire door'; do
        # shellcheck disable=SC2086 # several words
        try 6 $command
        has "$stderr" "WARNING: REMOTE HOST IDENTIFICATION HAS CHANGED"
        has "$stderr" "$fingerprint"
        has "$stderr" "an operator compares"
        hasnt "$stderr" ssh-keygen
        try 0 pending --json
        json --arg print "$fingerprint" '.data.cases[0] | .subject == "remote-refuses" and
            (tostring | contains($print) and contains("an operator compares"))'
    done

    mv "$SERVER/right" "$SERVER/known_hosts"
    try 0 sync
    same "$(strata pending --json | jq .data.total)" 0
}

@test "a call does not borrow the login of another key, or of an SSH agent that it lacks" {
    sed -i 's/^IdentityFile.*/IdentityFile none/' "$SERVER/config"
    git config core.sshCommand "$SSH -i $SERVER/key"
    move_ledger 0
    git config core.sshCommand "$SSH -i $SERVER/host_key"
    run ! strata sync

    ssh-agent sh -ec 'ssh-add -q "$0"; "$STRATA" sync' "$SERVER/key" 3>&-
    run ! strata sync
    [[ $output == *"Permission denied"* ]]
}

@test "the user's own ControlPath is used with the user's own key" {
    share_own_connection
    move_ledger 0
    [ -S "$OWN" ]
    same "$(our_sockets)" ""
    same "$(logins)" 1
}

@test "a deploy key and the user's connection stay apart, however the key is named" {
    share_own_connection
    note_calls
    GIT_SSH_COMMAND="ssh -i $SERVER/deploy" keeps_deploy_key_apart
    same "$(logins)" 2
    GIT_SSH_COMMAND="ssh -oIdentityFile=$SERVER/deploy -S $OWN" keeps_deploy_key_apart

    sed 's|/key"|/deploy"|' "$SERVER/config" >"$SERVER/other"
    GIT_SSH_COMMAND="ssh -F $SERVER/other" keeps_deploy_key_apart

    printf '#!/bin/sh\nexec ssh -i %s "$@"\n' "$SERVER/deploy" >"$TOP/wrapper"
    chmod +x "$TOP/wrapper"
    GIT_SSH=$TOP/wrapper keeps_deploy_key_apart

    sed -i "1i Host alias\nIdentityFile $SERVER/deploy\nHost *" "$SERVER/config"
    git remote set-url origin "alias:$TOP/hub"
    keeps_deploy_key_apart
}

@test "a deploy key and the user's connection also stay apart if we share no connection" {
    share_own_connection
    note_calls
    git config core.sshCommand "ssh -i $SERVER/deploy"
    git config strata.sshMultiplexing false
    keeps_deploy_key_apart
    git config --unset strata.sshMultiplexing

    cat >"$TOP/ssh" <<END
#!$BASH
exec ssh -i "$SERVER/deploy" "\${@/$(basename "$SOCKETS")/no/such}"
END
    chmod +x "$TOP/ssh"
    GIT_SSH_COMMAND=$TOP/ssh keeps_deploy_key_apart

    git init -q --bare "$TOP/second"
    git remote set-url --add origin "hub:$TOP/second"
    keeps_deploy_key_apart
}

@test "the guide's command keeps the user's own Git off their connection, and ours is still shared" {
    share_own_connection
    note_calls
    eval "$(sed -n "s|~/.ssh/strata|$SERVER/deploy|; s/^\$ \(git config core.sshCommand\)/\1/p" \
        "$BATS_TEST_DIRNAME/../../../docs/guides/deploy-key.md")"
    git fetch -q
    [ ! -e "$OWN" ]
    keeps_deploy_key_apart
    same "$(logins)" 3
}

fetches_with_protocol_2_after_push() { # fetches_with_protocol_2_after_push SOCKET: closes it just before a push
    on_next_pushes "ssh -F /dev/null -S $1 -O exit hub; while [ -e $1 ]; do sleep 0.1; done; push"
    lock
    : >"$TOP/calls"
    lock
    same "$(grep upload-pack "$TOP/calls" | sort -u)" "key git-upload-pack version=2"
}

@test "a connection of ours that a push has opened keeps protocol 2" {
    note_calls
    move_ledger 0
    fetches_with_protocol_2_after_push "$(our_sockets)"
}

@test "the user's connection keeps protocol 2 if our push has opened it" {
    share_own_connection
    note_calls
    move_ledger 0
    fetches_with_protocol_2_after_push "$OWN"
}

@test "the service's looks leave a connection that the user's own push has opened without protocol 2" {
    share_own_connection
    note_calls
    git push -q origin main
    try 0 sync origin --yes
    "$STRATA" sync --watch 1s >/dev/null 2>&1 3>&- &
    service_id=$!
    patiently eval '(($(grep -c version=2 "$TOP/calls") >= 4))'
    same "$(logins)" 2
}

@test "our setting or OpenSSH's turns multiplexing off" {
    move_ledger 0
    git config strata.sshMultiplexing off
    is_unshared

    git config --unset strata.sshMultiplexing
    GIT_SSH_COMMAND="$SSH -S none" is_unshared
    echo 'ControlPath none' >>"$SERVER/config"
    is_unshared
}

@test "another program than OpenSSH gets only Git's arguments" {
    move_ledger 0
    printf '#!/bin/sh\n[ $# = 2 ] && exec %s "$@"\necho "$@" >%s/unexpected\n' "$SSH" "$TOP" >"$TOP/plink"
    chmod +x "$TOP/plink"
    git config --global --unset core.sshCommand
    GIT_SSH=$TOP/plink is_unshared
    [ ! -e "$TOP/unexpected" ]
}

@test "a call works even if OpenSSH cannot make its socket" {
    move_ledger 0
    cat >"$TOP/ssh" <<END
#!$BASH
exec $SSH "\${@/ControlPath=/ControlPath=/no}"
END
    chmod +x "$TOP/ssh"
    GIT_SSH_COMMAND=$TOP/ssh lock
}

@test "a connection through a jump host, under a rewritten URL, is shared too" {
    printf 'Host hub\n ProxyJump gate\n' >>"$SERVER/config"
    git config "url.hub:$TOP/.insteadOf" short:
    git remote set-url origin short:hub
    move_ledger 0
    lock
    same "$(logins)" 2
}

@test "each command of a job logs in once, and leaves no connection behind" {
    GIT_SSH_COMMAND="$SSH -S none" move_ledger 0
    git clone -q "$URL" "$TOP/job"
    on job
    forget_logins

    git config core.sshCommand "$SSH -o ControlPersist=600"
    try 0 init --ephemeral
    try 0 add 'a task'
    same "$(logins)" 2
    eventually has_no_connection
}

@test "an agent in the sandbox cannot use the socket, even if it may read /tmp" {
    needs_bubblewrap
    move_ledger 0
    local socket
    socket=$(our_sockets)
    ssh -F /dev/null -S "$socket" -O check hub

    git switch -qc work
    person 0 rules --land work --check true --confine --confine-read /tmp
    try 0 add 'look around'
    try 0 run -- sh -c "ssh -F /dev/null -S '$socket' -O check hub >seen 2>&1; true"
    [[ $(git show work:seen) == *"No such file"* ]]
    [ -S "$socket" ]
}
