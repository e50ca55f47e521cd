#!/usr/bin/env bats
# report_fields.bats - the diagnosis of a task and the record of a run: fields and stored forms.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/run

setup() {
    in_directory
    agent true
}

@test "a task on hold is stalled, and leaves the counts of pending items as they were" {
    add_tasks 1
    try 0 pending --json
    json '.data | has("stalled") | not'

    strata update 1 --state blocked && strata add next --after 1
    try 0 pending --json
    json '.data | .total == 0 and .cases == [] and .stalled.count == 1'
    json '.data.stalled.tasks[0] | [.seq, .title, .state, .cause, .needs_you] == [1, "task 1", "blocked", "on_hold", true]'
    json '.data.stalled.tasks[0].steps[0] | has("label") and .command == "strata update 1 --state open" and .argv[0] == "update"'
    try 0 status --json
    json '.data | .needs_you == 0 and .tasks.held == 1 and .stalled.count == 1'
    try 0 show 2 --json
    json '.data.diagnosis | .cause == "blocked" and .blocker == 1 and has("why")'
    try 0 report --json
    json '.data | .unfinished == 2 and .waiting.count == 0 and .other_waiting.count == 0 and .needs_you == 1'
    json '[.data.causes[] | [.cause, .count, .needs_you, has("heading")]] == [["on_hold", 1, true, true], ["blocked", 1, false, true]]'
}

@test "after an empty run, the JSON is still about that run, and has the previous one as a member" {
    add_tasks 1
    night 0
    night 0
    try 0 report --json
    json '.data | .done.count == 0 and .previous.done.count == 1'
    json '.data.run | .idle and .active == false and .cause == "finished" and .began <= .ended and has("text")'
}

@test "the stored form of a run" {
    local state
    state=$(strata status --json | jq -r .data.state_dir)
    mkdir -p "$state/runs"
    printf '1700000120000 worked last limit\nthe text\nthe hint\n\n' >"$state/runs/1700000100000"
    try 0 report --json
    json '.data.run | [.cause, .text, .hint, .ended] == ["limit", "the text", "the hint", "2023-11-14T22:15:20.000Z"]'
}
