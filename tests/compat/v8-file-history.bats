#!/usr/bin/env bats
# v8-file-history.bats - authors, versions and the list of shared files in JSON, and authors beside the real 0.7.0.

load ../support/helpers
load ../support/shared_directory

setup_file() {
    OLD=$("$BATS_TEST_DIRNAME/build-old.sh" "${STRATA_OLD_DIR:-${STRATA%/*}/old}" 0.7.0) || [ $? = 77 ]
    export OLD
    make_hub
}

setup() {
    two_clones
    git -C a config user.name Ann
    put a/plan.md one
    put a/old.md old
    on a track .
    rm a/old.md
    syncs a
}

@test "authors, changes and shared files" {
    try 0 -C a blame plan.md --json
    json '.data.lines[0] | [.agent, .author, .replica] == ["a", "Ann", "a"]'
    try 0 -C a log old.md --json
    json '.data.entries[-1] | [.action, .change, .agent, .author] == ["extended", "deleted", "a", "Ann"]'

    change='{file: "plan.md", change: "added", authors: [{agent: "a", replica: "a", author: "Ann"}],
        added: 1, removed: 0, diff: "@@ -0,0 +1 @@\n+one\n"}'
    try 0 -C a log --patch plan.md --json
    json ".data | .more == false and .changes[0].time and [.changes[] | del(.time)] == [$change]"
    try 0 -C a diff --since 1h --json
    json "[.data.changes[] | del(.time)] == [$change]"

    try 0 -C a track --shared --json
    json '.data.files | .[0].time and map(del(.time)) ==
        [{file: "old.md", deleted: true}, {file: "plan.md"}, {file: "file", left_out: "other file type"}]'
    try 0 -C a revert old.md --deleted --to 1h --json
    json '.data.files[0].change == "restored"'
}

@test "0.7.0 takes the name of a Git user for no file, and passes it on" {
    [ -n "$OLD" ] || skip "version 0.7.0 is not in this history"
    STRATA=$OLD on b track ./
    STRATA=$OLD on b sync
    same "$(STRATA=$OLD on b track | paste -sd' ')" "./ (and what matches later) plan.md"
    same "$(STRATA=$OLD on b pending --json | jq .data.total)" 0
    has "$(on b blame plan.md)" "Ann on a"
}
