#!/usr/bin/env bats
# later_work.bats - what comes after a task's commit: fixes, reverts, other tasks, merges and resets.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/lander

setup() {
    in_repository
    land_on main
}

commit() { # commit SCRIPT
    eval "$1" && git add -A && git commit -qm "$1"
}

# In the current work tree.
work_on() { # work_on TASK SCRIPT [OPTION OF add...]
    strata add "task $1" "${@:3}"
    strata claim "$1"
    commit "$2"
    strata 'done' "$1"
}

own_tree() {
    git worktree add -q -b own "$TOP/own"
    commit 'touch newer'
    cd "$TOP/own" || return
}

as_person() { # as_person SCRIPT
    (cd "$TOP/work" && commit "$1")
}

@test "a person's revert is no work of the task, however often it is done" {
    work_on 1 'touch one two'
    git revert --no-edit HEAD
    strata 'done' 1
    try 0 land
    strata claim 1 && strata 'done' 1
    try 0 land
    has "$output" "has been removed or reverted"

    strata claim 1 && commit 'touch one two' && strata 'done' 1
    try 0 land
    state_is 1 'done'
}

@test "nor is a commit that undoes the work by hand" {
    work_on 1 'touch one'
    commit 'rm one'
    strata 'done' 1
    try 0 land --json
    json '.data.events[-1].reason == "empty"'
}

@test "an agent's fix on the target is no revert" {
    work_on 1 'touch one bad'
    try 3 land
    commit 'rm bad'
    strata 'done' 1
    try 0 land
    state_is 1 'done'

    work_on 2 'touch two bad'
    git rm -q bad && git commit -q --amend --no-edit
    strata 'done' 2
    try 0 land
    state_is 2 'done'
}

@test "a later task's change is no revert, in whichever order the two land" {
    work_on 1 'touch one todo more'
    work_on 2 'rm todo'
    hand_in three 'rm more' -p 0
    try 0 land
    state_is 1 'done'
    state_is 2 'done'
}

@test "work that broke the target is not done because a later task has removed it" {
    work_on 1 'touch bad'
    try 3 land
    hand_in mend 'git rm -q bad'
    try 0 land
    has "$output" "has been removed or reverted"
    state_is 1 ready
    state_is 2 'done'
}

@test "nor is it if that task has removed only the part that broke it" {
    work_on 1 'touch one bad'
    hand_in mend 'git rm -q bad' -p 0
    try 0 land
    state_is 1 ready

    strata claim 1 && commit 'touch good' && strata 'done' 1
    try 0 land
    state_is 1 'done'
}

@test "a person's undoing counts beside a later task's change" {
    work_on 1 'touch one todo'
    work_on 2 'rm todo'
    commit 'rm one'
    try 0 land
    state_is 1 ready
}

@test "a resolved merge lands although the branch has landed before" {
    own_tree
    work_on 1 'echo agent >file'
    try 0 land
    as_person 'echo person >file'
    commit 'touch two'
    git merge -q main || true
    work_on 2 'echo both >file'
    as_person 'touch newest'
    try 0 land
    state_is 2 'done'
    same "$(git show main:file)" both
}

@test "a task is done if a squash of the next one has brought its work" {
    land_on main --method squash
    own_tree
    work_on 1 'echo one >value'
    work_on 2 'echo two >value' -p 0
    try 0 land
    state_is 1 'done'
    same "$(git show main:value)" two
}

@test "a person's unpushed commit is no work of a tree that starts from it" {
    with_hub
    land_on origin/main
    strata add one
    commit 'touch unpushed'
    git worktree add -q -b own "$TOP/own" && cd "$TOP/own"
    strata claim 1
    try 3 'done' 1
    has "$stderr" "came from another branch"

    commit 'touch one'
    try 0 'done' 1
}

@test "a squash by reset must not undo the target's changes, and lands as one once it is mended" {
    commit 'echo secret >key'
    own_tree
    as_person 'rm key; echo more >>file; printf "\0" >binary'
    strata add one && strata claim 1
    commit 'touch one'
    git reset -q --soft main
    commit 'echo own >>.gitignore'
    try 3 'done' 1
    has "$stderr" "undoes what has changed on main"

    commit "$(grep -o 'git diff .*--3way' <<<"$stderr")"
    try 0 'done' 1
    try 0 land
    same "$(git log --format= --name-only main --not main@'{1}' | paste -sd,)" .gitignore,one
}

@test "after a reset, a task may undo a part of the target's changes, or all if it names its commit" {
    own_tree
    as_person 'touch second'
    git reset -q --hard main
    work_on 1 'rm newer'

    strata add two && strata claim 2
    commit 'rm second'
    try 3 'done' 2
    try 0 'done' 2 --commit "$(git rev-parse HEAD)"
}

@test "a conflict that is resolved by keeping both sides does not bring reverted lines back" {
    commit 'echo wrong >>file; touch other'
    git worktree add -q -b own "$TOP/own"
    git revert --no-edit HEAD
    cd "$TOP/own"
    strata add one && strata claim 1
    commit 'echo mine >>file'
    git merge -q main || true
    commit "grep -v '^[<=>]' file >kept; mv kept file"
    try 3 'done' 1
    has "$stderr" "brings back lines"

    commit 'grep -v wrong file >kept; mv kept file'
    try 0 'done' 1
    try 0 land
    same "$(git show main:file | tail -n 2 | paste -sd,)" 20,mine
}

@test "nor if no message names the revert, but a resolution may replace lines that the target has added" {
    commit 'echo wrong >>file; echo first >list'
    git worktree add -q -b own "$TOP/own"
    commit 'sed -i /wrong/d file; echo theirs >>list'
    cd "$TOP/own"
    strata add one && strata claim 1
    commit 'echo mine | tee -a file >>list'
    git merge -q main || true
    commit 'git checkout --ours file list'
    try 3 'done' 1
    has "$stderr" "brings back lines"

    commit 'sed -i /wrong/d file'
    try 0 'done' 1
}

@test "among a later task's commits, the files tell a revert, and the message does not" {
    work_on 1 'touch one todo'
    strata add two && strata claim 2
    commit 'touch two' && commit 'touch more' && strata 'done' 2
    strata add three && strata claim 3
    git rm -q todo && git commit -qm "This reverts commit $(git rev-parse HEAD~2)."
    commit 'rm two'
    commit 'touch three' && strata 'done' 3
    try 0 land
    state_is 1 'done'
    state_is 2 ready
}

@test "a resolution may keep a file that the target has deleted, unless that was a revert" {
    commit 'echo old >old; touch stays'
    commit 'echo secret >key'
    own_tree
    as_person 'rm old key'
    strata add one && strata claim 1
    commit 'echo mine | tee -a old >>key'
    commit 'git merge -q main || true'
    try 3 'done' 1

    commit 'rm key'
    try 0 'done' 1
}
