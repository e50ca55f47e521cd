#!/usr/bin/env bats
# v8-signal.bats - the real 0.7.0 on a remote where a machine has signalled that it keeps losing races.
# shellcheck disable=SC2154

load ../support/helpers
load ../support/remote_ledger

setup_file() {
    make_hub
}

teardown() {
    end_clones
}

@test "0.7.0 takes a signal neither for a replica nor for the ledger" {
    old=$("$BATS_TEST_DIRNAME/build-old.sh" "${STRATA_OLD_DIR:-${STRATA%/*}/old}" 0.7.0) || [ $? = 77 ]
    [ -n "$old" ] || skip "version 0.7.0 is not in this history"
    two_clones

    # `b` pushes first, and two such races take long enough for a signal.
    local rival="cd '$TOP/b'; PATH='$PATH' '$STRATA' lock acquire \"lock-\$\$\" --ttl 20s >/dev/null; sleep 1.5; cd '$PWD'; push"
    on_next_pushes "$rival" "$rival"
    effect 0 mail
    git -C "$TOP/hub" rev-parse --verify refs/strata/signal

    STRATA=$old clone c
    STRATA=$old effect 0 mail
    STRATA=$old effect 0 other
    STRATA=$old try 0 sync
    STRATA=$old try 0 doctor
    same "$(cat "$EFFECTS")" $'mail\nother'
}
