#!/usr/bin/env bats
# run_own_work.bats - `run` lands, and calls a task's work, only what its agent has done.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/run

setup() {
    in_landing_repository
    add_tasks 1
    export ROOT=$PWD
}

commit_key() {
    echo secret >key && echo mine >file && git add . && git commit -qm key
}

@test "a key that was taken off does not return by an agent's reset" {
    commit_key
    agent 'git -C "$ROOT" reset -q --hard HEAD~; touch work; git reset -q main'
    night 1 --attempts 1
    same "$(git ls-tree --name-only main key)" ""
    has "$(strata show 1)" "git apply --3way"
}

@test "a reviewer's edits and commits go to a named branch, and do not land" {
    person 0 rules --review
    agent 'case $N in
        2) touch probe; git add probe; git commit -qm probe; echo probe >file; touch notes; $S reject 1 no ;;
        4) $S accept 1 ;;
        *) echo $N >work ;;
    esac'
    night 0
    same "$(git diff --name-only main~ main)$(task_trees)" work

    branch=$(git for-each-ref --format='%(refname:short)' 'refs/heads/strata/left-*')
    has "$(strata show 1)" "$branch"
    same "$(git diff --name-only main "$branch" | paste -sd,)" file,notes,probe,work
}

@test "the tree goes if the target has got its change by another commit" {
    agent 'echo same | tee file >"$ROOT/file"; git -C "$ROOT" commit -qam mine'
    night 0
    hasnt "$stderr" "has not landed"
    same "$(task_trees)" ""
}

@test "a brief does not call a commit that was taken off the task's work" {
    commit_key
    agent 'if [ $N = 1 ]; then echo more >>file; git -C "$ROOT" reset -q --hard HEAD~
        else cat >"$TOP/brief"; echo both >file; fi'
    night 0
    has "$(cat "$TOP/brief")" "Changed, and committed:"
    hasnt "$(cat "$TOP/brief")" "  key"
}
