#!/usr/bin/env bats
# reftable.bats - tasks and landing in a repository whose refs and reflogs are no files.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/run

setup() {
    [ -n "${STRATA_NEW_GIT:-}" ] || skip "it needs a current Git: set STRATA_NEW_GIT to a directory that has one"
    export PATH=$STRATA_NEW_GIT:$PATH GIT_DEFAULT_REF_FORMAT=reftable
    in_landing_repository
    [ -d .git/reftable ]
    add_tasks 1
}

commit() { # commit FILE
    echo "$1" >"$1"
    git add "$1"
    git commit -qm "$1"
}

@test "a task's branch is recorded, and has its work until it is reset" {
    git clone -q . ../plain
    cd ../plain
    strata init --new
    strata add base
    strata add top --after 1
    commit base
    strata 'done' 1
    try 0 show 1 --json
    json '.data.branch == "main"'

    echo altered >base
    git commit -qa --amend --no-edit
    hasnt "$(strata show 2)" "lacks the commit"
    git reset -q --hard HEAD~
    has "$(strata show 2)" "lacks the commit"
}

@test "a commit on the target is work, unless it is older than the task" {
    commit old
    strata add second
    strata claim 2
    run ! strata 'done' 2
    commit new
    try 0 'done' 2
}

@test "landing waits for an unfinished cherry-pick or revert" {
    git worktree add -q -b side ../side
    (cd ../side && strata claim 1 && commit work && strata 'done' 1)
    commit mine
    git revert --no-commit HEAD
    try 5 land
    git revert --abort
    run ! git cherry-pick HEAD
    try 5 land
    git cherry-pick --abort
    try 0 land
}

@test "a stash that the agent has made on another branch is its own" {
    agent 'if [ "$N" = 1 ]; then git checkout -qb other; echo own >file; git stash -q; git checkout -q -; exit 1; fi
        git stash apply -q'
    night 0 --retry-in 1ms
    same "$(git show main:file)" own
}

@test "a moved project keeps a worktree that Git has repaired" {
    agent 'echo b >edited; exit 1'
    night 1 --attempts 1
    cd .. && mv work moved && cd moved
    git worktree repair
    person 0 rules --land main --check true
    has "$(strata diff 1)" edited
}
