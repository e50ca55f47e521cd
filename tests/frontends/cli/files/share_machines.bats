#!/usr/bin/env bats
# share_machines.bats - a machine joins in an empty folder, replaces another, or sets up its clients.

load ../../../support/helpers
load ../../../support/remote_ledger
load ../../../support/share_command

answering() { # answering 'LINE...' ARGUMENT...: as `person`, who types these lines
    local line
    printf -v line ' %q' "$STRATA" "${@:2}"
    run env -u CLAUDECODE -u CLAUDE_CODE_ENTRYPOINT script -qec "$line" /dev/null <<<"${1// /$'\n'}"
    same "$status" 0
}

@test "an empty folder gets the committed files that are not shared, and its backup continues the history" {
    put a/MEMORY.md '- short answers'
    put a/old.md '- gone soon'
    put a/.gitignore '*.log'
    put a/skills/.gitignore cache/
    put 'a/.github/a b.yml' 'on: push'
    ln -s MEMORY.md a/link
    create
    git -C a add -A && git -C a commit -qm one && git -C a push -q
    rm a/old.md
    syncs a

    join
    has "$output" "check out missing files"
    hasnt "$stderr" "commit nothing"
    same "$(git -C b status --short | tr -d ' ')" Dold.md
    same "$(strata -C b pending --json | jq .data.total)" 0
    put b/new.md '- new'
    backup b
    same "$(git -C hub rev-list --max-parents=0 --count --branches)" 1

    # An exception says that this machine does not want the file.
    mkdir c
    try 0 -C c share "$HUB" --yes --name c --except MEMORY.md
    has "$stderr" "the remote's branch has MEMORY.md,"
    [ ! -e c/MEMORY.md ]
}

@test "a new machine takes the name of one that is retired, or has left" {
    put a/note.md '- one'
    create
    join
    mkdir new newer
    try 3 -C new share "$HUB" --yes --name a
    has "$stderr" "strata sync --retire"

    person 0 -C b sync --retire a
    try 0 -C new share "$HUB" --yes --name a
    same "$(cat new/note.md)" '- one'
    syncs b
    same "$(strata -C b status | grep -c '^replica    a:')" 1
    try 3 -C newer share "$HUB" --yes --name a

    # The name now means the new machine.
    person 0 -C b sync --retire a
    try 0 -C b status --json
    json '[.data.replica_states[] | select(.name == "a") | .state] == ["left", "left"]'

    person 0 -C b uninit --yes
    syncs b
    try 0 -C newer share "$HUB" --dry-run --name b
}

@test "a machine that takes a name hears of the memory that it will replace" {
    put a/strata-memory/b/MEMORY.md '- Ida likes tea'
    create
    join --dry-run
    has "$stderr" "will replace strata-memory/b/MEMORY.md"
}

@test "at a terminal, share offers to set up the clients that it finds, and --yes does not agree" {
    printf '#!/bin/sh\necho "$*" >>"$TOP/called"\n' >fakes/claude
    chmod +x fakes/claude
    PATH=$PWD/fakes:/usr/bin:/bin
    mkdir c

    answering 'y y' -C a share "$HUB" --name a --yes
    has "$output" "set up the agents' clients:"
    hasnt "$output" "Set up claude"
    answering 'y n' -C b share "$HUB" --name b
    has "$output" "Set up claude"
    [ ! -e called ]

    answering 'y y' -C c share "$HUB" --name c
    hasnt "$output" "set up the agents' clients:"
    has "$(cat called)" "plugin install"
    run ! grep -qx wake c/.git/strata/wired
}
