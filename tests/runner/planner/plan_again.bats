#!/usr/bin/env bats
# plan_again.bats - planning a file whose tasks are in the workspace already.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load planner

setup() {
    with_planner
    try 0 plan PLAN.md --yes --save first.json -- model
}

@test "finished and started tasks stay, though the model words them anew" {
    strata "done" 1
    strata claim 2
    echo "${PLAN//'[ ]'/[x]}" >PLAN.md
    answers_changed '.tasks[1].title = "CSV" | .tasks[2].title = "Button" | .tasks[2].needs = ["c"]'

    try 0 plan PLAN.md --yes -- model
    has "$(cat "$TOP/question-2")" "6 (#1)| - [x] write the test"
    has "$output" "this is #2"
    same "$(tasks)" $'1 done Write the CSV\n2 claimed Add the button\n3 held Release'
    has "$(text_of 1)" "- [ ] implement"

    try 0 import first.json
    same "$(tasks)" $'1 done Write the CSV\n2 claimed Add the button\n3 held Release'
}

@test "titles lose the plan's numbers, and tasks that were stored with them are found again" {
    strata update 1 --title "Task 1: Write the CSV"
    strata update 2 --title "Task 2: Add the button"
    strata "done" 1
    printf '%s\n' "$PLAN" a b c d >PLAN.md
    answers_changed '.tasks[0].title = "Step 3.1 — Release" | .tasks[2].title = "Task 2: Add the button" |
        .tasks += [{id: "w", title: "Task 4. Ship", lines: "16"}, {id: "x", title: "Python 3: drop six", lines: "17"},
                   {id: "y", title: "Task 6: Test", lines: "18"}, {id: "z", title: "Task 7: Test", lines: "19"}]'

    try 0 plan PLAN.md --yes -- model
    same "$(tasks | sort | cut -d ' ' -f 3- | paste -sd,)" \
        "Task 1: Write the CSV,Add the button,Release,Ship,Python 3: drop six,Task 6: Test,Task 7: Test"
}

@test "a task that has begun takes no new line, and cannot be dropped while it runs" {
    strata claim 2
    printf '%s\n' "$PLAN" "Make the button red." >PLAN.md
    answers_changed '.tasks[2].lines += ", 16"'
    try 2 plan PLAN.md --yes -- model
    has "$stderr" "has line 9 of #2, which has begun, and so cannot get line 16 too"

    answers_changed '.left_out[0].lines = "9-10, 15-16" | del(.tasks[2]) | .tasks[0].needs = []'
    try 2 plan PLAN.md --yes -- model
    has "$stderr" "#2, which is not finished"

    answers_changed '.tasks += [{id: "n", title: "Red", lines: "16", needs: ["b"]}]'
    try 0 plan PLAN.md --yes -- model
    has "$(tasks)" "4 waiting Red"
}

@test "tasks that have not begun are updated or replaced" {
    strata update 1 --state blocked
    strata add "Of no plan"
    answers_changed '.tasks[2].title = "Button" | .tasks[1].needs = ["b"]'

    try 0 plan PLAN.md -- model
    has "$output" "To be cancelled, since it has not begun and is replaced: #2 Add the button"
    has "$(tasks)" "2 ready"

    try 0 plan PLAN.md --yes -- model
    same "$(tasks)" '1 blocked Write the CSV
2 cancelled Add the button
3 held Release
4 ready Of no plan
5 ready Button'

    try 0 import first.json
    has "$(tasks)" "2 ready"
    has "$(tasks)" "5 cancelled"
}

@test "a new order replaces the old one" {
    answers_changed '.tasks[1].needs = ["b"]'
    try 0 plan PLAN.md --yes -- model
    answers_changed '.tasks[2].needs = ["c"]'
    try 0 plan PLAN.md --yes -- model
    same "$(tasks)" $'1 ready Write the CSV\n2 waiting Add the button\n3 held Release'
}

@test "a task that begins while the model thinks is not cancelled" {
    answers_changed '.tasks[2].title = "Button"'
    try 3 plan PLAN.md --yes -- sh -c '"$0" claim 2 >&2; model' "$STRATA"
    has "$stderr" "#2 has begun meanwhile"
    same "$(tasks)" $'1 ready Write the CSV\n2 claimed Add the button\n3 held Release'
}

@test "another file is another plan" {
    strata "done" 1
    cp PLAN.md OTHER.md
    try 0 plan OTHER.md --yes -- model
    try 0 plan OTHER.md --yes --json -- model
    json '.data | .added == 0 and .same == 3 and .replaces == []'
    has "$(tasks)" $'3 held Release\n4 ready Write the CSV'
}

@test "what an import of the file has finished stays finished" {
    printf '%s\n' '- [ ] Build the cart' '- [ ] Take payments' >SHOP.md
    try 0 import SHOP.md
    strata "done" 4
    answers '{"tasks": [{"id": 1, "title": "Cart", "lines": 1}, {"id": 2, "title": "Pay", "lines": 2, "needs": [1]}]}'
    try 0 plan SHOP.md --yes -- model
    has "$(tasks)" $'4 done Build the cart\n5 cancelled Take payments\n6 ready Pay'
}
