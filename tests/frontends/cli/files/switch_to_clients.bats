#!/usr/bin/env bats
# switch_to_clients.bats - `share --clients` takes over a client's home that a plain `share` has shared.
# shellcheck disable=SC2154

load ../../../support/helpers
load ../../../support/remote_ledger
load ../../../support/share_command
load ../../../support/client_homes

share_plainly() { # share_plainly MACHINE [OPTION...]
    at "$1" person 0 -C "$1/.claude" share "$HUB" --yes --name "$1" "${@:2}"
}

@test "the history stays, and each machine's memory is combined once" {
    two_shops
    put a/.claude/CLAUDE.md 'Be brief.'
    put a/.codex/AGENTS.md 'Be kind.'
    share_plainly a
    share_plainly b
    sync_homes a
    written=$(in_claude a blame CLAUDE.md --json)

    at a try 0 share --clients --yes --json
    json '[.data.steps[].step] - ["git-records"] == ["links", "projects", "hook"]'
    has "$stderr" "without --clients stop exchanging memory"
    same "$(in_claude a blame CLAUDE.md --json)" "$written"
    same "$(cat a/.claude/projects/*-b-work-shop/memory/*)" '- from b'

    remember a code/shop MEMORY.md '- later a'
    remember b work/shop MEMORY.md '- later b'
    echo 'Be exact.' >>a/.claude/CLAUDE.md
    sync_homes a
    sync_homes b
    cmp {a,b}/.claude/CLAUDE.md
    has "$(in_claude b pending)" "nothing is pending"

    share_clients b
    sync_homes a
    shops_have '- from a|- later a|- from b|- later b'
    cmp {a,b}/.codex/AGENTS.md
    has "$(in_claude a pending)" "nothing is pending"
    has "$(in_claude b pending)" "nothing is pending"
}

@test "memory that both had under one path is not doubled by an edit between the switches" {
    known_project a shop git@example.invalid:ann/shop.git
    cp a/.claude.json b
    remember a shop MEMORY.md '- one' '- wrong'
    remember a shop note.md 'first'
    mkdir b/.claude
    share_plainly a
    share_plainly b
    share_clients a
    put "$(memory_of a shop)/MEMORY.md" '- one'
    put "$(memory_of a shop)/note.md" 'second'
    sync_homes a
    share_clients b
    sync_homes a
    same "$(cat {a,b}/.claude/projects/*/memory/* | paste -sd'|')" '- one|second|- one|second'
}

@test "memory that was excepted stays local" {
    two_shops
    remember a code/shop diary.md 'Only here.'
    share_plainly a --except "$(memory_of a code/shop)/diary.md"
    share_plainly b --except projects
    share_clients a
    share_clients b
    hub_has 'from a'
    run ! hub_has 'Only here.'
    run ! hub_has 'from b'
}

@test "a shared ~/.codex switches after uninit, to another repository, and with its exceptions" {
    put a/.codex/AGENTS.md 'Be brief.'
    put a/.codex/skills/own/SKILL.md 'Only here.'
    git init -q --bare first
    at a person 0 -C a/.codex share "$TOP/first" --yes --except skills/own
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

@test "a machine without --clients gets no imports or links, and --clients then brings both" {
    put a/.claude/CLAUDE.md @style.md
    put a/.claude/style.md 'Be brief.'
    put a/.agents/skills/pdf/SKILL.md 'Read PDFs.'
    mkdir a/.claude/skills b/.claude
    ln -s ../../.agents/skills/pdf a/.claude/skills/pdf
    at a person 0 -C a/.claude share "$HUB" --yes --name a
    in_claude b share "$HUB" --yes --name b
    sync_homes a
    is_not_on_hub 'Be brief'

    in_claude a share --clients --yes
    hasnt "$(in_claude a status)" 'left out'
    sync_homes b
    same "$(ls b/.claude)" CLAUDE.md

    share_clients b
    same "$(cat b/.claude/{style.md,skills/pdf/SKILL.md})" $'Be brief.\nRead PDFs.'
}
