#!/usr/bin/env bats
# v7-queue.bats - what 0.7.0 adds for the order of a queue, and for heartbeat files.

load ../support/helpers

setup() {
    program_alone
    in_workspace
}

with_unknown_dependency() {
    echo '[seq:57] [depends:56] deploy' >QUEUE.md
    strata view add queue --adopt
}

@test "the fields and stored forms of an unknown dependency" {
    try 0 pending --json
    json '.data.counts | has("dependency") | not'
    with_unknown_dependency
    try 0 blocked --json
    json '.data[0] | .depends == ["missing:56"] and .waits_for[0].state == "unknown"'
    try 0 pending --json
    json '.data.counts.dependency == 1'
    json '.data.cases[0] | .kind == "dependency" and .subject == "57" and .evidence.name == "56" and .evidence.fits == []'
    same "$(strata fact get strata:lines unclear)" "57  56"

    echo '[seq:56] build' >>QUEUE.md
    same "$(strata fact get strata:lines unclear)" "57 58 56"
    has "$(strata fact get strata:lines 56)" "#58"
}

@test "an older replica waits for an unknown dependency too" {
    old=$("$BATS_TEST_DIRNAME/build-old.sh" "$STRATA_OLD_DIR" 0.6.0) || { [ $? -eq 77 ] && skip "it is not in this history"; }
    ready_there() {
        "$old" -C ../old merge-state "$PWD" >/dev/null
        "$old" -C ../old ready --json | jq -c '[.data[].title]'
    }
    with_unknown_dependency
    mkdir ../old
    "$old" init --new ../old
    same "$(ready_there)" '[]'

    echo '[seq:56] build' >>QUEUE.md
    strata list
    same "$(ready_there)" '["build"]'
    strata done key:56
    same "$(ready_there)" '["deploy"]'
}

@test "the fields of an adopted heartbeat file" {
    echo '- bob: idle' >HEARTBEAT.md
    try 0 view add heartbeat --adopt --json
    json '.data | .name == "heartbeat" and .adopted and .added == 1 and .known == 0'
    grep -q $'^view\tadopted-heartbeat\t' .strata/views/files
    same "$(cat "$(jq -r .data.earlier_text <<<"$output")")" '- bob: idle'
}
