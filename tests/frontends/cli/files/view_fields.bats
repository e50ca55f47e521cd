#!/usr/bin/env bats
# view_fields.bats - the fields and stored forms of views, and of adopted queues and heartbeat files.

load ../../../support/helpers

setup() {
    program_alone
    in_workspace
}

with_unknown_dependency() {
    echo '[seq:57] [depends:56] deploy' >QUEUE.md
    strata view add queue --adopt
}

@test "missing lines are a conflict: 1 removes them, 2 keeps them" {
    for i in 1 2 3 4; do strata fact set api "a$i" "$i"; done
    strata view add facts
    sed -i '/^| api/d' FACTS.md
    try 0 pending --json
    json '.data.pending[0] | .kind == "conflict" and .entity == "file:FACTS.md"'
    json '.data.pending[0].attribute | test("^4 facts, [0-9a-f]{16} [(]missing[)]$")'
    json '.data.pending[0].items | (.[0].value | startswith("remove them")) and .[1].value == "keep them"'
    try 0 resolve "$(jq -r '.data.pending[0].id' <<<"$output")" --take 1
    try 1 fact get api a1
}

@test "the options and fields of an adoption, and its stored forms" {
    echo '[seq:57] pack' >QUEUE.md
    try 0 init --json
    json '.data.found[0] | .path == "QUEUE.md" and .what and .command'
    try 0 view add queue --adopt --json
    json '.data | .name == "queue" and .adopted and .added == 1 and .known == 0 and .earlier_text'
    grep -Eq '^<!-- strata:queue [0-9a-f]{16} v1 ' QUEUE.md
    grep -q $'^view\tadopted-queue\t' .strata/views/files
    try 0 show key:57 --json
    json '.data.seq == 57'
    try 0 view remove queue --restore --json
    json '.data.removed'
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

@test "the fields of an adopted heartbeat file" {
    echo '- bob: idle' >HEARTBEAT.md
    try 0 view add heartbeat --adopt --json
    json '.data | .name == "heartbeat" and .adopted and .added == 1 and .known == 0'
    grep -q $'^view\tadopted-heartbeat\t' .strata/views/files
    same "$(cat "$(jq -r .data.earlier_text <<<"$output")")" '- bob: idle'
}
