#!/usr/bin/env bats
# land_fields.bats - the options, fields and exit codes of `strata land`, and what it leaves in Git.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/lander

@test "the summary and its events" {
    in_repository
    land_on main
    hand_in one 'echo task >>file'
    echo mine >file
    try 5 land --json --wait 0s
    json '.data | .done == 0 and .returned == 0 and .left == 1 and .events[-1].reason == "edits"'

    git checkout -q file
    try 0 land --json
    json '.data.events[-1] | .event == "landed" and .task == "1" and .target == "main" and has("commit") and has("text")'
    try 0 help land
    has "$output" --follow
}

@test "a result on a remote names the commit that it was made from" {
    in_repository
    with_hub
    land_on origin/main --method squash
    hand_in one 'touch one'
    try 0 land
    has "$(git log -1 --format=%b origin/main)" "Landed-from: $(git rev-parse one)"
}

@test "the fields of a night in the report, and its references" {
    in_repository
    with_hub
    land_on origin/night --from origin/main
    hand_in one 'touch one'
    try 0 land
    same "$(git -C "$TOP/hub" rev-parse refs/strata-nights/night/tip-1)" "$(git rev-parse origin/night)"
    same "$(git -C "$TOP/hub" rev-parse refs/strata-nights/night/source-1)" "$(git rev-parse origin/main)"

    try 0 report --json
    json '.data.nights[0] | .target == "origin/night" and .from == "origin/main" and .partly_merged == false'
    json '.data.nights[0].command | startswith("git request-pull ")'

    git remote set-url origin https://git.example/us/it.git
    try 0 report --json
    json '.data.nights[0].address == "https://git.example/us/it/compare/main...night"'
}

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
