#!/usr/bin/env bats
# undo_lands.bats - `strata undo` lands its revert on request, without a second approval.

load ../../support/helpers
load ../../support/lander
load undo

setup() {
    in_repository
    land_on main --guard-existing one
    landed one
}

@test "a terminal offers to land the revert, which passes the guards" {
    run answering 'n\n' undo 1 --drop
    has "$output" "Check and land the revert now?"
    target_has file one
    person 0 undo 1 --no-land
    hasnt "$output" "now?"
    answering 'y\n' undo 1
    target_has file
    try 0 audit --landing
}

@test "--land fails if the revert fails the check, and an agent's revert meets the guards" {
    echo 'test -e one || exit 1' >"$TOP/before"
    person 3 undo 1 --drop --land
    has "$output" "has not landed"
    rm "$TOP/before"

    (cd "$TOP/one" && git rm -q one && git commit -qm other && strata claim 2 && strata 'done' 2)
    try 5 land
    target_has file one
}
