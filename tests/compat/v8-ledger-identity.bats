#!/usr/bin/env bats
# v8-ledger-identity.bats - whose a lease is, beside the real 0.7.0 on one ledger and in one clone.
# shellcheck disable=SC2016,SC2154

load ../support/helpers
load ../support/remote_ledger

setup_file() {
    make_hub
    OLD=$("$BATS_TEST_DIRNAME/build-old.sh" "${STRATA_OLD_DIR:-${STRATA%/*}/old}" 0.7.0) || [ $? = 77 ]
    export OLD
}

setup() {
    [ -n "$OLD" ] || skip "version 0.7.0 is not in this history"
    local new=$STRATA
    STRATA=$OLD
    two_clones
    STRATA=$new
    "$OLD" add -q one
    "$OLD" add -q two
}

teardown() {
    [ -z "$OLD" ] || end_clones
}

@test "what 0.7.0 got before the upgrade stays its holder's, and nobody else's" {
    "$OLD" claim 1
    "$OLD" lock acquire db
    "$OLD" reserve file
    run "$OLD" once --key mail -- sh -c 'kill -9 $PPID'
    on b
    try 3 unlock db
    try 3 "done" 1
    on a
    try 0 reserve release file
    try 0 checkpoint 1 --data half
    try 0 unlock db
    try 0 "done" 1
    eventually person 0 op settle mail --outcome retry --evidence "no trace"
}

@test "both versions work in one clone, and a clone with 0.7.0 reaches the same verdicts" {
    strata claim 1
    "$OLD" claim 2
    strata lock acquire db
    on b
    STRATA=$OLD try 5 lock acquire db
    STRATA=$OLD try 3 "done" 1
    has "$stderr" "on another machine"
    on a
    STRATA=$OLD try 0 "done" 1
    try 0 "done" 2
    head=$(strata coordinator show --json | jq -r .data.head)
    on b
    "$OLD" sync
    same "$("$OLD" coordinator show --json | jq -r .data.head)" "$head"
}
