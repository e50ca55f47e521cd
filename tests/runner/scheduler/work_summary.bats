#!/usr/bin/env bats
# work_summary.bats - what a worker counts, and what it waits for.
# shellcheck disable=SC2016 # the commands expand their own variables

load ../../support/pending

setup() {
    program_alone
    in_workspace
}

teardown() {
    [ -z "${worker:-}" ] || kill "$worker" 2>/dev/null || true
}

start_worker() {
    "$STRATA" work "$@" >../out 2>../errors 3>&- &
    worker=$!
}

with_disk() {
    with_mishaps
    export SOAK_DISK=$PWD
}

@test "tasks and attempts are counted apart" {
    strata add one
    try 0 work --wait 0s --retry-in 0s -- false
    has "$stderr" "1 task, 1 of them failed; 5 attempts, 5 of them failed"
    strata add two
    try 0 work --wait 0s --retry-in 0s -- sh -c '[ -f seen ] || { touch seen; exit 1; }'
    has "$stderr" "1 task, 0 of them failed; 2 attempts, 1 of them failed"
    strata add three
    try 0 work --wait 0s --retry-in 1h -- false
    has "$stderr" "1 task, 0 of them failed, 1 given back for a retry"
}

@test "with --assigned, a worker waits on a copy that does not decide" {
    mkdir ../pi
    strata add "for anyone"
    strata -C ../pi init --new --name pi
    cd ../pi
    strata merge-state ../work
    try 116 work -- true
    has "$stderr" --assigned
    try 0 work --assigned --wait 0s -- true

    start_worker --assigned --limit 1 -- sh -c 'echo "$STRATA_TASK_TITLE"'
    strata -C ../work add "for the pi" --for ann@pi
    strata merge-state ../work
    wait "$worker"
    same "$(<../out)" "for the pi"
}

@test "a worker keeps a result until the disk has room" {
    with_disk
    strata add one
    start_worker --wait 0s -- sh -c 'echo x >>../runs; echo half >"$STRATA_CHECKPOINT"; touch "$SOAK_DISK.full"; echo result'
    eventually grep -q "keeps trying" ../errors
    rm "$SOAK_DISK.full"
    wait "$worker"
    same "$(<../runs)" x
    try 0 show 1 --json
    has "$output" '"result":"result"'
    has "$output" half
}

@test "a worker that starts on a full disk waits, and a signal ends that" {
    with_disk
    strata add one
    touch "$SOAK_DISK.full"
    start_worker --wait 0s -- true
    eventually grep -q "keeps trying" ../errors
    kill "$worker"
    wait "$worker" || true

    rm ../errors
    start_worker --wait 0s -- true
    eventually grep -qs "keeps trying" ../errors
    rm "$SOAK_DISK.full"
    wait "$worker"
    has "$(<../errors)" "1 task, 0 of them failed"
}
