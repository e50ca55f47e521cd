#!/usr/bin/env bats
# v5-run.bats - the options of `run`, those that `work` has gained, and what a run leaves for the next.
# shellcheck disable=SC2016

load ../support/helpers
load ../support/run

teardown() {
    end_night
}

@test "the options, and the fields of a dry run" {
    in_directory
    add_tasks 1
    echo 'Do {{title}}.' >template
    options=(--jobs 2 --follow --setup true --template template --attempts 2 --retry-in 1m --silence 1h --limit 1
        --term 1m --dry-run --json)
    try 0 run "${options[@]}" -- true
    json '.data | .command == ["true"] and (.environment | type) == "array" and .task == 1 and (.input | startswith("Do task 1."))'
    try 0 work "${options[@]}" --trees --brief --not-now --land --reviews -- true
}

@test "a stored usage limit" {
    in_directory
    add_tasks 1
    strata fact set strata:usage-limit agent@desk 32503680000000
    agent true
    start_night
    eventually grep -q "paused until" "$TOP/log"
    ran 0
}

@test "the names of jobs and branches, and the environment in a task's tree" {
    in_landing_repository
    add_tasks 1
    agent 'echo "$STRATA_AGENT $(git branch --show-current) $STRATA_ROOT" >seen'
    night 0
    same "$(cat seen)" "agent-job-1 strata/task-1 $(pwd -P)"
}

@test "the fields of a report" {
    in_directory
    add_tasks 1
    strata done 1
    try 0 report --since 1h --limit 5 --json
    json '.data | has("since") and has("until") and has("summary") and has("costs") and .unfinished == 0'
    json '.data | [.done.count, .failed.count, .cancelled.count, .waiting.count] == [1, 0, 0, 0]'
    json '.data.done.tasks[0] | keys | contains(["seq", "title", "time", "commit", "landed", "reason"])'
    json '.data.time | keys | contains(["work_ms", "check_ms", "pause_ms", "wait_ms", "job_ms"])'
    json '.data.chart | keys | contains(["step_ms", "jobs", "checks", "pauses"])'
}
