#!/usr/bin/env bats
# v7-change.bats - the stored form of a task's change, and the reference that keeps its commits.

load ../support/helpers
load ../support/lander

@test "the attributes of a change, and its reference" {
    in_repository
    land_on main
    hand_in one 'seq 2 >one'
    try 0 land

    base=$(git rev-parse main~) result=$(git rev-parse main)
    same "$(strata fact get '#1' work_bases)" "$base"
    same "$(strata fact get '#1' land_step)" "$base $result $result"
    same "$(strata fact get '#1' change)" "$base $result 1 2 0"
    same "$(git rev-parse "refs/strata-changes/$result")" "$result"
}
