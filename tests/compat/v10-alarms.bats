#!/usr/bin/env bats
# v10-alarms.bats - the heartbeats of sync services, beside the real 0.9.0.
# shellcheck disable=SC2154

load ../support/helpers
load ../support/remote_ledger
load ../support/shared_folders
load ../support/clock
load ../support/heartbeats

setup_file() {
    make_hub
}

setup() {
    begin_folders
    find_old 0.9.0
    use_calendar
    echo "- first" >a/notes.md
    share_folders a
}

teardown() {
    end_folders
}

@test "0.9.0 joins and syncs beside a heartbeat and a sign-off" {
    serve_once a
    [[ $(heartbeats a) =~ ^refs/strata/heartbeat-[0-9a-f]{16}-[0-9]+-0$ ]]
    STRATA=$old share_folders b
    try 0 -C a sync --no-unit
    has "$(heartbeats a)" -off
    echo "- second" >>b/notes.md
    STRATA=$old syncs b
    syncs a
    cmp a/notes.md b/notes.md
    "$old" -C b doctor
    same "$(STRATA=$old alarms b)" ""
}

@test "a machine that has only joined is not said to run 0.1.0" {
    STRATA=$old share_folders b
    for command in sync status doctor "status --json"; do
        # shellcheck disable=SC2086
        try 0 -C a $command
        has "$output" pi
        hasnt "$output" 0.1.0
    done
}

@test "a service of 0.9.0 is judged by its confirmations, and after an upgrade by its heartbeats" {
    syncs a
    STRATA=$old share_folders b
    STRATA=$old syncs b
    pass_hours 72
    syncs a
    same "$(alarms a)" ""

    serve_once b
    pass_hours 25
    syncs a
    try 0 -C a health --json
    json '.data | any(.warnings[]; .kind == "silent_replica") and .replica_states[1].heartbeat_at'
}

@test "a machine that goes back to 0.9.0 is judged by its confirmations again" {
    syncs a
    share_folders b
    serve_once b
    echo "- from 0.9.0" >>b/notes.md
    STRATA=$old syncs b
    syncs a
    pass_hours 25
    syncs a
    same "$(alarms a)" ""

    echo "- second" >>a/notes.md
    syncs a
    pass_hours 25
    syncs a
    has "$(strata -C a pending)" "has not confirmed 1 change for a day"
}
