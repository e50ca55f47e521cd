#!/usr/bin/env bats
# operation_fields.bats - the options, fields and stored forms of operations, reservations and locks.

load ../../../support/helpers

@test "the fields of an operation, and its stored description" {
    program_alone
    in_workspace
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
    program_alone
    in_workspace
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
    program_alone
    in_workspace
    try 117 once -k k -- sh -c 'kill -9 $$'
    try 4 op machine-off k --evidence unplugged
    person 3 op machine-off k --evidence unplugged --by pat
    person 1 op machine-off unknown --evidence unplugged
}

@test "op begin --per prints the token, and the key with its period" {
    program_alone
    in_workspace
    try 0 op begin --key brief --per month --tz UTC
    [[ $output =~ ^[0-9]+\ brief@[0-9]{4}-[0-9]{2}$ ]]
    try 0 op start "${output#* }" --token "${output% *}"
}
