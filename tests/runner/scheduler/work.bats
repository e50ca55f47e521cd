#!/usr/bin/env bats
# work.bats - how `work` stops its command, what it keeps, and what it survives.

load ../../support/helpers
load ../../support/clock

setup() {
    program_alone
    in_workspace
}

teardown() {
    rm -f slow
    kill -9 ${worker:-} $(cat pid 2>/dev/null) 2>/dev/null || true
}

# These start a descendant, whose number they write to `pid`. The second one ignores SIGTERM.
descendant='echo started; sleep 300 & echo $! >pid'
stubborn="trap '' TERM; $descendant; trap - TERM"

start_worker() { # start_worker SCRIPT [OPTION...]
    "$STRATA" work -n 1 "${@:2}" -- sh -c "$1" 2>log 3>&- &
    worker=$!
    eventually test -s pid
}

is_gone() {
    ! ps -o stat= -p "$(cat pid)" | grep -qv Z
}

ended_as() {
    wait ${worker:-}
    eventually is_gone
    worker= && rm pid
    try 0 show 1 --json
    json --arg state "$1" '.data.state == $state'
    same "$(strata output 1)" started
}

@test "cancel stops the whole process group, even a process that ignores the request" {
    strata add one
    start_worker "$stubborn; wait"
    strata cancel 1 --agent bob
    ended_as cancelled
    has "$(cat log)" cancelled
}

@test "a failure from outside stops the command" {
    strata add one
    start_worker "$descendant; wait"
    strata fail 1 --force --reason "wrong plan" --agent bob
    ended_as failed
}

@test "a command that fails leaves no process" {
    strata add one
    start_worker "$descendant; exit 3"
    ended_as failed
}

@test "the time limit stops the command" {
    use_fake_clock
    strata add one --timeout 10m
    start_worker "$descendant; wait" --term 10h
    pass_time 601
    ended_as failed
}

@test "a command that hands in its task may finish, and a success keeps its descendants" {
    strata add one
    try 0 work -n 1 -- sh -c "$descendant; $STRATA done 1; sleep 1; touch tidy" 3>&-
    test -e tidy
    run -1 is_gone
}

@test "each attempt adds its output" {
    strata add one --attempts 2
    try 0 work -n 2 -- sh -c 'echo trouble >&2; exit 1'
    same "$(strata output 1 | grep -c trouble)" 2
    try 0 show 1 --json
    json '.data.state == "failed"'
}

@test "a killed worker leaves its output, and only files that the next worker removes" {
    strata add one
    start_worker "echo \$STRATA_CHECKPOINT >where; $descendant; wait"
    has "$(cat where)" "$(pwd -P)/.strata/work/"
    try 0 work --agent bob --wait 0s -- true
    test -e "$(cat where)"
    eventually sh -c '"$0" output 1 | grep -q started' "$STRATA"
    kill -9 "$worker"
    eventually is_gone
    try 0 work --channel idle --wait 0s -- true
    same "$(ls .strata/work)" lock
    same "$(strata output 1)" started
}

@test "workers outlast a disk that hangs, with a task and without one" {
    strata add one && strata add two
    start_worker 'echo $$ >pid; until [ -s slow ]; do sleep 0.05; done; echo result' --wait 1s --term 5m
    : >slow
    STRATA_SLOW_DISK=slow "$STRATA_MORTAL" once --key slow -- true 3>&- &
    eventually test -s slow
    # Without this lock, a waiting process would take over the flush.
    flock .strata/strong/append.lock sh -c 'while [ -e slow ]; do sleep 0.1; done' 3>&- &
    "$STRATA" work -n 1 --agent bob -- echo result 2>>log2 3>&- &
    worker="$worker $!"
    for _ in {1..600}; do
        grep -q "keeps trying" log && grep -q "keeps trying" log2 && break
        sleep 0.1
    done
    rm slow pid
    for id in $worker; do wait "$id"; done
    worker=
    has "$(cat log)" "keeps trying"
    has "$(cat log2)" "keeps trying"
    for task in 1 2; do
        try 0 show $task --json
        json '.data | .state == "done" and .result == "result"'
    done
}

@test "a timeout also stops the command of a task for agent@copy" {
    use_fake_clock
    strata add one --for ann@desk --timeout 10m
    start_worker "$descendant; trap 'exit 0' TERM; wait" --term 10h
    pass_time 601
    ended_as failed
    json '.data.reason == "timed out"'
}

@test "a signal ends a worker that waits for its next task" {
    strata add one
    "$STRATA" work --wait 1h -- true >log 2>&1 3>&- &
    worker=$!
    is_done() { strata show 1 --json | jq -e '.data.state == "done"'; }
    eventually is_done
    kill -TERM "$worker"
    wait "$worker"
    worker=
    has "$(cat log)" "1 task, 0 of them failed"
}

# The worker is stopped before the write, so it cannot have stored it.
kill_worker_after_checkpoint() {
    run "$STRATA" work -n 1 -- sh -c 'kill -STOP $PPID; echo half >"$STRATA_CHECKPOINT"; kill -KILL $PPID' 3>&-
    same "$status" 137
}

resume() {
    strata work -n 1 --wait 60s -- sh -c 'cat "$STRATA_CHECKPOINT" >got'
}

@test "a checkpoint survives a kill of its worker, and goes only to its own task" {
    strata add first
    kill_worker_after_checkpoint
    strata add urgent --priority 0
    resume
    same "$(cat got)" ""

    resume
    same "$(cat got)" half
    hasnt "$(ls .strata/work)" worker-
}

@test "a killed worker's checkpoint does not replace a later one" {
    strata add first
    kill_worker_after_checkpoint
    strata next --agent bob --wait 60s
    strata checkpoint 1 --data later --agent bob
    strata release 1 --agent bob
    resume
    same "$(cat got)" later
}

@test "a killed worker's checkpoint is removed when its task is over" {
    strata add first
    kill_worker_after_checkpoint
    strata next --agent bob --wait 60s
    strata done 1 --agent bob
    strata work --wait 0s -- true
    hasnt "$(ls .strata/work)" worker-
}

@test "a checkpoint is stored long before the lease is renewed" {
    strata add first
    start_worker 'echo half >"$STRATA_CHECKPOINT"; echo $$ >pid; exec sleep 300' --term 1h
    eventually sh -c '"$STRATA" show 1 | grep -q half'
}
