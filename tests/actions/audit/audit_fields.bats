#!/usr/bin/env bats
# audit_fields.bats - the input format, options, fields and exit codes of `audit`.

load ../../support/helpers
load ../../support/run

@test "the format, options, fields and exit status of audit" {
    program_alone
    in_workspace
    try 3 audit "$BATS_TEST_DIRNAME/../../../fuzz/corpus/audit/each-kind.jsonl" --json --limit 0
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

@test "the fields and exit statuses of the audit of landing" {
    in_landing_repository
    try 2 audit --landing --events
    try 2 audit --landing events.jsonl

    add_tasks 1
    agent 'echo work >work'
    night 0
    try 0 audit --landing --json
    json '.data | keys == ["counts", "findings", "limits", "listed", "more", "other_commits", "tasks"]'
    json '.data.counts | keys == ["added_done", "check_only", "never_there", "no_code", "not_landed", "reverted",
        "rule_lifted", "taken_off", "unchecked", "unverified", "verified", "waived"]'

    git revert --no-edit main
    try 3 audit --landing --json
    json '.data.findings[0] | keys == ["commit", "kind", "reverted_by", "seq", "target", "title", "why"]'
    json '.data.other_commits[0] | keys == ["author", "commit", "subject", "target"]'

    try 3 audit --landing --quiet
    same "$output" ''
}
