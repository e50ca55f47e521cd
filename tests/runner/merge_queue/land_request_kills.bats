#!/usr/bin/env bats
# Under `rules --via`, `strata land` is killed at each of its steps, and two landers go on.

load ../../support/helpers
load ../../support/lander
load ../../support/requests

setup() {
    with_forge --method squash
}

two_landers() {
    "$STRATA" land >/dev/null 2>&1 3>&- &
    "$STRATA" land >/dev/null 2>&1 || true
    wait $! || true
}

# open_and_merge TASK POINT POINT: the kills come before and after the forge's merge
open_and_merge() {
    hand_in "t$1" "touch t$1"
    killed_at "land:$2"
    two_landers
    state_is "$1" landing
    requests_are "$1"

    forge_merges "$1"
    killed_at "land:$3"
    two_landers
    state_is "$1" "done"
    requests_are "$1"
    git -C "$TOP/hub" cat-file -e "main:t$1"
}

@test "killed at each step, a task has one pull request, and is done after its merge" {
    open_and_merge 1 merged asked
    open_and_merge 2 checked confirmed
    open_and_merge 3 pushed retired
    open_and_merge 4 noted unpinned
    open_and_merge 5 asked ended
}

@test "killed at each step of an update, the pull request gets it" {
    hand_in one 'touch one'
    try 5 land
    for point in asked merged checked pushed noted; do
        team_commits main "touch $point"
        killed_at "land:$point"
        two_landers
        git -C "$TOP/hub" merge-base --is-ancestor main "$(branch_of 1)"
    done
    requests_are 1
    state_is 1 landing
}

@test "a pull request that is merged before its address is noted is not opened again" {
    hand_in one 'touch one'
    killed_at land:asked
    forge_merges 1
    git -C "$TOP/hub" branch -qD "$(branch_of 1)"
    two_landers
    state_is 1 "done"
    requests_are 1
}

@test "a merge during the check of new work does not make that work done" {
    hand_in one 'touch one'
    try 5 land
    strata reopen 1
    hand_in_again 1 one 'touch more'
    { declare -f forge_merges forge_says as_team branch_of && echo 'forge_merges 1'; } >"$TOP/merge"
    at land:checked "bash '$TOP/merge'" 5
    state_is 1 landing
    same "$(files_of main), $(files_of "$(branch_of 2)")" "one, more one"
}
