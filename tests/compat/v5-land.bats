#!/usr/bin/env bats
# v5-land.bats - the options, fields and exit statuses of `strata land`, and what it leaves in Git.

load ../support/helpers
load ../support/lander

setup() {
    in_repository
}

@test "the summary and its events" {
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
    with_hub
    land_on origin/main --method squash
    hand_in one 'touch one'
    try 0 land
    has "$(git log -1 --format=%b origin/main)" "Landed-from: $(git rev-parse one)"
}
