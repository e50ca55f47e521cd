#!/usr/bin/env bats
# v6-attempts.bats - `output --attempts` and `--attempt`, `show --all` and `report --markdown`.

load ../support/helpers
load ../support/run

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
