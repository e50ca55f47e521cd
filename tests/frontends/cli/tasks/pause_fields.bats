#!/usr/bin/env bats
# pause_fields.bats - the options, fields and stored forms of pauses and of questions to a person.

load ../../../support/helpers

setup() {
    program_alone
    in_workspace
    export STRATA_AGENT=ann
}

@test "pause and resume" {
    try 0 pause --channel ci --until 2999-01-01T00:00:00Z --reason why --json
    json '.data.pauses[0] | [.channel, .by, .by_person, .reason, .until, (.since | type)] ==
        ["ci", "ann", false, "why", "2999-01-01T00:00:00.000Z", "string"]'
    try 0 status --json
    json '.data.pauses | length == 1'
    try 0 resume --channel ci --json
    json '.data == {resumed: true, workers: [], pauses: []}'
}

@test "stored pauses" {
    strata fact set strata:rules paused $'until resumed\nby person Pat Doe\nwhy' >/dev/null
    strata fact set strata:rules 'paused ci' $'until 2001-01-01T00:00:00.000Z\nby agent bob\n' >/dev/null
    try 0 status --json
    json '.data.pauses | map([.channel, .by, .by_person, .reason, .until]) == [[null, "Pat Doe", true, "why", null]]'
}

@test "a stopped worker" {
    strata fact set strata:rules 'stopped night' $'until resumed\nby agent night\nno login' >/dev/null
    strata add one >/dev/null
    try 0 next
    try 0 pending --json
    json '.data.cases[0] | [.kind, .subject, .evidence.reason, .answers[0].name] == ["stopped", "night", "no login", "resume"]'
    try 0 resume --worker night --case "$(jq -r '.data.cases[0].id' <<<"$output")" --json
    json '.data.workers == ["night"]'
    try 0 pending --json
    json '.data.counts.stopped == 0'
}

@test "a question" {
    strata add one >/dev/null
    try 0 release 1 --ask why --json
    try 0 fact get strata:questions 1
    same "$output" why
    try 0 pending --json
    json '.data.cases[0] | [.kind, .evidence.agent, .evidence.task.state, .answers[].name] == ["question", "ann", "asking", "answer", "cancel"]'
    person 0 reply 1 --text because --json
    has "$output" '"seq":null,"answers":1'
}
