#!/usr/bin/env bats
# v11-clients.bats - an upgrade of homes that 0.10.0 has shared publishes nothing, and deletes nothing.
# shellcheck disable=SC2154

load ../support/helpers
load ../support/remote_ledger
load ../support/share_command
load ../support/client_homes

@test "downloaded skills stop syncing, also beside 0.10.0, and status tells how to erase them" {
    find_old 0.10.0
    for file in a/.{claude,agents}/skills/synced/account/{one,two,three}.md; do
        put "$file" "giraffe $file"
    done
    STRATA=$old share_clients a
    STRATA=$old share_clients b

    echo okapi | tee -a a/.{claude,agents}/skills/synced/account/{one,new}.md
    rm {a/.{claude,agents}/skills/synced/account/two.md,b/.{claude,agents}/skills/synced/account/three.md}
    echo 'of b' | tee -a b/.claude/skills/synced/account/{one,other}.md b/.claude/CLAUDE.md
    before=$(everything {a,b}/.{claude,agents}/skills)
    for _ in 1 2; do
        STRATA=$old sync_homes b
        sync_homes a
    done
    cmp {a,b}/.claude/CLAUDE.md
    same "$(everything {a,b}/.{claude,agents}/skills)" "$before"
    run ! hub_has okapi
    has "$(in_claude a pending)" 'nothing is pending'
    has "$(STRATA=$old in_claude b pending)" 'nothing is pending'

    share_clients c
    [ ! -e c/.claude/skills/synced ]
    has "$(in_claude c pending)" 'nothing is pending'

    # Claude Code clears its copy in this way.
    mv a/.claude/skills/synced a/.claude/skills/.trash
    before=$(everything {a,b}/.{claude,agents}/skills)
    sync_homes a
    has "$(in_claude a pending)" 'nothing is pending'
    hasnt "$(in_claude a status 2>&1)" 'strata untrack'
    for folder in ./skills/synced/ ./linked/agents/skills/synced/; do
        has "$(in_claude a status 2>&1)" "strata redact --file $folder"
        at a person 0 -C a/.claude redact --file "$folder" --yes
    done
    sync_homes a
    STRATA=$old sync_homes b
    sync_homes b a
    same "$(everything {a,b}/.{claude,agents}/skills)" "$before"
    hasnt "$(in_claude a status 2>&1)" 'redact --file'
}

@test "projects keep their names and exceptions, and a new rule deletes nothing on 0.10.0" {
    find_old 0.10.0
    two_shops
    for project in diary ignored; do
        known_project a $project git@example.invalid:ann/$project
        remember a $project MEMORY.md okapi
    done
    known_project a copy "$TOP/a/code/shop"
    remember a copy MEMORY.md '- copy'
    put a/.claude/.gitignore 'projects/*-ignored'
    STRATA=$old share_clients a --except a/diary
    STRATA=$old share_clients b
    before=$(everything b/.claude/{linked,projects})

    for project in diary ignored copy code/shop; do
        start_session a $project
    done
    share_clients a
    shops_have '- from a|- from b'
    at a try 0 share --clients --dry-run
    has "$output" 'ignored): is set up, but no note has left'
    share_clients a --except a/code
    remember a code/shop MEMORY.md okapi
    remember a copy MEMORY.md okapi
    sync_homes a
    STRATA=$old sync_homes b
    same "$(everything b/.claude/{linked,projects})" "$before"
    run ! hub_has okapi
}

@test "status warns that a folder which 0.10.0 has excepted covers no project" {
    find_old 0.10.0
    mkdir -p a/work
    put "$(memory_of a work)/../1.jsonl" "{\"cwd\": \"$TOP/a/work\"}"
    STRATA=$old share_clients a --except a/work
    has "$(in_claude a status)" "strata share --clients --except $TOP/a/work"
    share_clients a --except "$TOP/a/work"
    hasnt "$(in_claude a status)" 'does not cover'
}
