#!/usr/bin/env bats
# person_guard.bats - what only a person may do has no way around through facts, MCP, views or imports.
# shellcheck disable=SC2154 # try() sets $stderr

load ../../support/helpers
load ../../support/mcp

setup() {
    program_alone
    in_workspace
    strata add one >/dev/null
}

# refused_everywhere ENTITY ATTRIBUTE VALUE: an agent can neither set nor remove it
refused_everywhere() {
    local before fact
    before=$(strata fact get "$1" "$2")
    fact=$(jq -nc --arg e "$1" --arg a "$2" --arg v "$3" '{entity: $e, attribute: $a, value: $v}')

    run strata fact set "$1" "$2" "$3"
    has "$output" "only an operator at a terminal may do"
    run strata fact add "$1" "$2" "$3"
    has "$output" "only an operator at a terminal may do"
    run strata fact unset "$1" "$2"
    has "$output" "only an operator at a terminal may do"
    run strata fact unset "$1"
    has "$output" "only an operator at a terminal may do"
    tool fact_set "$fact"
    has "$output" "only an operator at a terminal may do"

    echo "$fact" >../facts.jsonl
    try 0 import ../facts.jsonl
    has "$stderr" "left out"
    same "$(strata fact get "$1" "$2")" "$before"
}

@test "an agent cannot lift a person's pause" {
    person 0 pause --reason "main is broken"
    refused_everywhere strata:rules paused $'until 2001-01-01T00:00:00.000Z\nby person pat\n'
    try 5 next

    person 0 fact unset strata:rules paused
    try 0 next
}

@test "an agent sets a pause, lifts its own, and changes other rules" {
    person 0 pause --channel ci
    try 0 fact set strata:rules paused $'until resumed\nby agent ann\nwhy'
    try 5 next
    try 0 fact unset strata:rules paused
    try 0 fact set strata:rules attempts 2
    try 0 fact set strata:rules review yes
    try 0 next
}

@test "an agent cannot lift the rule for reviews, not even for one channel" {
    person 0 rules --review
    refused_everywhere strata:rules review no
    run strata fact set strata:rules "review default" no
    has "$output" "only an operator at a terminal may do"

    person 0 fact set strata:rules review no
    try 0 fact unset strata:rules review
}

@test "an agent cannot hide an open question" {
    strata claim 1 >/dev/null
    try 0 release 1 --ask "which port?"
    refused_everywhere strata:questions 1 "never mind"
    has "$(strata pending)" "which port?"

    person 0 reply 1 --text 8080
    try 0 fact set strata:questions 1 "old"
    try 0 fact unset strata:questions 1
}

@test "an agent cannot answer a case, or take an answer back" {
    for entity in strata:accepted-failures strata:budget-warnings strata:other-copy-decides strata:grant-answers; do
        person 0 fact set "$entity" 1 pat
        refused_everywhere "$entity" 1 ann
    done
}

@test "an edit of a view lifts nothing, whoever runs the next command" {
    person 0 rules --review
    person 0 pause
    strata fact set api port 80 >/dev/null
    strata view add facts >/dev/null
    grep -v -e paused -e 'until resumed' -e 'by person' FACTS.md | sed '/review/s/yes/no/; /port/s/80/81/' >../edited
    cp ../edited FACTS.md

    person 0 fact set api owner pat
    has "$output" "only an operator at a terminal may do"
    same "$(strata fact get strata:rules review 2>/dev/null)" yes
    try 5 next
}

@test "an agent cannot settle a conflict against a person's pause" {
    mkdir ../other
    strata init ../other --name laptop >/dev/null
    strata --dir ../other merge-state "$PWD/.strata" >/dev/null 2>&1
    strata --dir ../other fact set strata:rules paused $'until 2001-01-01T00:00:00.000Z\nby agent bob\n' >/dev/null
    person 0 pause
    strata merge-state ../other/.strata >/dev/null

    local id
    id=$(strata pending --json | jq -r '[.. | objects | select(.attribute? == "paused") | .id // empty][0]')
    run strata resolve "$id" --value $'until 2001-01-01T00:00:00.000Z\nby agent bob\n'
    has "$output" "only an operator at a terminal may do"
    try 5 next

    person 0 resolve "$id" --take latest
}
