#!/usr/bin/env bats
# event_fields.bats - the events of the sync service, and the warnings of a shared folder.
# shellcheck disable=SC2154

load ../../support/helpers
load ../../support/remote_ledger
load ../../support/shared_folders

setup_file() {
    make_hub
}

setup() {
    begin_folders
}

teardown() {
    end_folders
}

@test "warnings have a kind and a text, appear only when set, and change no exit code" {
    strata -C b init --new
    try 0 -C b status --json
    json '.data | has("warnings") | not'

    mkdir a/memories
    touch a/config.yaml
    seq 1000 >a/memories/USER.md
    ln -s USER.md a/memories/link.md
    share_folders a
    try 0 -C a status --json
    json '.data.warnings | map(.kind) == ["not_syncing", "left_out", "memory_limit"] and all(.text != "")'
    try 0 -C a health --json
    json '.data.warnings[0].kind == "not_syncing"'
    try 0 -C a doctor --json
    json '.data.healthy'
}

@test "the service tells a target of a stored outage, and of a file that another replica has on hold" {
    share_folders a b
    person 0 -C a notify add --on replica,file -- tee -a events
    echo "ghp_$(printf 'A1b2%.0s' {1..9})" >b/note.md
    syncs b a

    mv hub away
    start_watcher a 1h
    patiently has_failed_since a 1
    note=$(echo a/.git/strata/sync/outage-*)
    printf '1000 2000 3600000' >"$note"
    patiently grep -q '"held"' events
    patiently grep -q '"replica"' events
    output=$(jq -s 'sort_by(.kind)' events)
    json 'map([.kind, .subject, .machine]) == [["held", "note.md", "laptop"], ["replica", "sync", "laptop"]]'
    json '.[1] | (.command | contains("strata pending")) and .text != ""'
    try 0 -C a pending --json
    json '.data.cases[0] | .answers[0].name == "retry" and (.evidence | .replica.self and has("remote"))'

    mv away hub
    syncs a
    try 0 -C a doctor
}
