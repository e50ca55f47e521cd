#!/usr/bin/env bats
# outage_fields.bats - what stays of a remote that is away, and of a client that was cut short.
# shellcheck disable=SC2016

load ../../support/helpers
load ../../support/run

setup() {
    in_landing_repository
    add_tasks 1
}

teardown() {
    end_night
}

@test "the case and the stored form of a remote that cannot be fetched" {
    git init -q --bare "$TOP/remote"
    git remote add origin "$TOP/remote"
    git push -q origin main
    person 0 rules --land origin/main
    agent 'mv "$TOP/remote" "$TOP/away"; touch work'
    start_night
    eventually sh -c '"$STRATA" pending | grep -q "the remote cannot be fetched"'

    try 0 pending --json
    json '.data.cases[0] | [.kind, .subject] == ["landing", "origin/main"]'
    strata fact get strata:landing 'hold origin/main' | head -1 | grep ' away$'
}

@test "the report has estimated_tokens only after an estimate was booked" {
    strata budget set llm 500000 tokens
    try 0 report --json
    json '.data | has("estimated_tokens") | not'

    agent 'if [ "$N" = 1 ]; then
            echo "{\"type\":\"item.completed\",\"item\":{\"type\":\"command_execution\"}}"
            echo "{\"type\":\"turn.failed\",\"error\":{\"message\":\"Selected model is at capacity.\"}}"
            exit 1
        fi
        touch work
        echo "{\"type\":\"turn.completed\",\"usage\":{\"input_tokens\":500}}"'
    night 0 --budget llm --up-to 100000 --retry-in 10ms
    try 0 report --json
    json '.data.estimated_tokens == "10000"'
}
