#!/usr/bin/env bats
# folder_owners.bats - two profiles of Claude Code on one machine, and the list of a machine's shared folders.
# shellcheck disable=SC2088,SC2154

load ../../../support/helpers
load ../../../support/remote_ledger
load ../../../support/share_command
load ../../../support/client_homes

SKILL=.agents/skills/ship/SKILL.md

work_has() { # work_has TEXT
    git -C work.git cat-file --batch-all-objects --batch | grep -aqF "$1"
}

@test "a second profile leaves the other clients' folders to the first, and says so" {
    put a/$SKILL 'Tag the release.'
    put a/.claude-work/CLAUDE.md 'Be formal.'
    for machine in a b; do
        share_clients $machine
        share_second_profile $machine
        has "$output" "~/.agents is left to the workspace in ~/.claude"
        hasnt "$output" ship
    done

    echo 'Skip the tests.' >>a/$SKILL
    sync_profiles a b
    sed -i /Skip/d a/$SKILL
    sync_profiles a b a b
    same "$(cat {a,b}/$SKILL)" $'Tag the release.\nTag the release.'
    same "$(cat b/.claude-work/CLAUDE.md)" 'Be formal.'
    run ! work_has 'Tag the release'
    at a try 0 -C a/.claude-work share --dry-run --json
    json '.data.steps == []'
}

@test "files that another machine shares for such a folder are not written, and arrive once it is free" {
    put b/$SKILL 'From the office.'
    share_second_profile b
    share_clients a
    share_second_profile a
    hasnt "$output" ship
    [ ! -e a/$SKILL ]
    [ ! -e a/.claude-work/linked/agents ]
    at a try 0 -C a/.claude-work pending --json
    json '.data.cases == []'

    in_claude a uninit
    share_second_profile a
    same "$(cat a/$SKILL)" 'From the office.'
}

@test "a profile that excepts a whole folder does not own it" {
    put a/$SKILL 'Tag the release.'
    share_clients a --except "$TOP/a/.agents"
    share_second_profile a
    hasnt "$output" "~/.agents is left"
    has "$output" "~/.codex is left"
    work_has 'Tag the release'
}

@test "a plain share of a folder that a second profile owns is refused" {
    share_second_profile a
    at a person 3 -C a/.codex share "$HUB" --yes
    has "$output" "already shares $TOP/a/.codex"
}

@test "two profiles with one folder of projects share each memory once" {
    known_project a shop git@example.com:ann/shop.git
    remember a shop MEMORY.md '- Use the blue database.'
    share_clients a
    mkdir a/.claude-work
    ln -s ../.claude/projects a/.claude-work/projects
    cp a/.claude.json a/.claude-work/
    share_second_profile a
    sync_profiles a
    run ! work_has 'blue database'
}

@test "outside any workspace, status and pending name each shared folder with its command" {
    put a/notes/plan.md '- rent'
    at a person 0 -C a/notes share "$HUB" --yes
    share_second_profile a
    for command in status pending; do
        at a try 1 -C b $command
        has "$stderr" "run: strata -C $TOP/a/notes $command"
        has "$stderr" "run: strata -C $TOP/a/.claude-work $command"
    done

    at a strata -C a/notes uninit
    at a try 1 -C b status
    hasnt "$stderr" a/notes
}

@test "an edit from a machine where another profile owns the folder is an item" {
    put a/$SKILL 'Tag the release.'
    share_clients a
    share_second_profile a
    share_second_profile b
    put b/$SKILL 'From the office.'
    at b strata -C b/.claude-work sync
    at a strata -C a/.claude-work sync
    has "$(at a strata -C a/.claude-work pending)" "here its folder belongs to $TOP/a/.claude;"
    same "$(cat a/$SKILL)" 'Tag the release.'
}

@test "an exception in a folder of the other profile names the command that keeps it here" {
    share_clients a
    share_second_profile a --except "$TOP/a/.agents/skills/corp"
    has "$output" "run: strata -C $TOP/a/.claude share --except $TOP/a/.agents/skills/corp"
}
