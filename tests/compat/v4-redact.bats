#!/usr/bin/env bats
# v4-redact.bats - a workspace that 0.4.0 has redacted, and a redaction in one of 0.1.0.

load ../support/helpers

setup() {
    program_alone
    in_workspace
}

# Version 0.4.0 made the state. Its ledger has a base with a pruned key and an operation that waits for
# approval, and then a redacted entry. The secret was hunter2-hunter2.
@test "a stored order, redacted records and a rewritten ledger keep their meaning" {
    rm -r .strata
    tar -xzf "$BATS_TEST_DIRNAME/redacted-v4.tar.gz"
    same "$(strata fact get db password)" "$(cat marker)"
    same "$(strata log verify --json | jq -r .data.head)" "$(cat head)"
    has "$(strata op show login)" "echo $(cat marker)"
    has "$(strata op show waits)" "echo $(cat marker)"
    person 0 coordinator move --force --reason unpacked
    run ! strata once -k old -- true
    has "$output" pruned
    strata fact set db again hunter2-hunter2
    strata redact
    same "$(strata fact get db again)" "$(cat marker)"
}

@test "a file that 0.1.0 has tracked keeps its lines, and redact says what stays" {
    tar -C .. -xzf "$BATS_TEST_DIRNAME/state-v1.tar.gz"
    cd ../desk
    try 3 redact 'seven of pi' --yes
    has "$output" "under version 0.1.0"
    has "$(strata fact get file:MEMORY.md text)" $'six\nseven of pi\n- appended'
}
