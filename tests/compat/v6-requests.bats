#!/usr/bin/env bats
# v6-requests.bats - what 0.5.0 does under rules about pull requests, which it does not know.

load ../support/helpers
load ../support/run

setup() {
    in_landing_repository
    git init -q --bare "$TOP/origin.git"
    git remote add origin "$TOP/origin.git"
    git push -q origin main
}

@test "under --via, the target's file has a name that 0.5.0 does not read" {
    person 0 rules --land origin/main
    person 0 rules --channel docs --via github
    same "$(cd "$HOME"/.local/state/strata/landing/* && echo ./*.target*)" ./2d06800538d394c2.target_via

    person 0 rules --channel docs --via 0
    same "$(cd "$HOME"/.local/state/strata/landing/* && echo ./*.target*)" ./2d06800538d394c2.target
}

@test "0.5.0 pushes nothing to the target under --via" {
    find_old 0.5.0
    person 0 rules --land origin/main --via false
    add_tasks 1
    git switch -qc work
    git commit -q --allow-empty -m start
    echo work >file
    git commit -qam work
    STRATA_AGENT=ann strata next
    STRATA_AGENT=ann strata "done" 1

    run "$old" land
    same "$(git -C "$TOP/origin.git" rev-parse main)" "$(git rev-parse main)"
    states_are landing

    person 0 rules --via 0
    "$old" land
    states_are "done"
}
