#!/usr/bin/env bats
# v4-redact.bats - what version 0.4.0 adds with `strata redact` and a ledger that shrinks.

load ../support/helpers

setup() {
    program_alone
    in_workspace
}

@test "the options and fields of redact" {
    strata fact set db password hunter2-hunter2
    strata once -k hunter2-hunter2 -- true
    try 0 redact --fact db password --dry-run --json
    json '.data | .dry_run and .records == 1 and .ledger == 0 and .files == 0 and (.order | length) == 8'
    try 4 redact hunter2-hunter2
    try 0 redact - --yes --json <<<hunter2-hunter2
    json '.data.leftovers[0] | .kind == "state" and .name != "" and .advice != ""'
    try 0 redact --json
    json '.data.order == null'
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

@test "version 0.1.0 asks for an update, and runs no key again" {
    old=$("$BATS_TEST_DIRNAME/build-old.sh" "$STRATA_OLD_DIR") || { [ $? -eq 77 ] && skip "it is not in this history"; }
    call=(once -k k -- sh -c 'echo hunter2 >>effects')
    "$old" "${call[@]}"
    "$old" fact set db password hunter2
    strata redact hunter2 --yes
    "$BATS_TEST_DIRNAME/../support/find_secret.py" hunter2 .strata
    run ! "$old" "${call[@]}"
    [[ $output =~ newer|later|update ]]
    EFFECTS=effects ran 1
}

@test "a file that version 0.1.0 tracked keeps its lines, and redact says what stays" {
    old=$("$BATS_TEST_DIRNAME/build-old.sh" "$STRATA_OLD_DIR") || { [ $? -eq 77 ] && skip "it is not in this history"; }
    printf 'one\nhunter2\n' >NOTES.md
    "$old" track NOTES.md
    strata append NOTES.md three
    try 0 redact hunter2 --yes
    has "$output" "under version 0.1.0"
    same "$(strata fact get file:NOTES.md text)" $'one\nhunter2\nthree'
}
