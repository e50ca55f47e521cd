#!/usr/bin/env bats
# home.bats - only the ledger's home decides: mirrors, other spellings, remote helpers, and moves between hosts.
# shellcheck disable=SC2016,SC2030,SC2031,SC2154

load ../../../../support/helpers
load ../../../../support/remote_ledger

setup_file() {
    make_hub
}

teardown() {
    end_clones
}

# `ssh://HOST/PATH` leads to PATH on this machine, unless $UNREACHED is that HOST.
mock_ssh() {
    printf '#!/bin/sh\n[ "$1" != "$UNREACHED" ] || exit 255\nexec sh -c "$2"\n' >"$TOP/ssh"
    chmod +x "$TOP/ssh"
    git config --global core.sshCommand "$TOP/ssh"
    git config --global ssh.variant simple
}

use_url() { # use_url URL
    git remote set-url origin "$1"
    try 0 sync origin --ledger --yes
}

approve_url() { # approve_url URL: as an operator
    git remote set-url origin "$1"
    person 0 sync origin --ledger --yes
}

home() {
    strata coordinator show --json 2>/dev/null | jq -r .data.home
}

@test "a mirror decides nothing, also if insteadOf or a push URL leads there" {
    two_clones
    mirror copy
    clone c copy
    try 6 health
    has "$(strata pending)" "coordinator move --to-remote origin"
    effect 116 mail
    has "$stderr" "not the ledger's home"
    try 0 sync origin --ledger --yes
    has "$stderr" "not the ledger's home"
    move_ledger 6 --same-repository
    git config "url.$TOP/copy.insteadOf" "$TOP/hub"
    git remote set-url origin "$TOP/hub"
    effect 116 mail
    git config --unset "url.$TOP/copy.insteadOf"
    git remote set-url --push origin "$TOP/copy"
    effect 116 mail
    same "$(git -C "$TOP/copy" for-each-ref 'refs/strata/marker*')" ""
    same "$(git -C "$TOP/copy" rev-parse "$LEDGER_REF")" "$(tip)"
    ran 0
}

@test "a push goes to the URL that was checked, even if the remote gets another just before it" {
    two_clones
    mirror copy
    local copied
    copied=$(tip)
    mkdir "$TOP/bin"
    printf '#!/bin/sh\ncase " $* " in *" push "*) %s remote set-url origin "$TOP/copy" ;; esac\nexec %s "$@"\n' \
        "$(command -v git) -C '$PWD'" "$(command -v git)" >"$TOP/bin/git"
    chmod +x "$TOP/bin/git"
    PATH=$TOP/bin:$PATH run strata lock acquire deploy
    same "$(git -C "$TOP/copy" rev-parse "$LEDGER_REF")" "$copied"
    [ "$(tip)" != "$copied" ]
}

@test "two push URLs and a renamed home fail health until they are dealt with" {
    two_clones
    git remote set-url --add --push origin "$TOP/hub"
    git remote set-url --add --push origin "$TOP/backup"
    try 6 health
    has "$(strata pending)" "single push URL"
    git config --unset-all remote.origin.pushurl
    try 0 health

    mv "$TOP/hub" "$TOP/renamed"
    use_url "$TOP/renamed"
    has "$stderr" "no ledger can be reached at its home"
    has "$(strata pending)" --same-repository
    move_ledger 0 --same-repository
    try 0 health
}

@test "a stale mirror does not look like a rewind" {
    two_clones
    mirror copy
    effect 0 first
    git remote set-url origin "$TOP/copy"
    effect 116 mail
    hasnt "$(strata pending)" stopped
    git remote set-url origin "$TOP/hub"
    effect 0 mail
}

@test "another spelling costs one marker, and the same address none" {
    two_clones
    mock_ssh
    mkdir "$TOP/hub/hooks"
    printf '#!/bin/sh\ngrep marker >>"%s/markers"\nexit 0\n' "$TOP" >"$TOP/hub/hooks/post-receive"
    chmod +x "$TOP/hub/hooks/post-receive"
    on b
    for url in "file://$TOP/hub/" ../hub; do
        use_url "$url"
        effect 0 "same${#url}"
    done
    [ ! -s "$TOP/markers" ]
    use_url "ssh://host$TOP/hub"
    effect 0 one
    effect 0 two
    same "$(wc -l <"$TOP/markers")" 2
    same "$(home)" "$TOP/hub"
}

@test "if the home is out of reach, the same host and path will do, and another needs an operator" {
    begin_clones
    mock_ssh
    git remote set-url origin "ssh://host$TOP/hub"
    move_ledger 0
    clone b
    export UNREACHED=host
    effect 116 mail
    has "$stderr" --same-repository
    move_ledger 6
    move_ledger 0 --same-repository
    effect 0 mail

    unset UNREACHED
    move_ledger 0
    same "$(home)" "$TOP/hub"
    on a
    effect 0 mail
    ran 1
}

@test "a home that wants a login is quoted, and --same-repository is refused against evidence" {
    begin_clones
    mock_ssh
    git remote set-url origin "ssh://host$TOP/hub"
    move_ledger 0
    mirror stale
    effect 0 early
    mirror copy
    git remote set-url origin "$TOP/stale"
    UNREACHED=host move_ledger 6 --same-repository
    has "$output" "so it is a copy"

    printf '#!/bin/sh\necho "Permission denied (publickey)." >&2\nexit 255\n' >"$TOP/ssh"
    git remote set-url origin "$TOP/copy"
    move_ledger 6
    has "$output" "Permission denied"
    has "$output" "git remote add ledger-home ssh://host$TOP/hub"
    has "$output" "if the repository was renamed"
    hasnt "$output" --same-repository
    move_ledger 6 --same-repository
}

@test "a clone that has a login only for its own transport needs no operator" {
    begin_clones
    mock_ssh
    git remote set-url origin "ssh://host$TOP/hub"
    move_ledger 0
    export UNREACHED=host
    git clone -q "ssh://HOST$TOP/hub" "$TOP/b"
    on b
    try 0 init
    effect 0 mail
}

@test "a move to another host loses no key, and the old host names the new one" {
    two_clones
    strata add -q one
    strata sync
    on b
    effect 0 early
    strata next
    on a
    new_host new
    move_ledger 0
    has "$(<.strata-ledger)" "home: $TOP/new"
    effect 0 early
    effect 0 late
    try 5 claim 1 --agent bob
    on b
    effect 116 late
    has "$stderr" "git remote set-url origin $TOP/new"
    has "$(strata pending)" "git remote set-url origin $TOP/new"
    use_url "$TOP/new"
    effect 0 late
    try 0 "done" 1
    ran 2

    git clone -q "$TOP/hub" "$TOP/c"
    on c
    try 6 init
    has "$stderr" "has moved to $TOP/new"
    git remote set-url origin "$TOP/new"
    try 0 init
    effect 0 late
    ran 2
}

@test "approving a new URL moves the ledger, also to a stale mirror and back" {
    two_clones
    mirror copy
    on b
    effect 0 early
    on a
    approve_url "$TOP/copy"
    has "$output" "moved to $TOP/copy, and is sealed at $TOP/hub"
    hasnt "$output" "nothing new"
    effect 0 early
    effect 0 late
    on b
    effect 116 late
    on a
    approve_url "$TOP/hub"
    on b
    effect 0 late
    ran 2
}

@test "hint and question say that a new URL moves the ledger, and an agent cannot move it" {
    two_clones
    strata add -q one
    effect 0 early
    on b
    effect 0 early
    new_host fork
    effect 116 late
    has "$stderr" "from $TOP/hub to $TOP/fork and seals"
    has "$stderr" "git remote set-url origin $TOP/hub"
    person 4 sync origin --ledger
    has "$output" "This moves the ledger of all clones from $TOP/hub to $TOP/fork and seals"
    [[ $output =~ ^[1-9][0-9]*\ records?\ of\ this\ replica,\ and\ [1-9] ]]

    use_url "$TOP/fork"
    has "$stderr" "needs an operator"
    effect 116 late
    use_url "$TOP/hub"
    effect 0 late
}

@test "a teammate who slept through an archive and a move to a second remote goes on" {
    two_clones
    effect 0 early
    archive_all
    git init -q --bare "$TOP/new"
    git remote add new "$TOP/new"
    person 0 coordinator move --to-remote new --yes
    effect 0 late
    on b
    use_url "$TOP/new"
    effect 0 late
    effect 113 early
    ran 2
}

@test "a move takes along the records that only a sync brings, and a teammate may follow with a second remote" {
    two_clones
    on b
    strata add -q one
    archive_all
    strata sync
    strata add -q two
    effect 0 early
    on a
    new_host new
    move_ledger 0
    clone c new
    has "$(strata list)" one
    has "$(strata list)" two
    on b
    effect 116 late
    git remote add new "$TOP/new"
    try 0 sync new --ledger --yes
    effect 0 late
}

@test "an old host that declines the seal keeps the ledger" {
    two_clones
    mkdir "$TOP/hub/hooks"
    printf '#!/bin/sh\nexit 1\n' >"$TOP/hub/hooks/pre-receive"
    chmod +x "$TOP/hub/hooks/pre-receive"
    new_host new
    run ! move_ledger 0
    has "$output" "must accept one more push"
    effect 116 mail
    rm "$TOP/hub/hooks/pre-receive"
    move_ledger 0
    effect 0 mail
}

@test "a new host that declines the ledger leaves the old one open" {
    two_clones
    effect 0 early
    new_host new
    mkdir "$TOP/new/hooks"
    printf '#!/bin/sh\nread -r _ new _\n! git cat-file -e "$new:batch"\n' >"$TOP/new/hooks/pre-receive"
    chmod +x "$TOP/new/hooks/pre-receive"
    move_ledger 6
    has "$output" "the ledger has not moved"
    move_ledger 6 --force --reason moved
    on b
    effect 0 late
    on a
    rm "$TOP/new/hooks/pre-receive"
    move_ledger 0
    effect 0 late
    same "$(git -C "$TOP/new" for-each-ref 'refs/strata/marker*')" ""
    ran 2
}

@test "a move that fails after the seal says so" {
    two_clones
    new_host new
    mkdir "$TOP/new/hooks"
    printf '#!/bin/sh\n! grep -q %s\n' "$LEDGER_REF" >"$TOP/new/hooks/pre-receive"
    chmod +x "$TOP/new/hooks/pre-receive"
    move_ledger 6
    has "$output" "the old host is sealed"
}

@test "back at the home after a failed move, the pending item has the true reason" {
    two_clones
    new_host new
    mkdir "$TOP/new/hooks"
    printf '#!/bin/sh\nread -r _ new _\n! git cat-file -e "$new:batch"\n' >"$TOP/new/hooks/pre-receive"
    chmod +x "$TOP/new/hooks/pre-receive"
    move_ledger 6
    rm "$TOP/new/hooks/pre-receive"
    strata sync origin || true
    effect 116 mail

    git remote set-url origin "$TOP/hub"
    effect 116 mail
    try 0 pending
    hasnt "$output" "another repository"
    try 0 sync origin --ledger --yes
    effect 0 mail
}

@test "a move between hosts that is killed at any step is completed by the same command" {
    two_clones
    effect 0 mail
    for point in git.committed git.pushed git.left; do
        new_host "$point"
        STRATA=$STRATA_MORTAL STRATA_DIE_AT=$point move_ledger 137
        effect 116 other
        move_ledger 0
        effect 0 mail
    done
    on b
    effect 116 other
    use_url "$TOP/git.left"
    effect 0 other
    ran 2
}

@test "a run and its waiters learn of a move, and the result is not lost" {
    two_clones
    on b
    mail=(once --key mail -- sh -c "echo mail >>'$EFFECTS'; until [ -e '$TOP/go' ]; do sleep 0.1; done")
    strata lock door -- "$STRATA" "${mail[@]}" 2>"$TOP/runner" 3>&- &
    runner=$!
    patiently test -s "$EFFECTS"
    clone d
    timeout 100 "$STRATA" "${mail[@]}" 2>"$TOP/waiter" 3>&- &
    waiter=$!
    timeout 100 "$STRATA" lock door --agent bob --wait 5m -- true 2>"$TOP/locker" 3>&- &
    locker=$!
    on a
    new_host new
    move_ledger 0
    touch "$TOP/go"
    has "$output" "mail is running on another machine"
    wait "$waiter" "$locker" || true
    has "$(<"$TOP/waiter")" "has moved to $TOP/new"
    has "$(<"$TOP/locker")" "has moved to $TOP/new"

    on b
    patiently grep -q "git remote set-url origin $TOP/new" "$TOP/runner"
    use_url "$TOP/new"
    wait "$runner"
    on a
    try 0 sync
    has "$(strata op list --state committed)" mail
}

@test "a forced move seals an old host that answers, and warns of one that does not" {
    two_clones
    on b
    effect 0 early
    on a
    new_host new
    move_ledger 0 --force --reason moved
    effect 0 early
    on b
    effect 116 late

    on a
    mv "$TOP/new" "$TOP/away"
    new_host newer
    move_ledger 6
    move_ledger 0 --force --reason lost
    has "$output" "$TOP/new could not be sealed"
    effect 0 early
    ran 1
}

@test "a remote helper needs its own option, on each replica" {
    begin_clones
    git config --global protocol.ext.allow always
    git remote set-url origin "ext::git %s $TOP/hub"
    move_ledger 6
    effect 0 first
    move_ledger 0 --allow-remote-helper
    effect 0 second
    git clone -q "ext::git %s $TOP/hub" "$TOP/b"
    on b
    try 0 init
    try 0 sync origin --ledger --yes
    effect 116 third
    try 0 sync origin --ledger --allow-remote-helper
    effect 0 third

    # The ledger's address must not make a clone start a helper.
    clone c
    GIT_TRACE=$TOP/trace effect 116 fourth
    hasnt "$(<"$TOP/trace")" remote-ext
}

@test "a helper in the remote's configuration counts too" {
    two_clones
    mkdir "$TOP/bin"
    printf '#!/bin/sh\nexec git remote-ext "$1" "git %%s $2"\n' >"$TOP/bin/git-remote-box"
    chmod +x "$TOP/bin/git-remote-box"
    git config remote.origin.vcs box
    PATH=$TOP/bin:$PATH effect 116 mail
    has "$stderr" "remote helper"
}
