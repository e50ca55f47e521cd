#!/usr/bin/env bats
# v5-keys.bats - a workspace of 0.4.0 with two tasks for one key.

load ../support/helpers

setup() {
    program_alone
}

# make-twins-v4.sh says what is in it.
in_old_workspace() {
    export STRATA_AGENT=ann
    cd "$BATS_TEST_TMPDIR" || return
    tar xzf "$BATS_TEST_DIRNAME/twins-v4.tar.gz"
}

@test "a workspace of 0.4.0 with two tasks for each key opens whole" {
    in_old_workspace
    try 0 list --all --json
    json '[.data[] | "\(.title):\(.state)"] | sort ==
        ["mow:done", "plan of a:ready", "plan of b:ready", "sow:ready", "water:ready", "weed:waiting"]'

    try 0 show 1@b --json
    json '.data | .seq == 1 and .title == "water"'
    try 0 show 3 --json
    json '.data.result == "by a"'
    try 0 show 3@b --json
    json '.data.result == "by b"'
    try 0 history '#2'
    has "$output" cancelled
}

@test "the case of a key, its answers, and keep" {
    in_old_workspace
    try 0 pending --json
    json '[.data.cases[] | select(.kind == "key") | .evidence | [.key, .twice, (.tasks | length)]] |
        sort == [["id-1", false, 2], ["mow", true, 2]]'
    json '[.data.cases[] | select(.kind == "key") | .answers[].name] | unique ==
        ["cancel-1", "cancel-2", "keep-1", "keep-2"]'

    try 0 keep 3@b --json
    json '.data | .key == "mow" and .state == "done"'
    try 0 show key:mow --json
    json '.data.result == "by b"'
    try 0 keep 4
    try 0 pending --json
    json '.data.counts.key == 0'
}
