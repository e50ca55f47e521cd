#!/usr/bin/env bats
# archived_keys.bats - `once --pruned-ok`, and the job of an operation, before and after an archive.
# shellcheck disable=SC2016,SC2154

load ../../../../support/helpers
load ../../../../support/remote_ledger

setup_file() {
    make_hub
}

setup() {
    unset GITHUB_RUN_ATTEMPT
    begin_clones
}

teardown() {
    end_clones
}

@test "--pruned-ok passes only the same command, and only if it had succeeded" {
    effect 0 good
    try 1 once --key bad -- false
    try 1 once --key bad -- false
    has "$stderr" "--nothing-happened-on 1 --retry 0"
    try 1 once --key refused --nothing-happened-on 1 -- false
    for outcome in committed failed; do
        try 117 once --key "$outcome" -- sh -c 'kill -9 $$'
        person 0 op settle "$outcome" --outcome "$outcome" --evidence checked
    done
    person 0 op prune --older-than 1ms

    for _ in pruned archived; do
        effect 113 good
        has "$stderr" "with --pruned-ok this exits with 0"
        effect 0 good --pruned-ok
        same "$output" ""
        has "$stderr" "good had succeeded"
        effect 0 good --pruned-ok --json
        jq -e .note <<<"$stderr"
        try 113 once --key good --pruned-ok -- true
        has "$stderr" "different arguments"
        try 113 once --key bad --pruned-ok -- false
        has "$stderr" "it had failed"
        try 113 once --key refused --pruned-ok -- false
        try 0 once --key committed --pruned-ok -- sh -c 'kill -9 $$'
        try 113 once --key failed --pruned-ok -- sh -c 'kill -9 $$'
        archive_all
    done
    same "$(cat "$EFFECTS")" good
}

@test "an archive keeps the job of an operation and of a lock, and any clone settles after machine-off" {
    move_ledger 0
    job first --ephemeral
    try 137 once --key one -- sh -c 'kill -9 $PPID'
    job second --ephemeral
    strata lock acquire production
    try 137 once --key two -- sh -c 'kill -9 $PPID'

    on a
    for key in one two; do person 0 op machine-off "$key" --evidence cancelled; done
    archive_all
    git -C "$TOP/hub" show "$LEDGER_REF:batch" | sed -n 1p | grep -E $' a\t([0-9a-f]{16} ){7}$'
    try 0 op list --json
    json '[.data[] | [.key, .job, has("job_pushed_at")]] | sort == [["one", "first", true], ["two", "second", true]]'
    try 0 lock list --json
    json '.data[0] | .job == "second" and has("job_pushed_at")'

    person 0 op settle one --outcome failed --evidence checked
    clone b
    person 0 op settle two --outcome failed --evidence checked
    try 0 doctor
    on a
    try 0 op show two --json
    json '.data.state == "failed"'
    try 0 doctor
}
