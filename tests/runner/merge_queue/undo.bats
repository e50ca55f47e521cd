#!/usr/bin/env bats
# undo.bats - `strata undo` takes exactly a task's code off the target. undo_after.bats has the tasks around it.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/lander
load undo

setup() {
    in_repository
    land_on main
}

@test "it reverts all commits of a task and no others, by each method, here and on a remote" {
    with_hub
    task=1
    for rule in "main rebase" "main merge" "origin/main squash"; do
        read -r target method <<<"$rule"
        land_on "$target" --method "$method"
        START=$target hand_in "$method" 'printf "\0" >"$name-a" && git add . && git commit -qm a && sed 1d file >new && mv new file'
        START=$target hand_in "$method-other" 'touch "$name"'
        try 0 land
        before=$(git rev-parse "$target")

        person 0 undo $task --drop
        state_is $task cancelled
        : >"$EFFECTS"
        try 0 land
        state_is $((task + 2)) 'done'
        same "$(cat "$EFFECTS")" run
        git merge-base --is-ancestor "$before" "$target"
        same "$(git diff --name-status "$before" "$target" | xargs)" "M file D $method-a"
        same "$(git show "$target:file")" "$(seq 20)"
        task=$((task + 3))
    done

    same "$(pins)$(pins -C "$TOP/hub")$(git status --porcelain)" ""
    try 0 audit --landing
}

@test "only a person undoes, and each question needs an answer" {
    landed one
    try 4 undo 1 --drop
    person 2 undo 1 --json
    has "$output" "add --again for yes, or --drop for no"
    answering '\n' undo 1
    state_is 1 'done'

    answering 'y\nuse the new name\n' undo 1
    state_is 1 waiting
    has "$(strata show 1)" "use the new name"
}

@test "a kill leaves all of an undo or nothing, and a repeat adds nothing" {
    landed one
    STRATA=$STRATA_MORTAL STRATA_DIE_AT=undo:pinned person 137 undo 1 --again
    state_is 1 'done'
    STRATA=$STRATA_MORTAL STRATA_DIE_AT=undo:recorded person 137 undo 1 --again
    state_is 1 waiting

    person 0 undo 1 --again
    has "$output" "task 2 undoes it already"
    try 0 land
    person 0 undo 1 --drop
    history_is "start,one,Undo task 1: one"
    try 0 claim 1
}

@test "of two undos at once, one counts" {
    landed one
    # The terminal ends its input once. If both asked whether to land, the second would wait a minute for an answer.
    export STRATA_THERE="unset STRATA_DIE_AT; '$STRATA' undo 1 --drop --no-land"
    STRATA=$STRATA_MORTAL STRATA_DIE_AT=undo:pinned person 0 undo 1 --again
    has "$output" "task 2 undoes it already"
    same "$(strata list --all --json | jq -r '.data | map(.state) | join(",")')" cancelled,landing
}

@test "a task is done again from the start, with the comment, and may then be undone again" {
    strata add one
    agent='cat >"$TOP/brief"; ls >"$TOP/seen"; echo same >one'
    try 0 run -- sh -c "$agent"
    person 0 undo 1 --again --comment "use the new name"
    try 0 run -- sh -c "$agent"
    state_is 1 'done'
    has "$(cat "$TOP/brief")" "use the new name"
    same "$(cat "$TOP/seen")" file
    same "$(strata audit --landing --json | jq .data.counts.verified)" 2

    person 0 undo 1 --drop
    try 0 land
    target_has file
}

@test "the audit has no finding after an undo, also if an agent had merged the undone work" {
    land_on main --method merge
    landed first
    git worktree add -q -b two "$TOP/two"
    landed one
    landed two 'touch two && git add . && git commit -qm two && git merge -q --no-edit main'
    person 0 undo 2 --again
    try 0 land
    try 0 run -- touch better
    state_is 2 'done'

    try 0 audit --landing --json
    json '.data | .counts.verified == 4 and .other_commits == []'
}

@test "its old commits do not land again" {
    landed one
    person 0 undo 1 --again
    try 0 land
    (cd "$TOP/one" && strata claim 1 && strata 'done' 1 --commit HEAD)
    try 0 land
    state_is 1 ready
}

@test "a revert that conflicts or fails the check goes to an agent" {
    landed one 'echo one >shared && touch one'
    landed two 'echo two >shared'
    person 0 undo 1 --drop
    has "$output" "conflicts with later work"
    try 0 land
    state_is 3 ready

    try 0 run -- sh -c 'test ! -e one && echo kept >shared'
    state_is 3 'done'
    target_has file shared

    touch bad && git add bad && git commit -qm bad
    landed mend 'rm bad'
    person 0 undo 4 --drop
    try 0 land
    has "$(strata show 5)" "bad is bad"
}

@test "reopen and cancel say that the code stays, and undo takes off each landing" {
    landed one
    try 3 cancel 1
    has "$stderr" 'strata undo 1'
    try 0 reopen 1
    has "$stderr" 'the code of 1 stays on the target'

    landed other
    (cd "$TOP/one" && strata claim 1 && touch more && git add . && git commit -qm more)
    person 3 undo 1 --drop
    has "$output" "new work under way"
    (cd "$TOP/one" && strata 'done' 1)
    try 0 land

    person 0 undo 1 --drop
    try 0 cancel 3
    has "$stderr" "the code of 1 stays"
    person 0 undo 1 --drop
    try 0 land
    target_has file other
}

@test "it says what to do if there is nothing to revert" {
    landed one
    git revert --no-edit HEAD
    person 0 undo 1 --again
    has "$output" "no longer has that code"
    state_is 1 ready

    person 3 undo 2 --drop
    has "$output" "strata reopen 1"
    strata add new
    person 3 undo 3 --drop
    has "$output" "strata cancel 3"
}
