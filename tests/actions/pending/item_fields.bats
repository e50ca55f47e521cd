#!/usr/bin/env bats
# item_fields.bats - the fields and stored answers of the items for failed commands, a second coordinator and new keys.

load ../../support/helpers

setup() {
    program_alone
    in_workspace
}

@test "failed commands" {
    try 3 once --key a -- sh -c 'exit 3'
    try 0 op list --json
    json '[.. | .exit_status? | numbers] == [3]'
    try 0 pending --json
    json '.data.counts | [.command, .storage, .coordinator, .cluster, .cycle] == [1, 0, 0, 0, 0]'
    json '.data.cases[0] | .evidence.count == 1 and .evidence.operations[0].key == "a"'
    json '.data.cases[0].answers | map([.name, .terminal]) == [["again", false], ["accept", false]]'
    person 0 op accept --all --json
    has "$output" '"count":1'
    try 0 fact get strata:accepted-failures "$(strata op show a --json | jq .data.token)"
}

@test "coordinator ack, work --assigned, and a budget's clock" {
    strata budget set ads 1 EUR
    try 0 budget --json
    json '.data.budgets[0].wrong_clock == false'
    cp -a . ../copy
    cd ../copy
    id=$(strata pending --json | jq -r '.data.cases[0].id')
    person 0 coordinator ack --case "$id"
    try 0 fact get strata:other-copy-decides "$id"
    try 0 work --assigned --wait 0s -- true
}

@test "the case new-keys lists what is left, and coordinator clear --retry" {
    try 0 op begin --key begun --params x
    try 0 restored --by eve --reason snapshot
    try 117 once --key unknown -- true
    try 0 pending --json
    json '.data.counts.quarantine == 0'
    json '.data.cases[0] | [.answers[].name] == ["clear", "retry"] and
        (.evidence | [.unstarted_keys, .started_keys, .frozen_budgets, .held_locks] == [["unknown"], ["begun"], [], []])'
    person 0 coordinator clear --by eve --evidence checked --retry unknown
    try 0 once --key unknown -- true
}
