#!/usr/bin/env bats
# second_import.bats - which tasks a second import updates, and which it leaves alone.
# shellcheck disable=SC2154 # bats sets $stderr

load ../../support/helpers

setup() {
    program_alone
    in_workspace
}

keys() { strata list --all --limit 0 --json | jq -r '[.data[] | "\(.key) \(.state)"] | join("; ")'; }

@test "a step is not replaced by a like-named step of another plan" {
    printf -- '- [x] login\n- [x] tests\n' >a.md
    printf -- '- [ ] billing\n- [ ] tests\n' >b.md
    strata import a.md
    try 0 import b.md
    has "$stderr" "first \`tests~2\`"

    sed -i 's/\[ \] tests/[x] tests/' b.md
    mv b.md moved.md
    strata import moved.md
    strata import a.md
    same "$(keys)" "login done; tests done; billing ready; tests~2 done"
}

@test "a plan that recorded no name, as before 0.5.0, is known by its titles" {
    printf 'id,title,status\n1,dig,done\n2,sow,open\n' >a.csv
    printf 'id,title,status\n1,paint,open\n2,dry,open\n' >b.csv
    strata import - <a.csv
    strata import b.csv
    sed -i 's/sow,open/sow in rows,done/' a.csv
    strata import a.csv
    same "$(keys)" "1 done; 2 done; 1~2 ready; 2~2 ready"
}

@test "a new plan in the place of an old one needs a name" {
    printf 'id,title,status\n1,a,done\n2,b,done\n3,c,done\n' >a.csv
    strata import a.csv
    printf 'id,title,status\n1,x,open\n2,y,open\n3,z,open\n' >a.csv
    run ! strata import a.csv
    has "$output" "--new-plan"
    try 0 import a.csv --plan second --json
    json '.data.added == 3'
}

@test "a second import adds more dependencies than one record holds" {
    { echo 'id,title,depends' && echo x,x, && seq -f '%g,t,' 3000; } >a.csv
    strata import a.csv
    sed -i "s/^x,x,/&$(seq -s';' 3000)/" a.csv
    strata import a.csv
    try 0 show 1 --json
    json '.data.waits == 3000'
}

@test "10,000 dependencies of one task take less than a second of processor time" {
    echo "- [ ] [depends:$(seq -s, 10000)] x" >a.md
    (ulimit -t 1 && strata import a.md)
    same "$(keys)" "x held"
}

tasks_with_commits() { # tasks_with_commits NAME ...: the name "A" is finished
    for name; do
        local box=' '
        [ "$name" != A ] || box=x
        printf '## Task 1: %s\n- [ ] Test %s\n- [%s] Commit\n' "$name" "$name" "$box"
    done >steps.md
}

@test "steps with one title keep their tasks if others are inserted or removed" {
    tasks_with_commits A B
    try 0 import steps.md
    for names in "Z A B" "Z A B" "B" "B A"; do
        # shellcheck disable=SC2086 # a list
        tasks_with_commits $names
        try 0 import steps.md
        try 0 list --all --json
        json '[.data[] | select(.title == "Commit") | [.seq, .parent, .state == "done"]] ==
            [[3, 1, true], [6, 4, false], [9, 7, false]]'
    done
}

@test "a second import says that the common text changes" {
    printf 'Use tabs.\n## Work\n- [ ] Cart\n' >rules.md
    for _ in first second; do
        try 0 import rules.md
        hasnt "$stderr" "common text"
    done

    printf 'Use spaces.\n## Work\n- [ ] Cart\n' >rules.md
    try 0 import rules.md --dry-run
    has "$stderr" "changes the plan's common text"
}

@test "a hold outlasts an import, and each changed task is named" {
    printf '%s\n' '# Shop' '- [ ] Add the cart' '' '  Keep it small.' '- [ ] Drop the orders table' '- [ ] Add tax' >PLAN.md
    strata import PLAN.md
    strata update 2 --state held
    strata "done" 3
    printf '%s\n' '# Shop' '- [ ] Add the cart' '- [ ] Drop the old orders table' '- [ ] Add tax' '- [ ] Add a search' >PLAN.md

    try 0 import PLAN.md --dry-run --json
    json '[.data.tasks[].state] == ["open", "held", "done", "open"]'
    try 0 import PLAN.md
    has "$stderr" '#1 "Add the cart": new text'
    has "$stderr" '#2 "Drop the old orders table": new title'
    has "$stderr" 'done already: #3 "Add tax"'
    same "$(keys)" "Add the cart ready; Drop the orders table held; Add tax done; Add a search ready"

    try 0 import PLAN.md --overwrite
    has "$stderr" 'warning: #2 "Drop the old orders table": state was on hold, now ready'
    has "$(keys)" "Add tax ready"
}

@test "a task that leaves the file stays, and one like it gets its hold" {
    printf '%s\n' '- [ ] Add the cart' '- [ ] Drop the orders table' >PLAN.md
    strata import PLAN.md
    strata update 2 --state held
    sed -i 's/Drop/Remove/' PLAN.md
    try 0 import PLAN.md
    has "$stderr" '#2 "Drop the orders table": no longer in the file, but stays on hold'
    same "$(keys)" "Add the cart ready; Drop the orders table held; Remove the orders table held"
}

@test "a tracker's changes and a user's meet field by field" {
    printf 'id,title,status,priority\n1,dig,open,1\n2,sow,open,1\n3,water,open,1\n' >a.csv
    strata import a.csv
    strata update 1 --priority 0 --title "dig deep"
    strata update 2 --state held
    strata "done" 3
    printf 'id,title,status,priority\n1,dig,open,3\n2,sow,blocked,1\n3,paint the shed,open,1\n' >a.csv

    try 0 import a.csv --json
    json '.data.changes == [{task: 1, title: "dig deep", stage: "ready", changed: ["priority"], overwritten: ["priority"]},
        {task: 2, title: "sow", stage: "held", kept: ["state"]}]'
    same "$(keys)" "1 ready; 2 held; 3 done; 3~2 ready"
    try 0 import a.csv --json
    json '.data | .records == 0 and (has("changes") | not)'
}

@test "a task waits if the file replaces an edit of its text" {
    printf 'id,title,description\n1,clean,Drop the tabels.\n' >a.csv
    strata import a.csv
    strata update 1 --data "Drop the tables, except orders."
    sed -i 's/tabels/tables/' a.csv
    for _ in first again; do
        try 0 import a.csv
        same "$(keys)" "1 held"
    done
    has "$(strata pending)" "the file has replaced an edit"
    has "$(strata show 1 --all)" "except orders"

    strata update 1 --state open
    strata import a.csv
    same "$(keys)" "1 ready"
}

@test "the order that an option gave stays without the option" {
    printf '%s\n' '- [ ] dig' '- [ ] sow' >a.md
    strata import a.md --in-order
    strata import a.md
    strata import a.md
    same "$(keys)" "dig ready; sow waiting"
}

@test "people get the first changes, and --json has all" {
    { echo id,title && seq -f '%g,a task' 30; } >a.csv
    strata import a.csv
    sed -i 's/^id,title/&,priority/; s/a task/&,1/' a.csv
    try 0 import a.csv --dry-run
    has "$stderr" "and 10 more; --json lists all"
    try 0 import a.csv --json
    json '.data.changes | length == 30'
}

titles() { strata list --all --json | jq -r '[.data | sort_by(.seq)[] | "\(.title) \(.state)"] | join("; ")'; }

steps() { # steps TITLE...: as Spec Kit numbers them
    local n=0
    for title; do printf -- '- [ ] T%03d %s\n' $((++n)) "$title"; done >PLAN.md
}

@test "a renumbered step keeps its task, with its hold and its edits" {
    steps "Create the Order model" "Add tax" "Drop the table"
    strata import PLAN.md
    strata "done" 1
    strata update 2 --title Mine
    strata update 3 --state held
    steps "Create the Invoice model" "Create the Order model" "Add tax" "Drop the table"
    for _ in first again; do
        try 0 import PLAN.md
        same "$(titles)" "T002 Create the Order model done; Mine ready; T004 Drop the table held; T001 Create the Invoice model ready"
    done
}

@test "if a task takes over from another, only one is ready; and one like a done task is put on hold" {
    printf -- '- [ ] %s\n' "Send mail to all users" "Add the tax rules" Lint Ship Docs >PLAN.md
    strata import PLAN.md
    strata "done" 2
    sed -i 's/mail/news/; s/tax/VAT/' PLAN.md
    try 0 import PLAN.md
    has "$stderr" 'warning: #7 "Add the VAT rules": put on hold, since it may be the work of #2, which is done'
    has "$(titles)" "Add the VAT rules held"
    has "$(titles)" "Send mail to all users held;"
    has "$(titles)" "Send news to all users ready;"
}

@test "a hold goes to the task that replaces it, but not to later ones" {
    printf -- '- [ ] %s\n' Lint Ship "Drop the table" >PLAN.md
    strata import PLAN.md
    strata update 3 --state held
    sed -i 's/Drop the table/Purge old data/' PLAN.md
    strata import PLAN.md
    echo '- [ ] Add a search' >>PLAN.md
    strata import PLAN.md
    has "$(titles)" "Purge old data held; Add a search ready"
}

@test "a copy is known by the titles as they were imported" {
    printf 'id,title\n1,dig\n2,sow\n3,water\n' | tee a.csv >b.csv
    strata import a.csv
    strata update 2 --title Mine
    try 0 import b.csv --json
    json '.data.added == 0'
}
