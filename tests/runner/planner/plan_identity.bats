#!/usr/bin/env bats
# plan_identity.bats - whether a file holds a new plan, or a version of one that the workspace has.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../scheduler/run_terminal
load planner

setup() {
    with_planner
    unset STRATA_AGENT # an agent is never asked
}

feature() { # feature HEADING TITLE...: a list for `import`, and the model's split of it
    { echo "# $1" && printf -- '- [ ] %s\n' "${@:2}"; } >PLAN.md
    answers "$(jq -n '{common: 1, tasks: [$ARGS.positional | to_entries[] | {id: .key, title: .value, lines: (.key + 2)}]}' \
        --args "${@:2}")"
}

finish() {
    for task; do strata "done" "$task" --quiet; done
}

next_feature_repeats_its_docs() { # next_feature_repeats_its_docs ARGUMENT...
    feature Checkout Cart Tax "Update the docs"
    try 0 "$@"
    finish 1 2 3
    feature Finding Search Filter "Update the docs"
    try 0 "$@"
    has "$stderr" "PLAN.md counts as a new plan"
    try 0 "$@"
    same "$(tasks | tail -n +3)" $'3 done Update the docs\n4 ready Search\n5 ready Filter\n6 ready Update the docs'

    feature Checkout Cart Tax "Update the docs"
    finish 6
    try 0 "$@"
    has "$stderr" "an earlier plan in PLAN.md"
    same "$(tasks | grep -c .) $(tasks | grep -c ready)" "6 2"
}

@test "plan: another plan in the same file is new, and the old one is known if it comes back" {
    next_feature_repeats_its_docs plan PLAN.md --yes -- model
}

@test "import: the same" {
    next_feature_repeats_its_docs import PLAN.md
}

@test "in a doubt, a script goes on and hears of the option, and a user is asked" {
    feature "Release 1" Build Sign
    try 0 import PLAN.md
    finish 1 2
    feature "Release 2" Build Sign

    try 0 import PLAN.md --dry-run
    has "$stderr" "has 2 of the 2 tasks of the plan that it had before, and counts as a new version of it; for a new plan, pass --new-plan"
    has "$output" "0 tasks would be added"
    try 0 import PLAN.md --dry-run --same-plan
    hasnt "$stderr" "warning"
    try 0 import PLAN.md --dry-run --new-plan
    has "$output" "2 tasks would be added"

    answering y 0 import PLAN.md
    has "$output" "Is it a new plan"
    has "$(tasks)" $'3 ready Build\n4 ready Sign'
}

@test "a copy takes over the tasks of its plan, also with a further line" {
    try 0 plan PLAN.md --yes -- model
    finish 1
    cp PLAN.md copy.md
    try 0 plan copy.md --yes -- model
    has "$stderr" "copy.md is a copy or a new version of the plan PLAN.md"
    same "$(tasks)" $'1 done Write the CSV\n2 ready Add the button\n3 held Release'

    feature Shop Cart Tax
    try 0 import PLAN.md
    { cat PLAN.md && echo "- [ ] Search"; } >shop.md
    try 0 import shop.md --json
    json '.data | .added == 1 and .same == 2'
}

@test "a file that only resembles a plan is a new one, unless the user says otherwise" {
    feature Shop Cart Tax Docs
    try 0 plan PLAN.md --yes -- model
    mv PLAN.md first.md
    try 0 plan first.md --yes -- model
    feature Shop Cart Tax Search

    try 0 plan PLAN.md --json -- model
    has "$stderr" "has 2 of the 3 tasks of the plan first.md; pass --same-plan"
    json '.data | .replaces == [] and (has("changes") | not)'
    try 0 plan PLAN.md --same-plan --save p.json -- model
    has "$stderr" "strata import p.json --same-plan"

    answering $'y\ny' 0 plan PLAN.md -- model
    same "$(tasks)" $'1 ready Cart\n2 ready Tax\n3 cancelled Docs\n4 ready Search'
}

@test "new numbers and a new heading make no new plan" {
    feature "Phase 1" "3.1 Add the cart" "3.2 Drop the table"
    try 0 import PLAN.md
    strata update 2 --state held
    feature "Phase 3" "1.1 Add the cart" "1.2 Drop the table"
    try 0 import PLAN.md
    same "$(tasks)" $'1 ready 1.1 Add the cart\n2 held 1.2 Drop the table'
}

@test "a hold outlasts the guess that a plan is new, but not the user's word" {
    feature Shop "Drop the orders table"
    try 0 import PLAN.md
    strata update 1 --state held
    feature Cleanup "Remove the orders table"
    try 0 import PLAN.md --new-plan --dry-run --json
    json '.data.held == 0'
    try 0 import PLAN.md
    has "$(tasks)" "2 held Remove the orders table"

    feature Garden "Mow the lawn"
    try 0 import PLAN.md
    feature Store "Drop that orders table"
    try 0 import PLAN.md
    has "$(tasks)" $'3 ready Mow the lawn\n4 held Drop that orders table'
}

@test "a second folder with its own heading has its own tasks" {
    mkdir a b
    feature "Service A" Build Deploy
    cp PLAN.md a/tasks.md
    sed 's/ A$/ B/' PLAN.md >b/tasks.md
    try 0 import a
    finish 1 2
    try 0 import b
    has "$(tasks)" $'3 ready Build\n4 ready Deploy'
}

@test "plans on standard input that share only their first line are two" {
    for work in Cart Login; do
        feature Plan "$work"
        try 0 plan - --yes -- model <PLAN.md
    done
    same "$(tasks)" $'1 ready Cart\n2 ready Login'
}

next_section_gets_its_tests() { # next_section_gets_its_tests ARGUMENT...
    printf '%s\n' '# TODO' '## Cart' '- [ ] Build cart' '- [ ] Write tests' '- [ ] Update docs' >PLAN.md
    answers '{"common": "1-2", "tasks": [{"id": 1, "title": "Build cart", "lines": 3},
        {"id": 2, "title": "Write tests", "lines": 4}, {"id": 3, "title": "Update docs", "lines": 5}]}'
    try 0 "$@"
    finish 1 2 3
    sed -i 's/Cart/Login/; s/cart/login/' PLAN.md "$TOP/answer"
    for _ in first again; do
        try 0 "$@"
        same "$(tasks | tail -n +4 | cut -d ' ' -f 2- | sort)" $'ready Build login\nready Update docs\nready Write tests'
    done
}

@test "import: a section that replaces a finished one gets all its steps" {
    next_section_gets_its_tests import PLAN.md
}

@test "plan: a section that replaces a finished one gets all its steps" {
    next_section_gets_its_tests plan PLAN.md --yes --split-again -- model
}
