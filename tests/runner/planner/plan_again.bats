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

    try 0 plan PLAN.md --split-again --yes -- model
    has "$(cat "$TOP/question-2")" "6 (#1)| - [x] write the test"
    has "$output" "#2 Add the button  (claimed;"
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
        "Task 1: Write the CSV,Task 2: Add the button,Release,Ship,Python 3: drop six,Task 6: Test,Task 7: Test"
}

@test "a task that has begun takes no new line, and cannot be dropped while it runs" {
    strata claim 2
    printf '%s\n' "$PLAN" "Make the button red." >PLAN.md
    answers_changed '.tasks[2].lines += ", 16"'
    try 2 plan PLAN.md --yes -- model
    has "$stderr" "has line 9 of #2, which is running or done, and so cannot get line 16 too"

    answers_changed '.left_out[0].lines = "9-10, 15-16" | del(.tasks[2]) | .tasks[0].needs = []'
    try 2 plan PLAN.md --yes -- model
    has "$stderr" "#2, which is not finished"

    answers_changed '.tasks += [{id: "n", title: "Red", lines: "16", needs: ["b"]}]'
    try 0 plan PLAN.md --yes -- model
    has "$(tasks)" "4 waiting Red"
}

@test "a task keeps its number under a new title, and is cancelled only if its lines are gone" {
    strata update 1 --state blocked
    strata comment 2 "Make it blue."
    strata add "Of no plan"
    answers_changed '.tasks[2].title = "Button" | .left_out[0].lines += ", 12-13" | del(.tasks[0])'

    try 0 plan PLAN.md --split-again -- model
    has "$output" '#2 "Button": new title'
    has "$output" '! #3 "Release": cancelled, since no task has its lines now; it was on hold'
    has "$(tasks)" "2 ready Add the button"

    try 0 plan PLAN.md --split-again --yes --json -- model
    json '.data | .replaces == ["3"] and .stages == {"write-the-csv": "held", "add-the-button": "ready"}'
    same "$(tasks)" $'1 blocked Write the CSV\n2 ready Button\n3 cancelled Release\n4 ready Of no plan'
    has "$(strata show 2)" "Make it blue."

    try 0 import first.json
    has "$(tasks)" $'2 ready Add the button\n3 held Release'
}

@test "what a user has set stays, and the preview has it" {
    strata dep add 2 1
    strata dep remove 3 2
    strata update 2 --data "Put it on the page. Never round up." --priority 0
    try 0 plan PLAN.md --split-again --yes -- model
    has "$output" "Step 2, 2 tasks in parallel:"
    has "$output" "#2 Add the button  (waiting, P0; lines 9-10; after #1)"
    has "$output" "#3 Release  (on hold; lines 12-13; after #1)"
    has "$output" "0 tasks added, 0 changed, 3 as before"
    same "$(text_of 2)" "Put it on the page. Never round up."

    echo "${PLAN/the page/the toolbar}" >PLAN.md
    answers_changed '.tasks[1].needs = ["b"]'
    try 0 plan PLAN.md --split-again --yes --quiet -- model
    has "$stderr" "both Strata and the file changed its text, and the file's version stands"
    has "$stderr" "drops its dependency on #1, which the file's order contradicts"
    same "$(tasks)" $'1 waiting Write the CSV\n2 held Add the button\n3 held Release'
}

@test "it failed; fix the plan; plan again" {
    try 1 run --task 1 --attempts 1 -- false
    try 0 plan PLAN.md --split-again --yes -- model
    has "$output" '#1 "Write the CSV": stays failed'

    echo "${PLAN/- \[ \] implement/- [ ] use the csv module}" >PLAN.md
    try 0 plan PLAN.md --yes -- model
    has "$output" '#1 "Write the CSV": new text; state was failed, now ready'
    try 0 run --task 1 -- sh -c 'cat >"$TOP/prompt"'
    has "$(cat "$TOP/prompt")" "use the csv module"
    hasnt "$(cat "$TOP/prompt")" "] implement"
}

@test "no task waits for a failed one that the plan has lost" {
    strata update 3 --state open
    strata claim 1
    strata fail 1
    answers_changed '.left_out[0].lines += ", 5-7" | del(.tasks[1]) | .tasks[0].needs = []'
    try 0 plan PLAN.md --split-again --yes -- model
    has "$output" "#3 Release  (ready;"
    same "$(tasks)" $'1 cancelled Write the CSV\n2 ready Add the button\n3 ready Release'
}

@test "a cancelled task stays cancelled, but a cancelled split is planned anew" {
    strata cancel 2
    try 0 plan PLAN.md --split-again --yes -- model
    has "$output" "#2 Add the button  (cancelled;"
    has "$output" 'stays cancelled (`strata reopen 2` opens it)'

    strata cancel 3
    strata cancel 1
    try 0 plan PLAN.md --yes -- model
    has "$stderr" "all earlier tasks of PLAN.md are cancelled"
    has "$(tasks)" $'4 ready Write the CSV\n5 ready Add the button\n6 held Release'
}

@test "a task goes on waiting for a running one that the model forgets" {
    try 0 plan PLAN.md --yes --order-same-files -- model
    strata claim 1
    try 0 plan PLAN.md --yes --order-same-files -- model
    has "$output" "0 changed"
    has "$(tasks)" "2 waiting"
}

@test "a new order replaces the old one" {
    answers_changed '.tasks[1].needs = ["b"]'
    try 0 plan PLAN.md --split-again --yes -- model
    answers_changed '.tasks[2].needs = ["c"]'
    try 0 plan PLAN.md --split-again --yes -- model
    same "$(tasks)" $'1 ready Write the CSV\n2 waiting Add the button\n3 held Release'
}

@test "a task that begins while the model thinks is not replaced" {
    answers_changed '.tasks[1].lines = "5-10" | del(.tasks[2]) | .tasks[0].needs = ["c"]'
    try 3 plan PLAN.md --split-again --yes -- sh -c '"$0" claim 2 >&2; model' "$STRATA"
    has "$stderr" "#2 has begun meanwhile"
    same "$(tasks)" $'1 ready Write the CSV\n2 claimed Add the button\n3 held Release'
}

@test "what an import of the file has finished stays finished" {
    printf '%s\n' '- [ ] Build the cart' '- [ ] Take payments' >SHOP.md
    try 0 import SHOP.md
    strata "done" 4
    answers '{"tasks": [{"id": 1, "title": "Cart", "lines": 1}, {"id": 2, "title": "Pay", "lines": 2, "needs": [1]}]}'
    try 0 plan SHOP.md --yes -- model
    has "$(tasks)" $'4 done Build the cart\n5 ready Pay'
}

@test "an unchanged file changes nothing, whatever the model would answer" {
    answers_changed '.tasks[1].lines = "5-10" | del(.tasks[2]) | .tasks[0].needs = []'
    try 0 plan PLAN.md --yes -- model
    has "$stderr" "pass --split-again"
    started 1
    try 0 plan PLAN.md --yes --json -- model
    json '.data | .unchanged and .same == 3 and .replaces == []'
    same "$(tasks)" $'1 ready Write the CSV\n2 ready Add the button\n3 held Release'

    try 0 plan PLAN.md --yes --split-again -- model
    has "$output" "no longer waits for #1"
    has "$(cat "$TOP/question-3")" "#1 (ready; its old lines are within 5-7)"
}

@test "a task with unchanged lines keeps its values when another one changes" {
    strata update 2 --priority 0
    echo "${PLAN/implement/use csv}" >PLAN.md
    answers_changed '.tasks[2] += {priority: 3, title: "Button"} | .tasks[0].needs = []'
    try 0 plan PLAN.md --yes -- model
    has "$output" "#2 Add the button  (ready, P0;"
    has "$output" "1 changed"
}

@test "a task that was done by hand and ticked is done, whether or not the model leaves it out" {
    echo "${PLAN//'[ ]'/[x]}" >PLAN.md
    try 0 plan PLAN.md -- model
    has "$output" "state was ready, now done"
    answers_changed '.left_out[0].lines += ", 5-7" | del(.tasks[1]) | .tasks[0].needs = ["b"]'
    try 0 plan PLAN.md --yes -- model
    has "$(tasks)" "1 done Write the CSV"
}

@test "a done task is no open work, and rewrapping it adds nothing" {
    strata "done" 1
    strata "done" 2
    echo "${PLAN/Put it on /Put it$'\n'on }" >PLAN.md
    answers '{"common": "1-3", "left_out": [{"lines": "5-7, 16", "why": "finished"}], "tasks": [
        {"id": "b", "title": "Add the button", "lines": "9-11"}, {"id": "r", "title": "Release", "lines": "13-14"}]}'
    try 0 plan PLAN.md --yes -- model
    has "$output" "0 tasks added"
    hasnt "$stderr" "open work"
}

@test "a conflict names the command that shows the lost text, and the result is as previewed" {
    strata update 1 --data "Never round up"
    strata cancel 2
    sed -i 's/implement/use csv/; s/the page/the toolbar/' PLAN.md
    try 0 plan PLAN.md --yes -- model
    hasnt "$stderr" "since the preview"
    has "$output" '`strata show 1 --all` has the history'
    has "$(strata show 1 --all)" "Never round up"
}

@test "an outdated proposal comes with a warning" {
    try 0 import first.json
    hasnt "$stderr" warning
    echo "Mail the report." >>PLAN.md
    try 0 import first.json
    has "$stderr" "warning: PLAN.md has changed since this proposal was saved"
}
