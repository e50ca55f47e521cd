#!/usr/bin/env bats
# v11-leaks.bats - the upgrade of folders from which 0.10.0 could send too much.
# shellcheck disable=SC2154

load ../support/helpers
load ../support/remote_ledger
load ../support/share_command
load ../support/client_homes

@test "a file of git-crypt that 0.10.0 has shared goes on syncing, and status warns until it is named" {
    find_old 0.10.0
    git init -q a
    (cd a && git-crypt init)
    put a/.gitattributes '*.md filter=git-crypt'
    cp a/.gitattributes b
    put a/MEMORY.md '- one'
    STRATA=$old create

    echo '- two' >>a/MEMORY.md
    put a/later.md hidden-note
    syncs a
    join
    same "$(cat b/*.md)" $'- one\n- two'
    run ! hub_has hidden-note
    try 0 -C a status
    has "$output" "Git encrypts MEMORY.md, but Strata shares the plain text"

    try 0 -C a track MEMORY.md
    echo '- three' >>b/MEMORY.md
    syncs b a
    same "$(cat a/MEMORY.md)" $'- one\n- two\n- three'
    try 0 -C a status --json
    json 'all(.data.warnings[]; .kind != "plain_text")'
}
