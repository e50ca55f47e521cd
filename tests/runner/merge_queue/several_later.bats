#!/usr/bin/env bats
# several_later.bats - what follows a landing in several repositories, or a change of those repositories.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/run
load ../../support/several

BOTH='echo 2 >lib/version; echo 2 >api/needs'

setup() {
    in_folder_of_repositories
}

land_one() {
    land_in_both
    add_tasks 1
    agent "$BOTH"
    night 0
}

queue_one() {
    land_in_both
    add_tasks 1
    agent "$BOTH"
    echo mine >>api/needs
    night 1
    git -C api checkout -q needs
}

land_half() {
    queue_one
    run -137 env STRATA_DIE_AT=land:member "$STRATA_MORTAL" land
    same "$(versions)" "2 1"
}

# Git takes web/needs for the new name of api/needs.
replace_api_by_web() {
    git clone -q api web
    person 0 rules --land lib:main,web:master --check true
}

@test "half a landing keeps its task in the queue, and its rule" {
    land_half
    has "$(strata status)" "may have landed only in part"
    has "$(strata show 1)" "may have landed only in part"
    for command in "cancel 1" "reopen 1" "reopen 1 --fresh" "landing waive 1" "rules --land lib:main"; do
        # shellcheck disable=SC2086
        person 3 $command
        has "$output" '`strata land` completes'
    done

    night 0
    same "$(versions)" "2 2"
    same "$(wc -l <"$EFFECTS")" 1
    has "$(strata list --all)" "done"
}

@test "a conflict with the rest of a landing is not blamed on the check" {
    land_half
    echo 3 >api/needs
    commit_in api Mine
    try 6 land
    has "$stderr" "task 1 has landed in only some of its repositories"
    try 0 pending
    has "$output" "a task has landed in only some repositories"
    [[ $output != *check* ]]
}

@test "an undo is refused while one of the task's repositories is not in the rule" {
    land_one
    replace_api_by_web
    person 3 undo 1 --drop --land
    has "$output" "changes api, which the rule no longer names"
    same "$(versions)" "2 2"

    person 0 rules --land lib:main,api:master
    person 0 undo 1 --drop --land
    same "$(versions)" "1 1"
}

@test "work for a repository that has left the rule lands nowhere, and starts no agent" {
    queue_one
    replace_api_by_web
    run strata land
    has "$output" "changes api, which the rule no longer names"
    night 1
    has "$output$stderr" "strata reopen 1 --fresh"
    same "$(wc -l <"$EFFECTS")" 1
    same "$(subjects lib), $(subjects api), $(subjects web)" "Begin, Begin, Begin"

    agent 'echo 2 >lib/version'
    person 0 reopen 1 --fresh
    night 0
    same "$(subjects lib), $(subjects web)" "task 1|Begin, Begin"
}

@test "work that leaves such a repository alone still lands" {
    land_in_both --check true
    add_tasks 1
    agent 'echo 2 >lib/version'
    echo mine >>lib/version
    night 1
    git -C lib checkout -q version
    replace_api_by_web
    try 0 land
    same "$(versions)" "2 1"
}

@test "work on a commit that a new clone lacks starts no agent" {
    land_in_both
    git clone -q --no-local lib "$TOP/pushed"
    echo mine >lib/mine
    commit_in lib Mine
    add_tasks 1
    agent "$BOTH; exit 1"
    night 1 --attempts 1
    rm -rf lib
    mv "$TOP/pushed" lib

    person 0 reopen 1
    night 1 --attempts 1
    has "$output$stderr" "of lib, which is gone"
    same "$(wc -l <"$EFFECTS")" 1

    agent "$BOTH"
    person 0 reopen 1 --fresh
    night 0
    same "$(versions)" "2 2"
}

@test "no output or message names a commit that the user lacks" {
    land_one
    has "$output$stderr" "landed: lib $(git -C lib rev-parse --short=7 HEAD), api"
    [[ $(strata show 1) != *$'\n'commit* ]]
    person 0 undo 1 --drop --land
    same "$(git -C lib log -1 --format=%B)" "Undo task 1: task 1"
}

@test "a guard applies from the top of each repository, unless it names one" {
    mkdir -p lib/tests lib/vendor/tests
    touch lib/tests/old lib/vendor/tests/old
    commit_in lib Tests
    land_in_both --guard-existing 'tests/**' --guard 'api/docs/**'
    add_tasks 3
    agent 'case $T in
        1) echo weak >lib/tests/old ;;
        2) mkdir api/docs; echo new >api/docs/new ;;
        3) mkdir -p lib/api/docs; echo new | tee lib/tests/new lib/vendor/tests/old >lib/api/docs/new ;;
        esac'
    night 1
    has "$(strata pending)" "task 1 touches guarded files: lib/tests/old"
    has "$(strata pending)" "task 2 touches guarded files: api/docs/new"
    same "$(subjects lib)" "task 3|Tests|Begin"
}

@test "the command that a guard offers works in the user's folder" {
    land_in_both --guard needs
    add_tasks 1
    agent "$BOTH"
    night 1
    has "$(sh -c "$(strata pending | sed -n 's/.*All changes: //p')")" "+++ b/api/needs"
    has "$(strata show 1)" "+2 -2 (strata diff 1)"
}

@test "a pending review offers the diff, and no commit" {
    land_in_both --review
    add_tasks 1
    agent "$BOTH"
    night 1
    try 0 pending
    has "$output" "diff: strata diff 1"
    [[ $output != *commit:* ]]
}

@test "a commit keeps an author who is not the user" {
    land_in_both --check true
    add_tasks 1
    agent 'cd lib; echo 2 >version; git commit -qam Patch --author "Bob <bob@example.org>"'
    night 0
    same "$(git -C lib log -1 --format='%an %ae')" "Bob bob@example.org"
}

@test "diff takes paths as relative to the current folder" {
    land_one
    same "$(strata diff 1 --name-only -- lib)" lib/version
    cd lib
    same "$(strata diff 1 --name-only -- version)" lib/version
    same "$(strata diff 1 --name-only -- ../api)" api/needs
}

@test "audit --landing is refused" {
    land_in_both
    run ! strata audit --landing
    has "$output" "cannot audit tasks that land in several repositories"
}
