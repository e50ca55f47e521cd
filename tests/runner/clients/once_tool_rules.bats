#!/usr/bin/env bats
# once_tool_rules.bats - the options, fields and stored forms of once-only tools.

load ../../support/pending
load ../../support/plans

setup() {
    program_alone
    in_repository
}

@test "a rule, and how it is stored" {
    person 0 rules --once-tool mcp__mail__send --key-from to --key-from cc,head.id --needs-approval \
        --window 2h --report-within 1m
    try 0 rules --json
    json '.data[0] | .channel == "" and .once_tools == [{tool: "mcp__mail__send",
        key_from: ["to", "cc", "head.id"], needs_approval: true, window_ms: 7200000, report_within_ms: 60000}]'
    same "$(strata fact get strata:once-tools mail_send)" "1 7200000 60000 mcp__mail__send to,cc,head.id"

    person 0 rules --once-tool mcp__mail__send --lift
    try 0 rules --json
    json '.data == []'
}

# With another key, a call that an earlier version has recorded would run again.
@test "the key of a call" {
    person 0 rules --once-tool mcp__mail__send --key-from to
    strata hook pre-tool <<<'{"tool_name": "mcp__mail__send", "tool_input": {"to": "ann", "text": "hello"}}'
    strata op show tool:mail_send:98b80541f716d1a1:any:1
}

@test "--only-with-key, and how it is stored" {
    person 2 rules --once-tool message --only-with-key
    person 0 rules --once-tool message --key-from target --only-with-key
    try 0 rules --json
    json '.data[0].once_tools[0] | .key_from == ["target"] and .only_with_key'
    same "$(strata fact get strata:once-tools message)" "0 3600000 300000 message target,(only-with-key)"
}
