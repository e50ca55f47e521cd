#!/usr/bin/env bats
# fresh_verdict.bats - the ways back from a failed fresh check. sim/night/fresh.c plays their combinations.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/run
load ../../support/stale_build

setup() {
    in_stale_project
}

teardown() {
    end_night
}

@test "after a yes, the fix lands, and no worktree is reused until the pass" {
    break_main
    same "$(find ~/.local/state/strata/trees -name cache -o -name built)" ""
    strata add -q Note
    night 1
    strata reply 2 yes
    night 0
    states_are done,done,done
    has_run 3
    same "$(head -n 6 "$TOP/checks" | sort -u)" cold
    [ ! -e "$TOP/reused" ]

    strata add -q Note
    night 0
    strata add -q Note
    next_run_succeeds
    grep -x warm "$TOP/checks"
    grep -x 5 "$TOP/reused"
}

@test "a fix by hand closes the question, and the work that has waited lands" {
    break_main
    strata add -q Note
    night 1
    fix_by_hand
    next_run_succeeds
    states_are done,cancelled,done
    has_run 2
}

@test "no agent starts for what an operator has fixed after a yes" {
    break_main
    strata reply 2 yes
    git reset -q --hard HEAD~
    next_run_succeeds
    has_run 1
}

@test "a fix by another task closes the question, and the rest of the run is warm" {
    break_main
    strata add -q Fix
    strata add -q Note --after 3
    strata add -q Note --after 4
    strata add -q Note --after 5
    next_run_succeeds
    states_are done,cancelled,done,done,done,done
    grep -x warm "$TOP/checks"
}

@test "an undo lands with strata land, although the broken commit was built since" {
    break_main
    strata add -q Note
    night 1
    night 1 --try
    person 0 undo 1 --drop --json
    try 0 land
    same "$(git show main:source)" good
    same "$(sort -u "$TOP/checks")" cold
    next_run_succeeds
}

@test "a fix of the rules closes the question of the same commit, also after its agent has failed" {
    break_main
    agent 'exit 1'
    strata reply 2 yes
    night 1 --attempts 1
    states_are done,failed
    person 0 rules --check true
    next_run_succeeds
}

@test "no starts nothing, and the question is not an agent's" {
    break_main
    local answer
    for answer in no No. n "not yet" "don't" "yesterday I fixed it"; do
        try 2 reply 2 "$answer"
        has "$stderr" "strata cancel 2"
    done
    night 1
    states_are done,asking
    has_run 1

    hasnt "$(strata report)" "an agent asks"
    try 0 pending --json
    json '.data.cases[0] | (.title | startswith("Strata asks")) and (.answers | map(.name)) == ["answer", "cancel"]'
}

@test "after a cancel, only another commit that fails asks again" {
    break_main
    strata cancel 2
    night 0
    git commit -q --allow-empty -m "no fix"
    night 1
    states_are done,cancelled,asking
    has "$(strata pending)" "main ($(git rev-parse --short=7 main)) fails"

    strata cancel 3
    night 0
    fix_by_hand
    next_run_succeeds
}

@test "a failed setup is no verdict, and the next run checks again" {
    strata add -q Note
    agent 'touch note "$TOP/down"'
    night 1
    states_are "done"
    try 0 report
    has "$output" "could not be checked in a fresh worktree (the setup failed)"
    hasnt "$output" "at fault"
    hasnt "$output" "strata undo N"
    rm "$TOP/down"
    next_run_succeeds
}

@test "neither an outage nor an interrupted check closes a failure" {
    break_main
    fix_by_hand
    touch "$TOP/down"
    night 1
    start_night --setup 'touch "$TOP/began"; sleep 600'
    eventually test -e "$TOP/began"
    kill "$NIGHT"
    night_ends_with 130
    states_are done,asking
    rm "$TOP/down"
    next_run_succeeds
}

@test "a run in a moved folder, which lacks the rule, closes nothing" {
    break_main
    mv ../work ../moved
    cd "$TOP/moved"
    night 1
    states_are done,asking
    stale_build_rule --land main
    fix_by_hand
    next_run_succeeds
}

@test "a removed branch, another target and a removed check are no pass, and no dead end" {
    break_main
    git branch -m trunk
    fix_by_hand
    night 2
    person 0 rules --land trunk
    night 1
    git branch -m main
    person 0 rules --land main --check 0
    night 1
    states_are done,asking

    strata cancel 2
    strata add -q Note
    night 0
    strata add -q Note
    night 0
    grep -x 4 "$TOP/reused"
}

@test "a run that follows closes the question after a fix by hand" {
    break_main
    start_night --follow
    until grep -q "checking main" "$TOP/log"; do kill -0 "$NIGHT"; sleep 0.05; done
    fix_by_hand
    eventually states_are done,cancelled
}

@test "a fix by hand during a run starts no agent" {
    break_main
    strata add -q Wait
    agent 'until [ -e "$TOP/go" ]; do sleep 0.05; done; "$S" done "$T" --no-code >&2'
    start_night --jobs 1
    eventually has_run 2
    fix_by_hand
    strata reply 2 yes
    touch "$TOP/go"
    night_ends_with 0
    states_are done,cancelled,done
    has_run 2
}

@test "a yes still counts after a commit that is no fix" {
    break_main
    git commit -q --allow-empty -m "no fix"
    strata reply 2 yes
    strata work --trees --wait 0 -- "$TOP/agent"
    has_run 2
}

@test "no agent starts for the fix while a new commit cannot be checked" {
    break_main
    fix_by_hand
    person 0 rules --check 'exit 75'
    strata reply 2 yes
    night 1 --attempts 1
    has_run 1
    stale_build_rule
    next_run_succeeds
}

# The clones `work` and `other` land on origin/main, which also has the ledger.
with_other_clone() {
    git clone -q --bare . ../hub
    git remote add origin ../hub
    git fetch -q
    strata sync origin --yes
    person 0 coordinator move --to-remote origin --yes
    stale_build_rule --land origin/main
    strata sync
    git clone -q ../hub ../other
    cd ../other || return
    strata init --name other
    strata sync origin --yes
    stale_build_rule --land origin/main
    strata sync
    cd ../work || return
}

@test "another clone lands the fix, and the first one keeps no build of the broken commit" {
    with_other_clone
    break_main
    person 0 rules --setup 0 --setup-when 0 --no-reuse-trees
    strata add -q Note
    night 1
    run "$STRATA" land
    grep -rx bad --include built ~/.local/state/strata/trees
    strata cancel 3

    strata sync
    cd ../other
    strata sync
    night 1
    same "$(strata pending --json | jq '[.data.cases[] | select(.kind == "question")] | length')" 1
    strata reply 2 yes
    next_run_succeeds

    cd ../work
    strata add -q Note
    next_run_succeeds
    has_run 4
}

# The clone `other` has its own main, and gets records only by `sync`.
with_loose_clone() {
    git clone -q --bare . ../hub
    git remote add origin ../hub
    strata sync origin --yes
    git clone -q ../hub ../other
    (cd ../other && strata init --name other && strata sync origin --yes && stale_build_rule --land main)
}

@test "a clone that lacks the failed commit closes nothing" {
    with_loose_clone
    break_main
    strata sync
    cd ../other
    strata sync
    run "$STRATA" run -- "$TOP/agent"
    states_are done,asking
}

@test "verdicts that two clones write concurrently leave nothing pending after the fix" {
    with_loose_clone
    break_main
    strata sync
    cd ../other
    strata sync
    git pull -q ../work main
    git commit -q --allow-empty -m "no fix"
    run "$STRATA" run -- "$TOP/agent"
    has "$output" "main ($(git rev-parse --short=7 main)) fails"

    cd ../work
    git pull -q ../other main
    fix_by_hand
    night 0
    (cd ../other && strata sync)
    strata sync
    next_run_succeeds
}
