#!/usr/bin/env bats
# v4-audit.bats - what version 0.4.0 adds with `strata audit`.

load ../support/helpers

setup() {
    program_alone
    in_workspace
}

@test "the format, options, fields and exit status of audit" {
    try 3 audit "$BATS_TEST_DIRNAME/../../fuzz/corpus/audit/each-kind.jsonl" --json --limit 0
    json '.data | .events == 11 and .accepted == 0 and .more == false and .limits[0] == {text: "The disk was full.", count: 1}'
    json '.data.guarantees.two_holders | .verdict == "broken" and .checked == 2 and .findings == 1'
    json '[.data.findings[] | [.kind, .records[].line]] == [["lost_update", 1, 2, 3], ["two_holders", 4, 5],
        ["stale_decision", 4, 5, 6], ["repeated_effect", 7, 8], ["cause_after_effect", 9, 10]]'
    json '.data.findings[1] | .key == "task 7" and (.why | length) > 0'
    token=$(strata lock acquire deploy)
    try 0 audit --events
    json -s --arg token "$token" 'last | .type == "acquire" and .key == "lock deploy" and .agent == "ann" and .token == $token'
    try 0 audit --json
    json '.data.guarantees | .two_holders.verdict == "kept" and .lost_update.verdict == "unknown"'
}
