#!/usr/bin/env bats
# v3-markdown.bats - what version 0.3.0 promises about views.

load ../support/helpers

setup() {
    program_alone
    in_workspace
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

@test "views of version 0.1.0 are read, and it reads ours" {
    old=$("$BATS_TEST_DIRNAME/build-old.sh" "${STRATA_OLD_DIR:-$BATS_FILE_TMPDIR}") || skip "no version 0.1.0"
    mkdir ../old && cd ../old && "$old" init --new
    "$old" fact set api path 'C:\a|b __one__ first'
    "$old" add '[agent:x] *one* first'
    "$old" view add facts && "$old" view add queue
    sed -i 's/first/second/; s/^- /* /; s/__/**/g' FACTS.md QUEUE.md
    same "$(strata fact get api path)" 'C:\a|b __one__ second'
    sed -i 's/second/third/' FACTS.md QUEUE.md
    same "$("$old" fact get api path)" 'C:\a|b __one__ third'
    has "$("$old" show 1)" '[agent:x] *one* third'
}

@test "a wrapped title has the key that earlier versions gave it" {
    printf -- '- [ ] write the\n  report\n' >plan.md
    try 0 import plan.md
    try 0 show 1 --json
    json '.data | .key == "write the" and .title == "write the report"'
}
