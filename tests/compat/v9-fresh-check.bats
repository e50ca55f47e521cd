#!/usr/bin/env bats
# v9-fresh-check.bats - a failed fresh check that the real 0.8.0 has stored.

load ../support/helpers
load ../support/run
load ../support/stale_build

setup() {
    OLD=$("$BATS_TEST_DIRNAME/build-old.sh" "${STRATA_OLD_DIR:-${STRATA%/*}/old}" 0.8.0) || [ $? = 77 ]
    [ -n "$OLD" ] || skip "version 0.8.0 is not in this history"
    local new=$STRATA
    STRATA=$OLD
    in_stale_project
    break_main
    STRATA=$new
}

@test "its question takes no refusal for a yes, and a later pass closes it" {
    try 2 reply 2 no
    fix_by_hand
    next_run_succeeds
    states_are done,cancelled
}

@test "its pending item has the answers that 0.8.0 offers" {
    local answers='.data.cases[0].answers | map({name, input})'
    same "$(strata pending --json | jq -c "$answers")" "$("$OLD" pending --json | jq -c "$answers")"
}

@test "after a yes, the fix is not checked on the build that 0.8.0 has left" {
    STRATA=$OLD night 1 --try
    try 0 reply 2 yes
    next_run_succeeds
    states_are done,done
}
