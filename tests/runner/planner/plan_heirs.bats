#!/usr/bin/env bats
# plan_heirs.bats - what users have done to the tasks of a plan outlasts a second planning or an import.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load planner

setup() {
    with_planner
    try 0 plan PLAN.md --yes -- model
}

field() { # field TASK NAME
    strata show "$1" --json | jq -cr ".data.$2"
}

@test "a held task tells what to decide, and stays free once a person has freed it" {
    try 0 show 3
    has "$output" "reason     a release"

    strata update 3 --state open
    try 0 plan PLAN.md --split-again --yes -- model
    has "$(tasks)" "3 waiting Release"
    same "$(field 3 reason)" null

    echo "${PLAN/Tag 2.0/Tag 3.0}" >PLAN.md
    try 0 plan PLAN.md --split-again --yes -- model
    has "$(tasks)" "3 held Release"
}

@test "what users have set follows the lines when a task is split" {
    strata update 1 --state blocked --priority 0 --attempts 2
    strata comment 1 "Use tabs."
    strata add "Announce" --after 1
    strata add "Design"
    strata dep add 1 5
    answers_changed '.tasks[1].lines = "5-6" | .tasks += [{id: "i", title: "Implement", lines: "7"}]'

    try 0 plan PLAN.md --split-again --yes -- model
    has "$output" '"Implement": takes over from #1, and so is on hold'
    has "$(tasks)" $'4 waiting Announce\n5 ready Design\n6 blocked Implement'
    same "$(field 6 priority) $(field 6 depends) $(field 4 depends)" "0 [5] [1,6]"
    same "$(strata fact get '#6' attempts) $(field 6 'comments[0].text')" "2 Use tabs."

    strata update 6 --state open
    try 0 plan PLAN.md --split-again --yes -- model
    has "$(tasks)" "6 waiting Implement"
}

@test "and when two tasks are joined" {
    strata update 2 --state blocked
    strata add "Announce" --after 2
    answers_changed '.tasks[1].lines = "5-10" | del(.tasks[2]) | .tasks[0].needs = ["c"]'

    try 0 plan PLAN.md --split-again --yes -- model
    same "$(tasks)" $'1 blocked Write the CSV\n2 cancelled Add the button\n3 held Release\n4 waiting Announce'
    same "$(field 4 depends)" "[1,2]"
}

@test "a task that comes back gets the hold of the one that had its lines meanwhile" {
    answers_changed '.tasks[1].lines = "5-10" | del(.tasks[2]) | .tasks[0].needs = ["c"]'
    try 0 plan PLAN.md --split-again --yes -- model
    strata update 1 --state blocked
    answers "$ANSWER"
    try 0 plan PLAN.md --split-again --yes -- model
    same "$(tasks)" $'1 blocked Write the CSV\n2 blocked Add the button\n3 held Release'
}

@test "what no task inherits is named" {
    strata update 2 --state blocked
    strata add "Announce" --after 2
    answers_changed '.left_out[0].lines += ", 9-10" | del(.tasks[2]) | .tasks[0].needs = ["c"]'

    try 0 plan PLAN.md --split-again --yes -- model
    has "$output" '! #4 "Announce": no longer waits for #2'
    has "$output" "no task has its lines now; it was on hold"

    answers "$ANSWER"
    try 0 plan PLAN.md --split-again --yes -- model
    has "$(tasks)" "2 held Add the button"
}

@test "an edit of a task that has begun adds no ready twin" {
    strata claim 2
    sed 's/on the page./on the new page, in red./; s/## Add the/## A/' <<<"$PLAN" >PLAN.md

    try 0 plan PLAN.md --yes -- model
    has "$output" '#2 "Add the button": no longer in the file, but stays claimed'
    has "$(tasks)" "4 held Add the button"
    has "$(field 4 reason)" "whether it repeats #2"
}

@test "a task gets a new dependency once it no longer runs" {
    strata claim 2
    answers_changed '.tasks[2].needs = ["c"]'
    try 0 plan PLAN.md --split-again --yes -- model
    has "$output" "it is claimed, so it does not get the file's new dependencies"

    strata release 2 --ask "Which page?"
    try 0 plan PLAN.md --split-again --yes -- model
    same "$(field 2 depends)" "[1]"

    answers "$ANSWER"
    try 0 plan PLAN.md --split-again --yes -- model
    same "$(field 2 depends)" "[]"
}

@test "a moved plan keeps its tasks, and frees its old name" {
    strata "done" 1
    mv PLAN.md reports.md
    try 0 plan reports.md --save moved.json -- model
    has "$stderr" "a copy or a new version of the plan PLAN.md"
    try 0 import moved.json --dry-run --json
    json '.data.added == 0'
    try 0 import moved.json
    same "$(tasks)" $'1 done Write the CSV\n2 ready Add the button\n3 held Release'

    echo "Paint the shed." >PLAN.md
    answers '{"tasks": [{"id": 1, "title": "Paint", "lines": 1}]}'
    try 0 plan PLAN.md --yes --json -- model
    json '.data | .added == 1 and .replaces == []'
}

@test "import refuses a file that plan has split, but not a new plan in its place" {
    try 3 import PLAN.md
    has "$stderr" 'has its tasks from `strata plan` already'
    mv PLAN.md reports.md
    try 3 import reports.md
    hasnt "$stderr" "takes over"
    same "$(tasks | wc -l | tr -d ' ')" 3

    echo "- [ ] Paint the shed" >PLAN.md
    try 0 import PLAN.md
}

@test "plan refuses an adopted queue, and takes no missing file for an idea" {
    echo "- [ ] Paint the shed" >QUEUE.md
    strata view add queue --adopt
    try 2 plan QUEUE.md --yes -- model
    has "$stderr" "an adopted queue"

    try 1 plan "docs/my plan.md" -- model
    has "$stderr" "is no file"
    started 1
}

@test "the needs of a task are shown in order" {
    answers_changed '.tasks[0].needs |= reverse'
    try 0 plan PLAN.md --split-again -- model
    has "$output" "after #1, #2)"
}

@test "a hold follows a step that is rewritten" {
    strata update 2 --state blocked
    sed -i 's/## Add the button/## Export link/; s/Put it on the page/Show one in every footer/' PLAN.md
    answers_changed '.tasks[2].title = "Export link"'
    try 0 plan PLAN.md --yes -- model
    has "$output" "put on hold, since it may be the work of #2"
    has "$(tasks)" "4 held Export link"
}
