#!/usr/bin/env bats
# v9-dead-jobs.bats - `once --pruned-ok`, and the job of an operation, also beside the real 0.8.0.
# shellcheck disable=SC2016,SC2154

load ../support/helpers
load ../support/remote_ledger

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

@test "0.8.0 passes on the exit codes of an archive, and its own archive leaves them unknown" {
    find_old 0.8.0
    move_ledger 0
    effect 0 first
    archive_all
    STRATA=$old clone b
    STRATA=$old effect 113 first
    STRATA=$old effect 0 second
    STRATA=$old archive_all

    job later --ephemeral
    effect 0 first --pruned-ok
    effect 113 second --pruned-ok
    has "$stderr" "did not keep its exit code"
    same "$(xargs <"$EFFECTS")" "first second"
}

@test "0.8.0 reads an archive that lists jobs, and settles after machine-off" {
    find_old 0.8.0
    move_ledger 0
    STRATA=$old job unnamed --ephemeral
    STRATA=$old try 137 once --key old -- sh -c 'kill -9 $PPID'
    job named --ephemeral
    strata lock acquire production
    try 137 once --key new -- sh -c 'kill -9 $PPID'

    on a
    for key in old new; do person 0 op machine-off "$key" --evidence cancelled; done
    archive_all
    git -C "$TOP/hub" show "$LEDGER_REF:batch" | sed -n 1p | grep -E $' a\t([0-9a-f]{16} ){7}$'
    try 0 op list --json
    json '[.data[] | .job, has("job_pushed_at")] == ["named", true, "ephemeral", true]'
    try 0 lock list --json
    json '.data[0] | .job == "named" and has("job_pushed_at")'

    STRATA=$old person 0 op settle old --outcome failed --evidence checked
    STRATA=$old clone b
    STRATA=$old person 0 op settle new --outcome failed --evidence checked
    STRATA=$old try 0 doctor
    on a
    try 0 op show new --json
    json '.data.state == "failed"'
    try 0 doctor
}
