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

@test "the repositories that --clients of 0.10.0 has created get the guard, and 0.10.0 still syncs there" {
    find_old 0.10.0
    for machine in a b; do
        home_in_dotfiles $machine
        STRATA=$old share_clients $machine
    done
    git -C b/.claude add -A
    git -C b/.claude commit -qm 'not pushed yet'
    git -C b/.claude reflog expire --expire=all --all
    before=$(cksum {a,b}/.claude/{CLAUDE.md,.credentials.json,history.jsonl})

    at a try 0 -C a/.claude status
    has "$stderr" "Git now refuses to add files"
    sync_homes b a
    run ! git -C a/.claude add -A
    run ! git -C b/.claude push
    touch b/.claude/CLAUDE.md
    git -C b/.claude status

    put a/.claude/rules/new.md 'A new rule.'
    STRATA=$old sync_homes a b
    cmp {a,b}/.claude/rules/new.md
    run ! hub_has hidden-
    same "$(cksum {a,b}/.claude/{CLAUDE.md,.credentials.json,history.jsonl})" "$before"
}

@test "the user's own repositories keep their settings, but not one that has only taken their branch" {
    find_old 0.10.0
    git init -q -b main a/.claude
    put a/.claude/CLAUDE.md own-rule
    git -C a/.claude add . && git -C a/.claude commit -qm one && git -C a/.claude push -q "$HUB" HEAD
    git clone -q "$HUB" b/.claude
    for machine in a b c; do
        STRATA=$old share_clients $machine
    done
    before=$(git -C a/.claude config --get-regexp '^(core|push|filter|branch)\.')

    sync_homes a b c
    same "$(git -C a/.claude config --get-regexp '^(core|push|filter|branch)\.')" "$before"
    git -C b/.claude add -A
    run ! git -C c/.claude add -A
}

@test "the session hook alone adds the guard after an upgrade" {
    find_old 0.10.0
    home_in_dotfiles a
    STRATA=$old share_clients a
    mkdir a/folder
    start_session a folder
    run ! git -C a/.claude add -A
}
