#!/usr/bin/env bats
# plan_fields.bats - `strata plan`: its options and fields, the form of an answer, and a saved proposal.
# shellcheck disable=SC2016

load ../../support/helpers
load planner

setup() {
    with_planner
}

@test "the fields of plan" {
    answers "$ANSWER"$'\n{"strata_cost": "2"}'
    strata budget set llm 10 credits
    try 0 plan PLAN.md --json --yes --save p.json --timeout 5m --budget llm --up-to 3 -- model
    json '.data | .agreed and .added == 3 and .changed == 0 and .same == 0 and .saved == "p.json" and .starts == 1'
    json '.data | .steps == [["write-the-csv", "add-the-button"], ["release"]] and .kept == [] and .replaces == []'
    json '.data | .longest_chain == ["write-the-csv", "release"] and .cost == {stated: "2"}'
    json '.data.same_files == [{tasks: ["write-the-csv", "add-the-button"], file: "page.py"}]'
    json --slurpfile saved p.json '.data.proposal == $saved[0]'

    try 0 plan PLAN.md --json --order-same-files -- model
    json '.data | (.agreed | not) and .saved == null and .same_files == [] and (.steps | length) == 3'
    try 0 plan PLAN.md --json --dry-run -- model
    json '.data | .command == ["model"] and (.input | contains("1| # Reports"))'
}

@test "a proposal of version 1" {
    echo '{"strata_proposal": 1, "plan": "PLAN.md", "common": ["Goal"], "left_out": [], "tasks": [
        {"id": "a", "title": "A", "needs": [], "person": false, "files": [], "lines": "2", "headings": [], "text": ["x", "y"]},
        {"id": "b", "title": "B", "needs": ["a"], "person": "why", "text": "z"}]}' >p.json
    try 0 import p.json --format proposal --json
    json '.data | .format == "proposal" and .added == 2 and .held == 1'
    same "$(text_of 1)" $'x\ny'
}
