#!/usr/bin/env bats
# v11-profiles.bats - a backup of `share --clients` that 0.10.0 wrote, and two profiles that it let share one folder.
# shellcheck disable=SC2154

load ../support/helpers
load ../support/remote_ledger
load ../support/share_command
load ../support/client_homes

with_old() { # with_old COMMAND...
    STRATA=$old "$@"
}

@test "its backup restores, also after it has written linked/ as real folders" {
    find_old 0.10.0
    put a/.codex/AGENTS.md 'Run the tests first.'
    known_project a shop git@example.com:ann/shop.git
    remember a shop MEMORY.md '- Use the blue database.'
    with_old share_clients a
    with_old share_clients b
    with_old in_claude a backup "$TOP/backup.tar.gz"
    with_old restore_home a
    with_old in_claude a status
    known_project a shop git@example.com:ann/shop.git

    mv a/.claude/linked/codex renamed
    share_clients a
    sync_homes a b
    same "$(cat {a,b}/.codex/AGENTS.md)" $'Run the tests first.\nRun the tests first.'
    same "$(cat "$(memory_of a shop)/MEMORY.md")" '- Use the blue database.'
    same "$(items_of a)$(items_of b)" ""
}

@test "the newer of two profiles lets go, and nothing is deleted" {
    find_old 0.10.0
    skill=.agents/skills/ship/SKILL.md
    put a/$skill 'Tag the release.'
    with_old share_clients a
    with_old share_second_profile a
    with_old share_second_profile b

    echo 'Push the tag.' >>a/$skill
    sync_homes a
    at a try 0 -C a/.claude-work sync
    has "$stderr" "is left to the workspace in $TOP/a/.claude,"
    [ -L a/.claude/linked/agents ]
    [ ! -e a/.claude-work/linked/agents ]

    at b "$old" -C b/.claude-work sync
    same "$(cat b/$skill)" 'Tag the release.'
    same "$(cat a/$skill)" $'Tag the release.\nPush the tag.'
}

@test "it skips a report of removed links, and follows the undoing" {
    find_old 0.10.0
    for name in one two; do install_skill a $name 1; done
    share_clients a
    with_old share_clients b
    rm a/.claude/skills/*
    sync_homes a
    with_old sync_homes b
    same "$(with_old items_of b)" ""

    at a person 0 -C a/.claude resolve --restore "$(in_claude a pending --json | jq -r '.data.cases[0].id')"
    sync_homes a
    with_old sync_homes b
    [ -L b/.claude/skills/one ]
}
