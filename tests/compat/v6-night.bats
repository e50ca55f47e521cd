#!/usr/bin/env bats
# v6-night.bats - a night's branch: the report's fields, and the references that later versions must read.
# shellcheck disable=SC2016,SC2154

load ../support/helpers
load ../support/lander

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
