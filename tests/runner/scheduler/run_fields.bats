#!/usr/bin/env bats
# run_fields.bats - the options and fields of `run`, `output` and `report`, and what a run leaves for the next.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/run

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

@test "the fields of an attempt, of its transcript, and of a report in Markdown" {
    in_landing_repository
    add_tasks 1
    agent 'echo words; touch work'
    night 0

    try 0 output 1 --attempts --json
    json '.data.attempts[0] | .task == "1" and .attempt == 1 and .job == "agent-job-1" and .review == false and
        .outcome == "landed" and .counts and .cost == null and .last_words == "words" and
        ([.began, .ended, .reason, .ending, .doing, .resume, .tree] | all(type == "string"))'
    try 0 output 1 --attempt 1 --from 0 --json
    json '.data | .attempt.attempt == 1 and .more and (.next | type) == "number" and
        (.steps | map(.kind) == ["brief", "output"]) and .steps[1].text == "words\n" and .steps[1].continues == false'
    try 0 output 1 --attempt 1 --check --json
    json '.data | .more == false and .steps[0].kind == "check"'
    try 0 output 1 --attempt 1 --raw --json
    json '.data.steps[0].text == "words\n"'

    try 0 show 1 --all
    try 0 report --markdown --json
    json '.data.markdown | startswith("## ")'
}

@test "the fields of a trial" {
    in_landing_repository
    try 0 run -j2 --try --setup true --json -- true
    json '.data | .would_work and (.points | map(.point) == ["client", "target", "setup", "check", "hooks"])'
    json '.data.points | all(.result == "ok" and (.text | type) == "string")'

    person 0 rules --check 'echo why; false'
    try 1 run --try --json -- true
    json '.data.would_work == false'
    json '.data.points[] | select(.point == "check") | .result == "failed" and .target == "main" and
        .output == "why\n" and (.remedy | type) == "string" and (.duration_ms | type) == "number"'
}

@test "the report has stopped only after an attempt was stopped before it reported a cost" {
    in_directory
    strata budget set llm 20 USD
    try 0 report --json
    json '.data | has("stopped") or has("ended_elsewhere") | not'

    add_tasks 1
    agent 'kill -9 $$'
    night 1 --budget llm --attempts 1
    try 0 report --json
    json '.data | .stopped == {count: 1, estimates: [{unit: "USD", amount: "0.20"}]} and .costs[0].amount == "0.20"'
}

@test "the stored form of a failed fresh check, and its member in the report" {
    in_landing_repository
    person 0 rules --reuse-trees --check 'case $PWD in */target-*) false ;; esac'
    add_tasks 1
    agent 'touch one'
    night 1
    has "$(strata fact get strata:remarks 'fresh_check_failed 1')" "fails its check"
    try 0 report --json
    json '.data.fresh_checks[0] | .failed and .tasks == [1] and has("text")'
}

@test "a rest is linked to the task whose rule it follows" {
    in_landing_repository
    add_tasks 1
    agent 'touch work; echo "Partial: no items."'
    night 1
    same "$(strata fact get strata:landing 'rest #2')" '#1'
}

@test "the remarks have the kinds live and live_kept" {
    in_landing_repository
    echo one >notes.md
    strata track notes.md
    echo old >old.md
    strata track old.md
    add_tasks 1
    agent 'echo two >>notes.md; rm old.md'
    night 0
    try 0 report --json
    json '.data.remarks.tasks | map([.seq, .kind]) | sort == [[1, "live"], [1, "live_kept"]]'
}
