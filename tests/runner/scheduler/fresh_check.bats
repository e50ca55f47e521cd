#!/usr/bin/env bats
# fresh_check.bats - a passed check means that the commit works: the build, --setup-when, and the last check of a run.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/run
load run_terminal

setup() {
    in_landing_repository
    echo built >.gitignore
    echo good >source
    git add -A && git commit -qm source
}

stale_rule() {
    person 0 rules --setup 'cp source built' --setup-when file --check 'grep good built || { echo BAD BUILD; exit 1; }' \
        --reuse-trees --attempts 1
}

@test "a commit that passes only on an old build heads the report, and no later task is blamed for it" {
    stale_rule
    add_tasks 2
    agent 'touch "task-$T"; [ "$T" != 1 ] || echo bad >source'
    night 1
    states_are done,done,asking

    local verdict
    verdict="main ($(git rev-parse --short=7 main)) fails its check in a fresh worktree; tasks 1-2 may be at fault."
    same "$(strata report | head -n 1)" "$verdict"
    has "$(strata report --markdown | head -n 1)" "$verdict"
    has "$(strata output 2)" "BAD BUILD"
    try 0 report --json
    json '.data | .fresh_checks == [{failed: true, text: .fresh_checks[0].text, tasks: [1, 2]}] and (has("remarks") | not)'

    add_tasks 1
    run "$STRATA" run -- "$TOP/agent"
    [ "$status" -ne 0 ]
    git cat-file -e main:task-4 && false
    [[ $(fields state) != *failed ]]
}

# Without --reuse-trees, only the worktree of the check is warm.
land_on_old_build() {
    person 0 rules --check 'test -e built || cp source built; grep good built' --guard source
    add_tasks 2
    agent 'touch "task-$T"; [ "$T" != 2 ] || echo bad >source'
    night 1
    person 0 accept 2 --guarded
    try 0 land
}

@test "the next run checks what has landed without one, once" {
    land_on_old_build
    night 1
    has "$(strata report | head -n 1)" "fails its check in a fresh worktree; task 2 may be at fault"
    has "$(strata report --markdown | head -n 1)" "fails its check in a fresh worktree"
    strata cancel 3
    night 0
    hasnt "$output" "fresh worktree"
}

@test "a failure stays pending after later runs, and a yes has an agent fix it" {
    land_on_old_build
    night 1
    night 1
    has "$(strata pending)" "fails its check in a fresh worktree"
    has "$(strata status)" "fails its check in a fresh worktree"

    person 0 rules --guard 0 --check 'cp source built; grep good built'
    agent 'echo good >source'
    strata reply 3 yes
    night 0
    same "$(git show main:source)" good
}

@test "a run that follows checks when it is idle" {
    land_on_old_build
    "$STRATA" run --follow -- "$TOP/agent" >"$TOP/out" 2>&1 3>&- &
    local run=$! status=0
    eventually grep -q "fails its check in a fresh worktree" "$TOP/out" || status=1
    kill "$run"
    wait "$run" || true
    [ "$status" -eq 0 ]
}

@test "a commit that an operator has fixed since is not reported" {
    land_on_old_build
    echo good >source
    git commit -qam fix
    night 0
    has "$output" "passes in a fresh worktree"
}

@test "a sound commit is checked once more, and a check that cannot run is no pass" {
    stale_rule
    add_tasks 1
    agent 'touch "task-$T"'
    night 0
    has "$output" "passes in a fresh worktree"
    try 0 report --json
    json '.data | has("fresh_checks") | not'

    person 0 rules --check 'case $PWD in */target-*) exit 75 ;; esac'
    add_tasks 1
    night 1
    has "$(strata report | head -n 1)" "could not be checked in a fresh worktree; task 2 passed only in a reused one"
}

@test "a new setup names the --setup-when that it keeps" {
    local warning="--setup-when still applies"
    stale_rule
    person 0 rules --setup 'cp source built'
    [[ $output != *"$warning"* ]]
    person 0 rules --setup make
    has "$output" "$warning"
    person 0 rules --channel web --setup 'make web'
    has "$output" "--setup-when none"
    agent :
    run "$STRATA" run --setup true -- "$TOP/agent"
    has "$output" "$warning"

    person 0 rules --save
    sed -i 's/^setup: .*/setup: make all/' .strata.yaml
    answering y 0 rules --approve
    has "$output" "$warning"
    person 0 rules --setup make --setup-when 0
    [[ $output != *"$warning"* ]]
}

@test "a fix by hand names its commits, and asks about several" {
    add_tasks 1
    agent 'touch broken'
    night 1 --attempts 1
    git switch -qc mine
    touch experiment && git add -A && git commit -qm "WIP do not push"
    touch fix && git add -A && git commit -qm "The fix"

    answering n 4 done 1 --reopen
    has "$output" "2 commits on main"
    has "$output" "WIP do not push"
    states_are failed

    git rebase -q --onto main HEAD~
    person 0 done 1 --reopen
    has "$output" "submitted 1 commit for main"
    has "$output" "The fix"
    states_are landing
}

@test "so does one of a task that has not failed, also a second time, but not work on a claimed task" {
    add_tasks 1
    git switch -qc mine
    touch experiment && git add -A && git commit -qm "WIP do not push"
    touch fix && git add -A && git commit -qm "The fix"
    answering y 0 done 1
    has "$output" "This would land 2 commits"

    person 0 reopen 1
    git commit -q --amend -m "A better fix"
    answering n 4 done 1
    has "$output" "WIP do not push"

    person 0 claim 1
    person 0 done 1
    has "$output" "submitted 2 commits"
}
