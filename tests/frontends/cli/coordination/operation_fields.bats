#!/usr/bin/env bats
# operation_fields.bats - the options, fields and stored forms of operations, reservations and locks.

load ../../../support/helpers

setup() {
    program_alone
    in_workspace
}

@test "the fields of an operation, and its stored description" {
    strata add one && strata claim 1
    try 0 once -k k -- echo hi
    try 0 op show k --json
    json '.data | [.command, .task, .asked_by, .output, .output_cut, .directory[:1]]
        == ["echo hi", "1", "ann", "hi\n", false, "/"]'
    same "$(strata op output k)" hi
    try 0 output 1 --json
    json '.data | .output == "" and .output_cut == false'
    grep -rqE '\{"op":"describe","t":[0-9]+,"k":"k","h":"[0-9a-f]{32}","ev":"[^"]+","ta":"1","re":"ZWNobyBoaQ=="\}' \
        .strata/strong/log
}

@test "the fields of reservations and unlock" {
    try 0 reserve a b/ --json
    json '.data | .pattern == "a" and .reserved == [{pattern: "a", token: 1}, {pattern: "b/**", token: 2}]'
    try 0 reserve release a --json
    json '.data.held == false'
    try 0 reserve release --all --json
    json '.data.released == 1'
    strata lock acquire git
    try 0 unlock git --force --json
    json '.data | .name == "git" and .token == 3 and .held == false'
}

@test "op machine-off is for a person, and for an operation on a lost machine" {
    try 117 once -k k -- sh -c 'kill -9 $$'
    try 4 op machine-off k --evidence unplugged
    person 3 op machine-off k --evidence unplugged --by pat
    person 1 op machine-off unknown --evidence unplugged
}

@test "op begin --per prints the token, and the key with its period" {
    try 0 op begin --key brief --per month --tz UTC
    [[ $output =~ ^[0-9]+\ brief@[0-9]{4}-[0-9]{2}$ ]]
    try 0 op start "${output#* }" --token "${output% *}"
}

@test "renewals and releases answer in JSON" {
    token=$(strata lock acquire db)
    try 0 lock renew db --token "$token" --json
    json ".data | .name == \"db\" and .token == $token"
    try 0 fence db "$token" --json
    json ".data | .name == \"db\" and .token == $token and .held"
    try 0 lock release db --token "$token" --json
    json ".data | .name == \"db\" and .token == $token and .held == false"
    token=$(strata reserve src)
    try 0 reserve release src --token "$token" --json
    json ".data | .pattern == \"src\" and .token == $token and .held == false"
}

@test "after restored, a new key waits until an operator clears the ledger" {
    try 0 restored --by eve --reason snapshot --json
    json .data.here
    try 117 once --key unknown -- true
    person 0 coordinator clear --by eve --evidence checked
    try 0 once --key new -- true
}
