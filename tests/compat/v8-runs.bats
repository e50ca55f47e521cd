#!/usr/bin/env bats
# v8-runs.bats - the report's member for attempts that were stopped.
# shellcheck disable=SC2016,SC2154

load ../support/helpers
load ../support/run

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
