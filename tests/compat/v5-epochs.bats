#!/usr/bin/env bats
# v5-epochs.bats - a workspace of 0.4.0 that has used all epochs of that release.

load ../support/helpers

# make-epochs-v4.sh says what is in it. Unpacked, the state is a copy, and so needs one more epoch.
setup() {
    program_alone
    export STRATA_AGENT=ann
    mkdir "$BATS_TEST_TMPDIR/full"
    cd "$BATS_TEST_TMPDIR/full" || return
    tar xzf "$BATS_TEST_DIRNAME/epochs-v4.tar.gz"
}

@test "a workspace of 0.4.0 at the limit takes writes, and refuses its old keys" {
    try 0 fact set api port 3
    try 0 doctor --fold-epochs --json
    json '.data.folded == true'
    try 0 fact get api port --json
    json '.data.value == "3" and (.data.pending | not)'
    try 0 history api port --json
    json '[.. | .value? // empty] | unique == ["1", "2", "3"]'
    same "$(strata count jobs) $(strata fact get file:notes.md text)" "4095 first"
    try 0 show 1 --json
    json '.data.title == "a task"'

    # No unpacked state decides before a person says so.
    person 0 coordinator move --force --reason "unpacked for a test"
    try 113 once --key deploy -- touch ran
    has "$stderr" committed
    [ ! -e ran ]
}
