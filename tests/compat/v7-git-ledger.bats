#!/usr/bin/env bats
# v7-git-ledger.bats - the ledger on a Git remote: what 0.7.0 pushed stays readable, and 0.6.0 keeps out.
# shellcheck disable=SC2154

load ../support/helpers
load ../support/remote_ledger

setup_file() {
    make_hub
}

teardown() {
    end_clones
}

@test "a remote that 0.7.0 wrote is joined and continued" {
    begin_clones
    git -C "$TOP/hub" fast-import --quiet <"$BATS_TEST_DIRNAME/v7-git-ledger.export"
    clone b
    try 0 coordinator show --json
    json '.data | .remote == "origin" and .here and .generation == 1'
    try 0 once --key mail -- echo sent
    has "$stderr" "not run again"
    same "$(strata fact get api port)" 8080
    effect 0 new
}

@test "0.6.0 refuses strong operations, in the same clone and in its own, and still has its facts and tasks" {
    local old
    old=$("$BATS_TEST_DIRNAME/build-old.sh" "${STRATA_OLD_DIR:-${STRATA%/*}/old}" 0.6.0) || [ $? = 77 ]
    [ -n "$old" ] || skip "version 0.6.0 is not in this history"
    two_clones
    strata add -q one
    strata sync
    git clone -q "$TOP/hub" "$TOP/c"
    (on c && "$old" init)
    for name in a c; do
        on $name
        STRATA=$old effect 116 mail
        STRATA=$old try 6 next
        STRATA=$old try 0 fact set api "$name" 1
        has "$("$old" list)" one
    done
    on a
    effect 0 mail
    ran 1
}
