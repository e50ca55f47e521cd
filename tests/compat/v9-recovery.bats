#!/usr/bin/env bats
# v9-recovery.bats - the keys that a recovery has kept, beside the real 0.8.0.
# shellcheck disable=SC2154

load ../support/helpers
load ../support/remote_ledger

setup_file() {
    make_hub
}

teardown() {
    end_clones
}

@test "0.8.0 replays a key that a recovery has taken from the remote" {
    find_old 0.8.0
    begin_clones
    move_ledger 0
    local backup
    backup=$(tip)
    effect 0 monday
    git -C "$TOP/hub" update-ref "$LEDGER_REF" "$backup"
    STRATA=$old job tuesday --ephemeral
    STRATA=$old effect 0 tuesday
    on a
    move_ledger 0 --force --reason restored
    STRATA=$old job wednesday --ephemeral
    STRATA=$old effect 0 tuesday
    ran 2
}
