#!/usr/bin/env bats
# undo_holds.bats - a task counts as undone only when its code is off the target, and then it stays undone.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/lander
load undo

setup() {
    in_repository
    land_on main
}

no_code() { # no_code NAME [OPTION OF add...]
    local id
    id=$(strata add "$@")
    strata claim "$id" && strata 'done' "$id" --no-code
}

@test "an undo that is called off leaves its tasks done, and stays cancelled" {
    strata add one
    strata add two --after 1
    try 0 run -- sh -c 'touch "work-$STRATA_TASK"'
    strata add later --after 2

    for fate in --again --drop; do
        person 0 undo 1 $fate --with-dependents --json
        undo=$(jq .data.task <<<"$output")
        try 0 cancel "$undo" --reason "it is needed"
        has "$(strata show "$undo")" "reason     it is needed"
        state_is 1 'done'
        state_is 2 'done'
        state_is 3 ready
        try 3 reopen "$undo"
        has "$stderr" "strata undo 1"
    done

    has "$(strata show 1)" "was called off"
    has "$(strata diff --stat)" work-1
    try 0 audit --landing --json
    json '.data.counts.verified == 2'
    cases_are 0

    try 0 reopen 1
    try 0 claim 1
}

@test "nothing offers to take back the cancelling of an undo" {
    landed one
    person 0 undo 1 --again --json
    undo=$(jq .data.task <<<"$output")
    person 3 undo "$undo" --drop
    has "$output" "to call it off: strata cancel $undo"

    try 0 show "$undo" --json
    json '.data.undoes == [1]'
    try 0 show 1 --json
    json '.data | has("undoes") | not'

    try 0 reopen "$undo"
    try 0 claim "$undo"
    try 0 fail "$undo" --reason "too hard"
    try 0 pending --json
    json '.data.cases[0].answers | map(select(.name == "cancel") | .undo) == [null]'

    try 0 cancel "$undo"
    person 3 undo "$undo" --drop
    has "$output" "an operator can begin a new one: strata undo 1"
}

@test "an undo cannot be called off once its revert may be on the target" {
    landed one
    person 0 undo 1 --again
    killed_at land:moved
    try 3 cancel 2
    has "$stderr" "strata land"
    try 0 land

    try 0 reopen 2
    try 0 cancel 2
    state_is 1 ready
    has "$(strata show 1)" "(undone)"
}

@test "an undo is not done with work that takes nothing off, and says that the code is there" {
    landed one 'echo one >>file'
    landed two 'echo two >>file'
    person 0 undo 1 --drop
    try 0 land
    try 1 run --attempts 1 -- sh -c 'git checkout main -- file && echo kept >note'
    state_is 3 failed
    has "$(strata show 3)" "removes none of those changes from"
    has "$(strata show 1)" "still on the target"
    person 0 undo 1 --drop
    has "$output" "still on the target"

    try 0 reopen 3
    try 0 run -- sh -c 'sed /one/d file >new && mv new file'
    has "$(strata show 1)" "(undone)"
}

@test "a second undo says that its answers do not count" {
    landed one
    person 0 undo 1 --drop
    person 0 undo 1 --again --with-dependents --comment "use tabs"
    has "$output" "nothing was recorded"
    has "$output" "strata reopen 1"
    has "$output" "strata comment 1"
}

@test "a task waits for each undone one before it, also behind tasks without code" {
    landed one
    no_code research --after 1
    landed three 'touch three' --after 2
    no_code more --after 3
    strata add group --group --after 4
    strata add part --parent 5

    person 0 undo 1 --again --with-dependents
    try 0 land
    state_is 3 waiting
    try 0 run -j 2 -- sh -c 'ls >"$TOP/seen-$STRATA_TASK"; touch "new-$STRATA_TASK"'
    has "$(cat "$TOP/seen-3")" new-1
    has "$(cat "$TOP/seen-6")" new-3
}

@test "an import revives no dropped task, and the report names one that holds others up" {
    printf -- '- [ ] one\n- [ ] two\n' >"$TOP/plan.md"
    try 0 import "$TOP/plan.md"
    try 0 run -- sh -c 'touch "work-$STRATA_TASK"'
    strata add later --after 2
    person 0 undo 1 --drop
    person 0 undo 2 --drop
    try 0 land

    try 0 import "$TOP/plan.md"
    try 0 import "$TOP/plan.md" --overwrite
    state_is 1 cancelled
    state_is 2 undone
    has "$(strata report)" '2  is undone, so the tasks after it wait'
}

@test "a ticked box ends neither a task that is to be done again, nor its group" {
    printf -- '- [ ] group\n  - [ ] part\n' >"$TOP/plan.md"
    try 0 import "$TOP/plan.md"
    try 0 run -- touch work
    person 0 undo 2 --again
    try 0 land

    printf -- '- [x] group\n  - [x] part\n- [ ] new\n' >"$TOP/plan.md"
    try 0 import "$TOP/plan.md"
    has "$stderr" "an operator has undone it"
    state_is 1 waiting
    state_is 2 ready
}

@test "diff says where a path belongs" {
    landed one
    try 2 diff 1 one
    has "$stderr" 'put `--` before paths'
}

@test "an undo is not done while a moved and rewritten file stays, whatever its name" {
    local odd=$'the "new"\tfile\n.md'
    landed one 'seq 30 >"$odd"'
    mkdir lib
    git mv "$odd" lib/
    git commit -qm "move it"
    seq 101 140 >"lib/$odd"
    git commit -qam "rewrite it"

    person 0 undo 1 --drop --alone
    run "$STRATA" land
    state_is 2 ready
}
