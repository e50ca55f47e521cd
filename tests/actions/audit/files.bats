#!/usr/bin/env bats
# files.bats - the audit of other trackers' events: its rules, and files as people save them.

load ../../support/helpers

setup() {
    program_alone
    cd "$BATS_TEST_TMPDIR" || return
    SAMPLE=$BATS_TEST_DIRNAME/../../../fuzz/corpus/audit/each-kind.jsonl
}

# finds "KIND LINE..." TYPE[:AGENT[:VALUE OR TOKEN]]...: the findings in a history of one key
finds() {
    local expected=$1 event type agent more
    shift
    for event; do
        IFS=: read -r type agent more <<<"$event"
        echo "{\"type\":\"$type\",\"key\":\"k\",\"agent\":\"$agent\",\"value\":${more:-null},\"token\":${more:-null}}"
    done >events
    same "$(strata audit events --json | jq -r '[.data.findings[] | .kind, .records[].line] | "(\(join(" ")))"')" "($expected)"
}

@test "an update is lost only if the history shows it" {
    finds 'lost_update 2 3 4' write:a:1 read:a:1 write:b:2 write:a:3
    finds 'lost_update 1 2 3' write:a:1 write:b:2 read:c:1 read:c:1
    finds 'lost_update 1 2 3' read:a write:b write:a
    finds '' read:a:1 write:b:2 read:a:2 write:a:3 write:a:4
    finds '' write:a:1 write:b:2 read:c:9
    try 0 audit events
    has "$output" 'does not say what its agent had read'
    has "$output" 'a change that has no write'
}

@test "two agents that count from the same value lose an update" {
    finds 'lost_update 2 3 4' read:a:1 read:b:1 write:a:2 write:b:2
}

@test "a write may name the read that it rests on" {
    try 3 audit - --json <<'END'
{"type":"write","key":"k","agent":"a","id":1}
{"type":"read","key":"k","agent":"b","id":2}
{"type":"read","key":"k","agent":"c","id":3}
{"type":"write","key":"k","agent":"b","read":2}
{"type":"write","key":"k","agent":"c","read":3}
END
    json '[.data.findings[].records[].line] == [1, 4, 5]'
}

@test "holders, without tokens" {
    finds 'two_holders 1 2' acquire:a acquire:b
    finds 'stale_decision 1 3 4' acquire:a expire acquire:b finish:a
    finds 'stale_decision 2 3' acquire:a finish:a acquire:b
    finds '' acquire:a acquire:a release:boss acquire:b expire:a acquire:a finish:boss reopen acquire:b
}

@test "holders, with tokens" {
    finds 'two_holders 1 2' acquire:a:1 acquire:a:2
    finds 'two_holders 1 2' acquire:a:1 acquire:b:1
    finds 'two_holders 1 4' acquire:a:1 expire::1 renew:a:1 acquire:b:2
    finds 'stale_decision 1 2 3' acquire:a:1 release:a:1 use:a:1
    finds 'stale_decision 1 2 3' acquire:a:1 finish:a:1 use:a:1
    finds 'stale_decision 1 2 4' acquire:a:1 finish:a:1 reopen finish:a:1
    finds '' acquire:a:1 expire::1 finish:a:1 release:a:1
}

@test "effects" {
    finds 'repeated_effect 1 2' effect:a effect:b
    finds 'repeated_effect 2 3' acquire:a:1 finish:a:1 finish:a:1
    finds '' effect:a finish:a reopen effect:a finish:a
}

@test "no finding spans a gap, and a missing cause is none" {
    finds '' acquire:a effect:a read:a:1 write:b:2 gap acquire:b effect:b write:a:3
    try 0 audit - <<<'{"type":"other","after":7}'
    has "$output" 'a cause that is not in the history'
    hasnt "$output" kept
}

@test "the text has the records of each finding" {
    try 3 audit "$SAMPLE"
    has "$output" $'  line 4  acquire by ann, token 1\n  line 5  acquire by bob, token 2\n\n'
    try 3 audit "$SAMPLE" --limit 1
    hasnt "$output" 'Two holders'
    has "$output" '5 findings (only the last'
    try 3 audit - <<<$'{"type":"effect","key":"ship","after":1}\n{"type":"effect","key":"pay","id":1}\n{"type":"gap","value":""}'
    has "$output" 'line 2  effect pay'
    has "$output" 'has a gap'
}

@test "files as people save them give the same findings" {
    findings() { strata audit - --json | jq -ce '.data.findings | del(.[].records[].line)'; }
    expected=$(findings <"$SAMPLE")
    same "$(sed $'s/$/\r/' "$SAMPLE" | iconv -f UTF-8 -t UTF-16 | findings)" "$expected"
    same "$(jq -s . "$SAMPLE" | findings)" "$expected"
    same "$(sed '2p; 4s/:1/:1.0/; 5s/"type":"acquire"/"Type":" Acquire"/; 6s/:1/:"1",/' "$SAMPLE" | findings)" "$expected"
}

@test "a file in a code page is refused" {
    iconv -f UTF-8 -t WINDOWS-1252 "$SAMPLE" >events.jsonl
    try 2 audit events.jsonl
    has "$stderr" "events.jsonl, line "
    has "$stderr" "save the file as UTF-8"
}

@test "it warns of keys that differ only in their spelling" {
    try 3 audit - <<<"$(sed '2s/café/CAFÉ/' "$SAMPLE")"
    has "$output" 'The key in line 2 differs only slightly from'
}

@test "a file that cannot be judged is refused, with the reason" {
    refused() { try 2 audit - && has "$stderr" "$1"; }
    refused 'no events' </dev/null
    refused 'line 2: no event has the type "claim"' <<<$'\n{"type":"claim"}'
    refused 'needs a "key"' <<<'{"type":"effect"}'
    refused 'needs an "agent"' <<<'{"type":"acquire","key":"k","actor":"ann"}'
    refused beads-events.jq <<<'{"event_type":"closed","issue_id":"x"}'
    head -c 100 "$SAMPLE" | refused 'line 2: not JSON'
    gzip <"$SAMPLE" | refused compressed
    jq -s reverse "$SAMPLE" | refused 'the newest event'
}

@test "the converter for beads shows a task that came back" {
    jq -nc '{status: "open"} as $open | {status: "hooked", assignee: "ann"} as $hooked
        | ["status_changed", $open, $hooked], ["closed", "", "Done"], ["status_changed", $open, $hooked]
        | {issue_id: "t", actor: "ann", event_type: .[0], old_value: (.[1] | tostring), new_value: (.[2] | tostring)}' |
        jq -c -f "$BATS_TEST_DIRNAME/../../../examples/beads-events.jq" >events
    try 3 audit events --json
    json '[.data.findings[] | .kind, .key] == ["lost_update", "t status", "lost_update", "t assignee", "stale_decision", "t"]'
}
