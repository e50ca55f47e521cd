#!/usr/bin/env bats
# uninit.bats - `uninit` names what runs have left, and removes only what holds no work.
# shellcheck disable=SC2016

load ../../support/helpers
load ../../support/run

setup() {
    in_landing_repository
    OWN=$HOME/.local/state/strata
}

teardown() {
    end_night
}

state_of() { # state_of END_OF_NAME STATE
    json ".data.leftovers | map(select(.name | endswith(\"$1\")).state) == [\"$2\"]"
}

# Task 1 lands. Task 2 waits for an answer, so `run` keeps its tree, which has no changes.
leave_spare_things() {
    add_tasks 2
    agent '[ "$T" = 1 ] || { "$S" release 2 --ask why; exit; }; touch "$T"'
    night 1
}

nothing_is_left() {
    same "$(git worktree list | wc -l) $(git for-each-ref | wc -l)" "1 1"
    test ! -e .git/strata-landing
    test ! -e "$OWN"
}

@test "it only names things, also with --yes, until it gets --clean" {
    leave_spare_things
    git branch strata/left-1-abc
    git update-ref "refs/strata-landing/$(git rev-parse HEAD)" HEAD

    try 0 uninit --yes
    has "$output" "strata uninit --clean"
    has "$output" "refs/heads/strata/left-1-abc"
    has "$output" "refs/strata-landing/"
    has "$output" ".git/strata-landing"
    hasnt "$output" "nothing to undo"
    same "$(task_trees)" 2

    try 0 uninit --clean
    nothing_is_left
    has "$(strata show 2)" "task 2"
    try 0 uninit
    has "$output" "nothing to undo"
}

@test "a person at a terminal is asked" {
    leave_spare_things
    run script -qec "$STRATA uninit" /dev/null <<<n
    has "$output" "Remove what holds no work?"
    same "$(task_trees)" 2

    run script -qec "$STRATA uninit" /dev/null <<<y
    nothing_is_left
}

@test "it never removes work" {
    add_tasks 5
    agent 'case $T in
        1) touch new ;;
        2) touch new; git add new; git commit -qm new ;;
        3) git checkout -q --detach; touch new; git add new; git commit -qm new; git branch -f strata/task-3 main ;;
        4) git update-index --assume-unchanged file; echo edit >file ;;
        5) touch new ;;
        esac
        "$S" release "$T" --ask why'
    night 1
    rm "$OWN"/trees/*/5.worktree-state
    local commit
    commit=$(git commit-tree -m more -p HEAD 'HEAD^{tree}')
    git branch strata/left-9-abc "$commit"
    git update-ref "refs/strata-landing/$commit" "$commit"
    git branch strata/mine
    git worktree add -q -b strata/task-8 ../mine

    try 0 uninit --clean --json
    for name in /1 /2 /3 /4 /5 left-9-abc "$commit"; do
        state_of "$name" holds_work
    done
    state_of task-8 in_use
    test -e "$OWN"/trees/*/1/new
    test -e "$OWN"/trees/*/5/new
    same "$(cat "$OWN"/trees/*/4/file)" edit
    git rev-parse strata/task-2:new strata/left-9-abc "refs/strata-landing/$commit" strata/mine strata/task-8
    has "$(strata rules)" "check: test ! -e broken"
}

@test "a commit that only a tree's reflog has gets a branch" {
    add_tasks 1
    agent 'git checkout -q --detach; touch new; git add new; git commit -qm aside; git checkout -q strata/task-1
        "$S" release 1 --ask why'
    night 1
    git for-each-ref --format='delete %(refname)' 'refs/heads/strata/left-*' | git update-ref --stdin
    try 0 uninit --clean
    same "$(task_trees)" ""
    has "$(git log --branches --format=%s)" aside
}

@test "confined trees go too, unless they hold work" {
    bwrap --unshare-pid --ro-bind / / --dev /dev --proc /proc true || skip "bubblewrap cannot run here"
    person 0 rules --confine
    add_tasks 2
    try 1 run -- sh -c '[ "$STRATA_TASK" = 1 ] || touch new; "$STRATA" release "$STRATA_TASK" --ask why'

    try 0 uninit --clean --json
    state_of /1 removed
    state_of /2 holds_work

    rm "$OWN"/trees/*/2/new
    try 0 uninit --clean
    nothing_is_left
}

@test "a run that works or waits keeps everything" {
    add_tasks 1
    agent 'until [ -e "$TOP/go" ]; do sleep 0.05; done; touch "$T"'
    start_night --follow
    eventually has_run 1
    try 0 uninit --clean --json
    state_of /1 in_use

    touch "$TOP/go"
    eventually states_are 'done'
    try 0 uninit --clean --json
    json '.data.leftovers | all(.state == "in_use" or .state == "stays")'
    state_of .git/strata-landing in_use
}

@test "the files of other projects, and the references of sync, stay" {
    git update-ref refs/strata/abc HEAD
    git init -q -b main ../other
    (cd ../other && strata init --new && person 0 rules --land main --check 'make other')

    try 0 uninit --clean --json
    state_of refs/strata/ stays
    state_of state/strata stays
    git rev-parse refs/strata/abc
    has "$(cd ../other && strata rules)" "make other"
    same "$(find "$OWN/landing" -mindepth 1 -maxdepth 1 | wc -l)" 1
}

@test "a file that a person has saved beside the trees stays" {
    leave_spare_things
    local trees=("$OWN"/trees/*)
    echo work >"${trees[0]}/2.patch"

    try 0 uninit --clean --json
    state_of /2 removed
    state_of /2.patch holds_work

    rm "${trees[0]}/2.patch"
    try 0 uninit --clean
    nothing_is_left
}

@test "the tree that the caller is in stays" {
    leave_spare_things
    git branch strata/left-1-abc
    cd "$OWN"/trees/*/2

    try 0 uninit --clean --json
    state_of /2 in_use
    state_of left-1-abc removed
}
