#!/usr/bin/env bats
# undo_after.bats - what `strata undo` does to the tasks that depend on the undone one.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/lander
load undo

setup() {
    in_repository
    land_on main
}

@test "it names the landed tasks that depend on it, and undoes them too" {
    landed one 'echo one >shared'
    landed other
    landed two 'echo two >shared' --after 1
    landed three 'touch three' --after 3

    person 2 undo 1 --again
    has "$output" "3  two"
    has "$output" "4  three"
    has "$output" "--with-dependents"

    person 0 undo 1 --again --with-dependents
    try 0 land
    target_has file other
    same "$(strata list --all --json | jq -r '.data | sort_by(.seq) | map(.state) | join(",")')" \
        ready,done,waiting,waiting,done
}

@test "no task starts without the code of a dropped one, until a person cancels that" {
    landed one
    landed two 'touch two' --after 1
    strata add direct --after 1
    strata add indirect --after 2
    hand_in busy 'touch busy' --after 1
    strata add later --after 5

    person 0 undo 1 --drop --alone
    has "$output" "Started on its code"
    has "$output" 'strata cancel 1'
    try 0 land
    target_has busy file two
    state_is 1 undone
    for task in 3 4 6; do state_is $task waiting; done

    try 0 cancel 1
    for task in 3 4 6; do state_is $task ready; done
}

@test "the tasks after its group wait too, and the revert has the group's rule" {
    git branch night
    strata add group --group
    person 0 rules --task 1 --land night
    landed one 'touch one' --parent 1
    strata add after --after 1
    state_is 3 ready

    person 3 undo 1 --drop
    person 0 undo 2 --drop
    try 0 land
    history_is "start,one,Undo task 2: one" night
    state_is 3 waiting
}

@test "a task whose work came with the same commits goes only with it" {
    land_on main --method squash
    hand_in one 'touch one' --priority 4
    START=one hand_in two 'touch two'
    try 0 land
    state_is 1 'done'

    person 3 undo 2 --drop --alone
    has "$output" "also contain the work of 1"
    person 0 undo 2 --drop --with-dependents
    try 0 land
    target_has file
    state_is 1 cancelled
}

@test "so do two tasks that have made the same change, whichever is undone" {
    hand_in near 'sed -i "1i }" file'
    hand_in one 'sed -i "10a fix" file && touch more'
    hand_in twin 'sed -i -e "1i }" -e "10a fix" file'
    try 0 land --json
    json '.data.done == 3 and .data.events[-1].reason == "present"'

    person 3 undo 2 --drop --alone
    has "$output" "also contain the work of 3"
    person 3 undo 3 --drop --alone
    has "$output" "also contain the work of 2"
    person 0 undo 1 --dry-run
    hasnt "$output" twin

    person 0 undo 2 --drop --with-dependents
    try 0 land
    hasnt "$(git show main:file)" fix
    state_is 3 cancelled
}

@test "but not once the second of them is reopened" {
    hand_in one 'sed -i "10a fix" file'
    hand_in twin 'sed -i "10a fix" file'
    try 0 land
    try 0 reopen 2
    person 0 undo 1 --drop --alone
    try 0 land
    hasnt "$(git show main:file)" fix
}

@test "the page's server does not undo without its person" {
    landed one
    run "$STRATA" page-request --json <<<'{"commands": [["undo", "1", "--drop"]]}'
    has "$output" "does not offer"
    state_is 1 'done'
}
