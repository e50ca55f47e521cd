#!/usr/bin/env bats
# run_left_work.bats - `run` names the places where an agent has left work that has not landed.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/run

setup() {
    in_landing_repository
    add_tasks 1
}

# `c NAME` commits a new file.
script() {
    agent 'c() { echo "$1" >"$1"; git add -A; git commit -qm "$1"; }; '"$1"
}

is_named() { # is_named TEXT [TASK]
    has "$stderr" "$1"
    same "$(strata show "${2:-1}" --json | jq -r ".data.comments[].text" | grep -cF "$1")" 1
}

@test "a stash of the tree is named, and the person's is not" {
    echo mine >>file && git stash -q
    script 'echo idea >>file; git stash -q; touch work'
    night 0
    is_named "git stash apply $(git rev-parse 'stash@{0}')"
    same "$(grep -c 'stash apply' <<<"$stderr")$(task_trees)" 1
}

@test "commits on another branch, or on none, are named" {
    script 'git switch -qc side; c one; c two; git switch -q --detach main; c three
        git switch -q strata/task-1; c four; git branch kept; git reset -q --hard main; touch work'
    night 0
    is_named "on the branch side"
    is_named "on the branch kept"
    is_named "on the branch strata/left-1-"
    same "$(git for-each-ref --format='%(subject)' 'refs/heads/strata/left-*')$(task_trees)" three
}

@test "a commit on another branch is named, also if a later one has its second and its subject" {
    script 'export GIT_AUTHOR_DATE=2026-01-01T00:00:00Z
        git switch -qc side; touch one; git add -A; git commit -qm work
        git switch -q strata/task-1; touch two; git add -A; git commit -qm work'
    night 0
    is_named "on the branch side"
}

@test "commits that were amended, rebased, picked, squashed or thrown away are not named" {
    export ROOT=$PWD
    script '[ "$N" = 1 ] || { git rm -q broken; exit; }
        c gone; git reset -q --hard main; c one; git branch before; touch more; git add -A; git commit -q --amend -m first
        git -C "$ROOT" commit -q --allow-empty -m mine; git rebase -q main
        git switch -qc side main; c picked; git switch -q -; git cherry-pick side; c broken; git branch backup'
    night 0
    same "$(grep -c 'has left' <<<"$stderr")$(task_trees)" 0
}

@test "the tree of an unfinished task is named when the run ends" {
    script 'touch work; exit 1'
    night 1 --limit 1
    has "$stderr" "task 1 is not done, so its worktree is kept: $(git worktree list | awk 'END { print $1 }')"
}

@test "the kept tree of a failed or cancelled task is named once" {
    script 'touch work; exit 1'
    night 1 --attempts 1
    night 1
    is_named "task 1 is not done, so its worktree is kept: $(git worktree list | awk 'END { print $1 }')"
    strata cancel 1
    night 0
    is_named "task 1 is cancelled, but its worktree"
}

@test "hidden edits, an unfinished rebase and an open merge keep a tree" {
    add_tasks 3
    script 'c work$T; $S done $T
        case $T in
        1) git update-index --assume-unchanged file; echo hidden >>file ;;
        2) git update-index --skip-worktree file; echo hidden >>file ;;
        3) git rebase -q --exec false HEAD~ ;;
        4) git merge -q --no-ff --no-commit "$(git commit-tree -p HEAD -m other HEAD^{tree})" ;;
        esac'
    night 0
    for task in 1 2 3 4; do
        is_named "task $task is done, but its worktree has work that has not landed" "$task"
    done
}

@test "a task that a person has waived keeps its commit and its tree" {
    script 'touch work'
    try 0 work --trees --brief --limit 1 -- "$TOP/agent"
    states_are landing
    local commit
    commit=$(git rev-parse strata/task-1)
    person 0 landing waive 1
    has "$output" "its commit has not landed"
    night 0
    states_are 'done'
    git cat-file -e "refs/strata-landing/$commit:work"
    same "$(git log --format=%s main) $(task_trees)" "start 1"
}
