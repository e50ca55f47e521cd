#!/usr/bin/env bats
# v10-clients.bats - `share --clients` takes over a ~/.claude that 0.9.0 has shared.
# shellcheck disable=SC2154

load ../support/helpers
load ../support/remote_ledger
load ../support/share_command
load ../support/client_homes

share_with_old() { # share_with_old MACHINE [OPTION...]
    STRATA=$old at "$1" person 0 -C "$1/.claude" share "$HUB" --yes --name "$1" "${@:2}"
}

@test "the history stays, and each machine's memory is combined once" {
    find_old 0.9.0
    two_shops
    put a/.claude/CLAUDE.md 'Be brief.'
    put a/.codex/AGENTS.md 'Be kind.'
    share_with_old a
    share_with_old b
    STRATA=$old sync_homes a
    written=$(in_claude a blame CLAUDE.md --json)

    at a try 0 share --clients --yes --json
    json '[.data.steps[].step] - ["git-records"] == ["links", "projects", "hook"]'
    has "$stderr" "0.9.0, or without --clients, stop exchanging memory"
    same "$(in_claude a blame CLAUDE.md --json)" "$written"
    same "$(cat a/.claude/projects/*-b-work-shop/memory/*)" '- from b'

    remember a code/shop MEMORY.md '- later a'
    remember b work/shop MEMORY.md '- later b'
    echo 'Be exact.' >>a/.claude/CLAUDE.md
    sync_homes a
    STRATA=$old sync_homes b
    cmp {a,b}/.claude/CLAUDE.md
    has "$(STRATA=$old in_claude b pending)" "nothing is pending"

    share_clients b
    sync_homes a
    shops_have '- from a|- later a|- from b|- later b'
    cmp {a,b}/.codex/AGENTS.md
    has "$(in_claude a pending)" "nothing is pending"
    has "$(in_claude b pending)" "nothing is pending"
}

@test "memory that both had under one path is not doubled by an edit between the upgrades" {
    find_old 0.9.0
    known_project a shop git@example.invalid:ann/shop.git
    cp a/.claude.json b
    remember a shop MEMORY.md '- one' '- wrong'
    remember a shop note.md 'first'
    mkdir b/.claude
    share_with_old a
    share_with_old b
    share_clients a
    put "$(memory_of a shop)/MEMORY.md" '- one'
    put "$(memory_of a shop)/note.md" 'second'
    sync_homes a
    share_clients b
    sync_homes a
    same "$(cat {a,b}/.claude/projects/*/memory/* | paste -sd'|')" '- one|second|- one|second'
}

@test "memory that was excepted stays local" {
    find_old 0.9.0
    two_shops
    remember a code/shop diary.md 'Only here.'
    share_with_old a --except "$(memory_of a code/shop)/diary.md"
    share_with_old b --except projects
    share_clients a
    share_clients b
    hub_has 'from a'
    run ! hub_has 'Only here.'
    run ! hub_has 'from b'
}

@test "a shared ~/.codex switches after uninit, to another repository, and with its exceptions" {
    find_old 0.9.0
    put a/.codex/AGENTS.md 'Be brief.'
    put a/.codex/skills/own/SKILL.md 'Only here.'
    git init -q --bare first
    STRATA=$old at a person 0 -C a/.codex share "$TOP/first" --yes --except skills/own
    at a try 3 share --clients hub --yes
    has "$stderr" "strata -C $TOP/a/.codex uninit"
    at a try 0 -C a/.codex uninit
    at a try 3 share --clients first --yes
    has "$stderr" "another folder than Claude Code's home"
    [ ! -e a/.claude ]

    share_clients a
    hub_has 'Be brief.'
    run ! hub_has 'Only here.'
    at a try 3 -C a/.codex share --yes
    has "$stderr" "already shares"
    echo 'Be kind.' >>a/.codex/AGENTS.md
    at a try 0 blame "$TOP/a/.codex/AGENTS.md"
    has "$output" 'Be kind.'
}
