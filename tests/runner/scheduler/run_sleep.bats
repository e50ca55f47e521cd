#!/usr/bin/env bats
# run_sleep.bats - a job that has slept or stood still uses no attempt, and one that was killed does.
# shellcheck disable=SC2016,SC2030,SC2031,SC2154

load ../../support/helpers
load ../../support/run
load ../../support/clock

setup() {
    in_directory
    use_fake_clock
    # The first agent names its job, and works until it is ended.
    agent '[ "$N" -gt 1 ] || { echo $PPID >"$TOP/new"; mv "$TOP/new" "$TOP/job"; exec sleep 100; }'
}

teardown() {
    [ -z "${STOPPED:-}" ] || kill -CONT "$STOPPED"
    end_night
}

start_and_stop_job() { # start_and_stop_job [OPTION...]
    start_night --jobs 1 "$@"
    eventually test -e "$TOP/job"
    STOPPED=$(cat "$TOP/job")
    stop_outside_of_locks "$STOPPED"
}

# A process that is stopped within a call may hold a lock that the test's own commands need.
stop_outside_of_locks() { # stop_outside_of_locks PID
    kill -STOP "$1"
    until timeout 5 "$STRATA" lock probe -- "$STRATA" fact set probe seen yes >/dev/null 2>&1; do
        kill -CONT "$1"
        sleep 0.05
        kill -STOP "$1"
    done
}

wake_job() {
    kill -CONT "$STOPPED"
    STOPPED=
}

@test "a sleep uses no attempt of a task with limits, whose lapse is recorded already" {
    strata rules --at-once 1
    strata add one --attempts 1 --timeout 10h
    strata add other --channel other
    start_and_stop_job --channel default --term 16s
    strata checkpoint 1 --data "half of it" --agent agent-job-1
    pass_time 3600 "$STRATA_SUSPENDED"
    strata claim 2 --agent ann
    strata "done" 2 --agent ann

    wake_job
    night_ends_with 0
    has "$(cat "$TOP/log")" "the machine was asleep"
    same "$(fields checkpoint)" "half of it,0"
    has_run 2
}

@test "a lapse that another agent has counted is refunded" {
    strata add one --attempts 2
    start_and_stop_job --term 16s
    pass_time 3600 "$STRATA_SUSPENDED"
    strata claim 1 --agent ann
    same "$(fields retries)" 1

    wake_job
    eventually grep -q "the machine was asleep" "$TOP/log"
    same "$(fields retries)" 0
    strata "done" 1 --agent ann
    night_ends_with 0
}

@test "a task that has failed because its job stood still is taken again" {
    strata add one --attempts 1
    start_and_stop_job --term 16s
    pass_time 3600
    run "$STRATA" claim 1 --agent ann
    states_are failed

    wake_job
    night_ends_with 0
    has "$(cat "$TOP/log")" "its job was stalled"
    has_run 2
}

@test "a task that another agent has given up meanwhile stays failed" {
    strata add one --attempts 2
    start_and_stop_job --term 16s
    pass_time 3600 "$STRATA_SUSPENDED"
    strata claim 1 --agent ann
    strata fail 1 --agent ann --reason "it cannot be done"

    wake_job
    night_ends_with 1
    has_run 1
}

@test "a time limit that ends during a sleep uses no attempt" {
    strata add one --attempts 1 --timeout 10m
    start_and_stop_job --term 10h
    pass_time 3600 "$STRATA_SUSPENDED"
    pass_time 3600 "$STRATA_CLOCK_AHEAD"
    states_are failed

    wake_job
    night_ends_with 0
    has_run 2
}

@test "a task that kills its jobs ends" {
    strata add one --attempts 2
    agent 'kill -KILL $PPID'
    night 1 --jobs 1
    states_are failed
    has_run 2
}
