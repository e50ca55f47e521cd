#!/usr/bin/env bats
# setup.bats - setting up sync on a machine: joining, and the unit. A stand-in runs the unit's command.

load ../../support/helpers
load ../../support/sync_helpers

with_systemd() {
    [ ! -e /bin/launchctl ] || skip "this machine has launchd"
    export HOME=$PWD PATH=$PWD/fakes:$PATH
    mkdir fakes
    cp "$BATS_TEST_DIRNAME/../../support/systemctl.py" fakes/systemctl
    ln -s /bin/true fakes/loginctl
    units=$HOME/.config/systemd/user
}

teardown() {
    [ ! -e "$BATS_TEST_TMPDIR/unit.pid" ] || systemctl --user stop
}

arrives() { # arrives CLONE FILE TEXT
    sync "$1" && grep -q "$3" "$1/$2"
}

@test "a replica that joins an empty workspace and writes first has nothing pending" {
    clones a late
    clone b
    try 0 init --name b b
    for replica in b late; do
        try_in 0 "$replica" add one
        cp -a "$replica" "$replica-moved"
        try_in 0 "$replica" pending
        try_in 0 "$replica-moved" pending
    done

    rm a/.git/strata/strong/coordinator
    has "$("$STRATA" -C a pending)" "copied or restored"
}

@test "three commands on each machine, before the first has written anything" {
    with_systemd
    for replica in a b; do
        systemctl --user stop
        clone "$replica"
        (cd "$replica" && "$STRATA" init --agents && "$STRATA" track ./ && "$STRATA" sync origin --unit --yes --watch 1s)
    done
    mkdir b/memory
    echo "- likes tea" >b/memory/today.md
    eventually arrives a memory/today.md tea
    try_in 0 b pending
}

@test "the unit sends and receives plain edits, also after a boot without the network" {
    with_systemd
    odd="50% of \$ann's \"notes\""
    clones a
    clone "$odd"
    try 0 init --name b "$odd"
    for replica in a "$odd"; do
        (cd "$replica" && echo "# Notes" >MEMORY.md && "$STRATA" track MEMORY.md)
    done
    (cd "$odd" && "$STRATA" sync ../hub --unit --yes --watch 1s)
    if command -v systemd-analyze; then
        systemd-analyze verify "$units"/*
    fi

    systemctl --user stop
    mv hub away
    systemctl --user enable "$units"/*
    eventually grep -q '^strata: ' unit.log
    echo "- likes tea" >>"$odd/MEMORY.md"
    mv away hub
    eventually arrives a MEMORY.md tea

    echo "- likes cake" >>a/MEMORY.md
    sync a
    eventually grep -q cake "$odd/MEMORY.md"
}

@test "--watch sends an edit while nothing arrives" {
    with_systemd
    clones a
    (cd a && echo one >MEMORY.md && "$STRATA" track MEMORY.md)
    sync a --unit --watch 1s
    write a started
    eventually grep -q sent unit.log

    : >unit.log
    echo two >>a/MEMORY.md
    eventually grep -q "sent files: MEMORY.md" unit.log
    same "$(status_of a 'replica_states[0].service')" true
    sync a --no-unit
    same "$(status_of a 'replica_states[0].service')" false
}

@test "a unit needs consent and a sync that works, and never agrees by itself" {
    with_systemd
    clone a
    try 0 init a
    try_in 4 a sync origin --unit
    try_in 2 a sync origin --unit --dry-run
    mv hub away
    try_in 6 a sync origin --unit --yes
    [ ! -e "$units" ]

    mv away hub
    try_in 0 a sync origin --unit --yes
    hasnt "$(cat "$units"/*)" --yes
}

# A host that wants GH_TOKEN for these of Git's programs.
host_with_token() { # host_with_token PATTERN
    # shellcheck disable=SC2016 # the script expands them
    printf '#!/bin/sh\ncase $2 in %s) [ -n "$GH_TOKEN" ] || { echo no login >&2; exit 1; } ;; esac\nexec sh -c "$2"\n' "$1" >fakes/host
    chmod +x fakes/host
    git -C a config core.sshCommand "$PWD/fakes/host"
    git -C a config ssh.variant simple
    git -C a remote set-url origin "host.invalid:$PWD/hub"
}

@test "the trial has the service's environment, for fetching and for pushing" {
    with_systemd
    clones a
    export GH_TOKEN=hush
    for programs in 'git-*' 'git-receive-pack*'; do
        host_with_token "$programs"
        try_in 6 a sync origin --unit --yes
        has "$stderr" "not in a service"
        has "$stderr" GH_TOKEN
        hasnt "$stderr" hush
        [ ! -e "$units" ]
    done

    host_with_token none
    HTTPS_PROXY=http://127.0.0.1:9 ALL_PROXY=http://ann:hush@127.0.0.1:9 GIT_SSL_CAINFO=$PWD/ca.pem try_in 0 a sync --unit
    has "$(cat "$units"/*)" '"HTTPS_PROXY=http://127.0.0.1:9"'
    has "$(cat "$units"/*)" ca.pem
    hasnt "$(cat "$units"/*)" hush
}

@test "a second --unit replaces the first; --no-unit and uninit stop and remove it" {
    with_systemd
    clones a
    for removal in "sync --no-unit" uninit; do
        try_in 0 a sync --unit
        first=$(cat unit.pid)
        try_in 0 a sync --unit --watch 5m
        [ "$(cat unit.pid)" != "$first" ]
        same "$(grep -c '"5m"' "$units"/*)" 1
        hasnt "$("$STRATA" -C a doctor)" "is not running"

        try_in 0 a $removal
        same "$(ls "$units")" ""
        [ ! -e unit.pid ]
    done
}

@test "without systemd, sync names the command to run, and doctor the stopped unit" {
    with_systemd
    ln -sf /bin/false fakes/systemctl
    clones a
    try_in 0 a sync --unit --json
    json '.data.unit.enabled == false'
    has "$stderr" "sync --watch auto --dir"
    has "$("$STRATA" -C a doctor)" "is not running"
}
