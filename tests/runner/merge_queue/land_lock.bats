#!/usr/bin/env bats
# land_lock.bats - an agent that is no lander holds the lock of a target.

load ../../support/helpers
load ../../support/lander

setup() {
    in_repository
    land_on main
    hand_in one 'echo 1 >one'
}

@test "a lander that is kept off for minutes tells a person who holds its lock" {
    strata lock acquire land:main --agent bob >/dev/null
    echo 600 >"$TOP/passed"

    run env STRATA_PASSED="$TOP/passed" "$STRATA_MORTAL" land
    has "$output" "bob holds the lock land:main"
    cases_are 1
    has "$(strata pending)" "nothing can land on main: bob holds the lock land:main"
    state_is 1 landing

    try 0 unlock land:main --force
    try 0 land
    state_is 1 "done"
    cases_are 0
}

@test "a lander waits for a short hold, and opens no case" {
    strata lock acquire land:main --agent bob >/dev/null
    strata land >"$TOP/said" 2>&1 3>&- &
    local lander=$!

    eventually grep -q "waits for another \`strata land\`" "$TOP/said"
    try 0 unlock land:main --force
    wait "$lander"
    state_is 1 "done"
    hasnt "$(cat "$TOP/said")" "is not running the merge queue"
}
