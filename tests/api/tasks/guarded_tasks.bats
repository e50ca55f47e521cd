#!/usr/bin/env bats
# guarded_tasks.bats - a review, a question or a pause outlasts imports, moves and conflicts.
# shellcheck disable=SC2154 # try() sets $stderr

load ../../support/helpers
load ../../support/mcp

setup() {
    program_alone
    in_workspace
    echo '- [ ] fix the parser' >../PLAN.md
    strata import ../PLAN.md >/dev/null
}

task_has() { # task_has FIELD VALUE
    same "$(strata show 1 --json | jq -r ".data.$1")" "$2"
}

as_script() {
    env -u STRATA_AGENT "$STRATA" "$@"
}

ask() {
    strata claim 1 >/dev/null
    try 0 release 1 --ask "may I?"
}

second_copy() {
    mkdir ../other
    strata init ../other --name laptop >/dev/null
    strata --dir ../other merge-state "$PWD/.strata" >/dev/null 2>&1
}

take_second_copy() {
    strata merge-state ../other/.strata >/dev/null
}

@test "a once-only rule holds while another copy lifts it" {
    person 0 rules --once-tool mcp__mail__send
    second_copy
    person 0 rules --once-tool mcp__mail__send --needs-approval
    person 0 --dir ../other rules --once-tool mcp__mail__send --lift
    take_second_copy

    run strata hook pre-tool <<<'{"session_id":"s","tool_name":"mcp__mail__send","tool_use_id":"1","tool_input":{}}'
    has "$output" "approv"
}

@test "of two once-only rules the stricter counts, whichever is later" {
    second_copy
    person 0 rules --once-tool first --needs-approval
    person 0 --dir ../other rules --once-tool first --key-from to
    person 0 --dir ../other rules --once-tool second --key-from to
    person 0 rules --once-tool second --needs-approval
    take_second_copy

    try 0 rules --json
    json '[.. | objects | select(has("needs_approval")) | .needs_approval] == [true, true]'
}

@test "a review and a limit hold while another copy lifts them" {
    second_copy
    person 0 rules --review --at-once 1
    person 0 --dir ../other rules --no-review --at-once 5
    take_second_copy

    try 0 rules --json
    json '.data[0] | [.review, .at_once] == [true, 1]'
    try 4 fact set strata:rules review no
    try 4 rules --no-review
    try 0 "done" 1
    task_has state review
}

@test "an import does not finish the importer's own work without its review" {
    person 0 rules --review
    echo '- [x] fix the parser' >../PLAN.md
    try 0 claim 1
    try 0 import ../PLAN.md
    has "$stderr" "needs a review"

    try 0 "done" 1
    try 0 import ../PLAN.md
    has "$stderr" "needs a review"
    task_has state review

    STRATA_AGENT=bob try 0 import ../PLAN.md
    task_has state "done"
}

@test "an open question outlasts an import, and what an agent does to its task" {
    ask
    try 0 import ../PLAN.md
    try 0 import ../PLAN.md --overwrite
    has "$stderr" "the answer to its question"
    try 4 update 1 --state open
    try 4 update 1 --state blocked
    try 4 update 1 --reopen
    tool plan '{"id": "1", "action": "reopen"}'
    has "$output" "is waiting for an operator's answer"

    try 0 update 1 --priority 0
    has "$(strata pending)" "may I?"
}

@test "a script or a view opens a task with a question, and a comment says so" {
    ask
    run as_script update 1 --state open
    has "$output" "ends without an answer"
    has "$(strata show 1)" "withdrawn without an answer"

    ask
    strata view add queue >/dev/null
    sed 's/ \[state:asking\]//' QUEUE.md >../edited
    cp ../edited QUEUE.md
    try 0 status
    same "$(strata show 1 | grep -c "withdrawn without an answer")" 2
}

@test "only a person moves a task out of a channel that a person has paused" {
    try 0 update 1 --channel deploy
    person 0 pause --channel deploy
    person 0 pause --channel release
    try 4 update 1 --channel web
    has "$stderr" "has paused channel deploy"

    strata view add queue >/dev/null
    sed 's/ \[channel:deploy\]//; s/\[seq:1\]/[seq:1] [channel:web]/' QUEUE.md >../edited
    cp ../edited QUEUE.md
    try 5 claim 1
    has "$stderr" "only an operator can move 1"

    try 0 update 1 --channel release
    person 0 update 1 --channel web
    try 0 pause --channel web
    try 0 update 1 --channel docs
}

@test "an agent lifts no rule for reviews but its own, and a script any" {
    try 0 rules --review
    try 0 rules --no-review

    person 0 rules --review
    try 4 rules --no-review
    try 4 rules --channel default --no-review
    try 0 claim 1
    try 4 update 1 --no-review
    has "$stderr" "your own work"

    as_script rules --no-review
    try 0 "done" 1
    task_has state "done"
}

@test "an import leaves out the facts that name the tasks of another workspace" {
    ask
    try 0 add brief --every 1h
    strata export --output ../facts.jsonl >/dev/null 2>&1

    mkdir ../foreign
    cd ../foreign
    strata init --new >/dev/null
    strata add other >/dev/null
    try 0 release 1 --ask "which port?"
    person 0 import ../facts.jsonl
    has "$output" "left out: strata:questions 1"
    has "$(strata pending)" "which port?"
    run strata fact get strata:schedule rules
    hasnt "$output" "#2"
}

@test "neither a fact nor a view stops the recurring tasks" {
    try 0 add brief --every 1h
    try 4 fact unset strata:schedule
    try 4 fact unset strata:schedule changed_at
    try 4 fact set strata:schedule rules none
    has "$stderr" "stop recurring tasks"

    strata view add facts >/dev/null
    grep -v 'strata:schedule | rules' FACTS.md >../edited
    cp ../edited FACTS.md
    try 0 status
    has "$stderr" "stop recurring tasks"
    has "$(strata fact get strata:schedule rules)" "#2"
    try 0 update 2 --every 2h
}

@test "an exemption from a check does not count while another copy removes it" {
    git init -q -b main .
    person 0 rules --check false
    person 0 rules --channel default --check true
    second_copy
    person 0 --dir ../other rules --channel default --check ""
    person 0 rules --channel default --check none
    take_second_copy

    try 0 "done" 1 --no-code
    task_has state landing
}
