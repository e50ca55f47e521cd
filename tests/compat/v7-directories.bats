#!/usr/bin/env bats
# v7-directories.bats - what 0.7.0 adds for tracked files, and how it works beside the real 0.6.0.

load ../support/helpers
load ../support/shared_directory

setup_file() {
    OLD=$("$BATS_TEST_DIRNAME/build-old.sh" "${STRATA_OLD_DIR:-${STRATA%/*}/old}" 0.6.0) || [ $? = 77 ]
    export OLD
    make_hub
}

setup() {
    two_clones
}

old() { # old REPLICA ARGUMENT...
    [ -n "$OLD" ] || skip "version 0.6.0 is not in this history"
    STRATA=$OLD on "$@"
}

checksum() {
    "$@" status --json | jq -er .data.digest
}

@test "a replica with 0.6.0 loses nothing" {
    put a/day.md one
    put a/M.md one
    on a track ./
    syncs a
    old b sync
    old b track day.md M.md
    echo two >>b/M.md
    old b sync
    syncs a
    put a/M.md one tea
    rm a/day.md
    syncs a
    old b sync
    text_is b/day.md one
    text_is b/M.md 'one|two|tea'
    has "$(old b pending --unseen)" M.md

    echo two >>b/day.md
    old b sync
    syncs a
    text_is a/day.md 'one|two'
    old b sync
    checksum on a
    same "$(checksum old b)" "$(checksum on a)"
    old b doctor
}

@test "saves that are concurrent with those of 0.6.0 keep their meaning" {
    old a --version
    STRATA_OLD_0_6=$OLD "$BATS_TEST_DIRNAME/../frontends/cli/files/concurrent_saves.py" -k test_old_replica
}

@test "a pattern of 0.6.0 names received files, and gets them once it is repeated" {
    mkdir b/memory
    old b track 'memory/*.md'
    put a/memory/day.md one
    on a track ./
    syncs a
    has "$(on b sync 2>&1)" "memory/day.md; to get such files, run: strata track 'memory/*.md'"
    run on b track --json
    json '.data.not_received == [{file: "memory/day.md", pattern: "memory/*.md"}]'
    [ ! -e b/memory/day.md ]
    same "$(old b track)" "memory/*.md (and what matches later)"

    on b track 'memory/*.md'
    text_is b/memory/day.md one
    has "$(old b track 2>&1)" "made by a newer version"
}

@test "a read mark of 0.6.0 still counts" {
    put a/M.md idle 8080
    old a track M.md
    old a track --seen M.md --agent bob
    put a/M.md running 8080
    old a status
    put a/M.md idle 8080 tea
    on a status --agent bob
    text_is a/M.md 'running|8080|tea'
}

@test "the fields, and the stored form of a deletion" {
    put a/day.md one two
    cd a
    try 0 track ./ --json
    json '.data == {files: ["./"], skipped: [{file: "file", reason: "other file type"}]}'
    try 0 track --json
    json '.data.files == [{file: "./", pattern: true, held: false, directory: true}, {file: "day.md", pattern: false, held: false}]'
    try 0 pending --json
    json '.data.counts | has("file") | not'

    rm day.md
    same "$(strata fact get file:day.md presence)" "deleted 7dc4d27cab5f0c06"
    printf '\0' >nul.md
    try 0 pending --json
    json '.data.counts.file == 1 and (.data.cases[0].evidence | .problem == "unshared" and .count == 1 and .files == ["nul.md"])'
    try 0 resolve --all --seen --json
    json '.data.count == 0'
}
