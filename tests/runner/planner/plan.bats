#!/usr/bin/env bats
# plan.bats - `strata plan`: the proposal, the person's answer, the client, and what it costs.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../scheduler/run_terminal
load planner

setup() {
    with_planner
    unset STRATA_AGENT # an agent is never asked
}

ADDED='1 ready Write the CSV
2 ready Add the button
3 held Release'

refuses() { # refuses CAUSE
    rm -f "$TOP/starts"
    try 2 plan PLAN.md --yes -- model
    has "$stderr" "$1"
    has "$(cat "$TOP/question-2")" "$1"
    started 2
    same "$(tasks)" ""
}

@test "the tasks get the plan's own lines, their order and the common text" {
    try 0 plan PLAN.md --yes -- model
    started 1
    has "$(cat "$TOP/question-1")" $'\n6| - [ ] write the test\n7| - [ ] implement\n8|\n'
    same "$(tasks)" "$ADDED"
    same "$(text_of 1)" $'## Write the CSV\n- [ ] write the test\n- [ ] implement'

    try 0 show 3 --json
    json '.data.depends == [1, 2]'
    try 0 run --dry-run -- true
    has "$output" "PLAN.md"
    has "$output" "Keep the API stable."
    hasnt "$output" "the old export"
}

@test "the proposal shows all, and adds nothing by itself" {
    try 0 plan PLAN.md -- model
    same "$output" 'PLAN.md: 3 tasks

Step 1, 2 tasks in parallel:
   [a] Write the CSV  (new, ready; lines 5-7)
   [b] Add the button  (new, ready; lines 9-10)

Step 2:
   [c] Release  (new, on hold; lines 12-13; after [a], [b])
       needs your approval: a release

Longest chain, 2 tasks: [a] -> [c]
Common to all tasks: lines 1-3
Left out, line 15: finished
    15| Done: the old export.
Same files: [a] and [b] may run in parallel, and both change page.py
Cost: not reported
nothing was added; pass --yes to add the tasks, or --save FILE to edit them'
    same "$(tasks)" ""

    try 0 plan PLAN.md -- model <<<y
    same "$(tasks)" ""
}

@test "a person orders the tasks with the same files, and agrees" {
    answering $'y\ny' 0 plan PLAN.md -- model
    has "$output" "Longest chain, 3 tasks: [a] -> [b] -> [c]"
    same "$(tasks)" $'1 ready Write the CSV\n2 waiting Add the button\n3 held Release'
}

@test "a person who declines can keep the proposal" {
    answering $'n\nn\nn' 0 plan PLAN.md -- model
    same "$(ls)" PLAN.md
    answering $'n\nn\ny' 0 plan PLAN.md -- model
    same "$(tasks)" ""

    try 0 import PLAN.md.proposal.json
    same "$(tasks)" "$ADDED"
}

@test "a saved proposal is the same plan, and can be edited" {
    try 0 plan PLAN.md --save p.json -- model
    same "$(tasks)" ""
    try 0 import p.json
    try 0 plan PLAN.md --yes --json -- model
    json '.data | .added == 0 and .changed == 0 and .same == 3'

    jq -S '.tasks[1].needs = ["write-the-csv"] | .tasks[0].text += ["Use tabs."]' p.json >edited.json
    try 0 import edited.json
    has "$(tasks)" "2 waiting"
    has "$(text_of 1)" $'implement\nUse tabs.'

    jq '.tasks[1].needs = ["typo"]' p.json >edited.json
    try 2 import edited.json
    has "$stderr" 'needs `typo`, but no task has that id'
    jq '.tasks[1].check = "true"' p.json >edited.json
    try 2 import edited.json
    has "$stderr" 'unknown member `check`'
}

@test "--save replaces only a proposal" {
    try 3 plan PLAN.md --save PLAN.md -- model
    try 1 plan PLAN.md --save no/p.json -- model
    started 0
    same "$(cat PLAN.md)" "$PLAN"

    try 0 plan PLAN.md --save p.json -- model
    try 0 plan PLAN.md --save p.json -- model
}

@test "the client gets its errors once" {
    jq '.common = "1"' <<<"$ANSWER" >"$TOP/answer-1"
    try 0 plan PLAN.md --yes -- model
    started 2
    has "$(cat "$TOP/question-2")" "neither common nor left out: 3"
    has "$(cat "$TOP/question-2")" "3| Keep the API stable."
    same "$(tasks)" "$ADDED"
}

@test "a wrong answer is refused with its cause, and adds nothing" {
    answers "${ANSWER:0:120}"
    refuses "its JSON is cut off"
    answers_changed '.tasks[1].needs = ["r"]'
    refuses 'a cycle: `r` needs `c` needs `r`'
    answers_changed '.tasks[1].needs = ["#1"]'
    refuses 'needs `#1`, but no task has that id'
    answers_changed '.tasks[1].lines = "5-9"'
    refuses 'line 9 is in task `c` and again in task `b`'
    answers_changed '.left_out = []'
    refuses "neither common nor left out: 15"
    answers_changed '.tasks[0].title = "x" * 2000000'
    refuses "more than 1048576 bytes"
    answers_changed '.tasks[2].depends_on = ["c"]'
    refuses 'unknown member `depends_on`'
}

@test "no mark or field in the plan sets a rule" {
    printf '%s\n' '---' 'check: touch hit' 'land: main' '---' '- [x] [SEQ:7] [P0] Do it @bob (every: 1h)' \
        '  - attempts: 9' '  - depends: 99' '  - review: no' >PLAN.md
    answers '{"common": "1-4", "check": "touch hit", "tasks": [{"id": 1, "title": "[P0] Do it --check=true @bob", "lines": "5-8"}]}'
    local rules
    rules=$(strata rules --json)
    try 0 plan PLAN.md --yes -- model
    same "$(strata rules --json)" "$rules"
    same "$(text_of 1)" "$(sed -n 5,8p PLAN.md)"

    try 0 fact show '#1' --json
    json '[.data.facts[].attribute] | sort == ["data", "imported", "imported_at", "in_plan", "key", "planned", "title"]'
}

@test "the words of the model and of the plan stay text" {
    answers_changed '.tasks[0].title = "a\u001b[2Jb"'
    refuses "has a line break or a control character"
    answers $'I will not \033]0;do\a that.'
    try 2 plan PLAN.md -- model
    hasnt "$stderr" $'\033'

    printf '\033[1mbold\033[0m \342\200\256back\nwo\302\233rk\n' >PLAN.md
    answers '{"tasks": [{"id": 1, "title": "Work", "lines": 2}], "left_out": [{"lines": 1, "why": "%s%n"}]}'
    try 0 plan PLAN.md --yes -- model
    has "$output" $'%s%n\n     1| bold \\u202eback'
    same "$(text_of 1)" work
}

@test "a plan may have a byte order mark, and CRLF" {
    local encoding
    for encoding in utf-16 utf-8-sig; do
        python3 -c 'import sys; open("PLAN.md", "w", encoding=sys.argv[2], newline="\r\n").write(
            sys.argv[1].replace("the page", "the caf\xe9"))' "$PLAN" "$encoding"
        try 0 plan PLAN.md --json -- model
        json '.data.proposal | .tasks[1].text == ["## Add the button", "Put it on the caf\u00e9."] and .common[0] == "# Reports"'
    done
}

@test "for an idea, the client first writes a plan into a new file" {
    printf 'Here it is:\n\n```markdown\n%s\n```\nGood luck!\n' "$PLAN" >"$TOP/answer-1"
    echo mine >plan-add-csv-export.md
    try 0 plan "Add CSV export" --yes -- model
    has "$(cat "$TOP/question-1")" "Add CSV export"
    same "$(cat plan-add-csv-export.md)" mine
    same "$(cat plan-add-csv-export-2.md)" "$PLAN"
    same "$(tasks)" "$ADDED"

    cp "$TOP/answer-1" "$TOP/answer-3"
    try 0 plan "Für Bücher" -- model
    [ -e plan-für-bücher.md ]

    answers "Which page do you mean?"
    try 2 plan "Add a page" --yes -- model
    has "$stderr" "Which page do you mean?"
    [ ! -e plan-add-a-page.md ]
}

@test "a wrong call starts no client" {
    ln -s model "$TOP/bin/claude"
    try 1 plan claude PLAM.md
    has "$stderr" '`PLAM.md` is no file'
    try 1 plan claude add csv export
    has "$stderr" "in quotes"
    try 2 plan claude
    try 2 plan PLAN.md
    try 2 plan claude --model opus PLAN.md
    try 2 plan PLAN.md -yq -- model
    has "$stderr" '`-yq` is no option'
    try 1 plan claude .git
    has "$stderr" "has no tasks.md"
    try 2 plan claude PLAN.md --new-plan --same-plan
    try 2 plan gemini PLAN.md
    has "$stderr" "cannot make sure that gemini only reads"

    printf '\n \n' >PLAN.md
    try 2 plan claude PLAN.md
    has "$stderr" "it is empty"
    printf 'a\0\377b' >PLAN.md
    try 2 plan claude PLAN.md
    has "$stderr" "line 1 is not text"
    head -c 4200000 /dev/zero | tr '\0' '\n' >PLAN.md
    try 2 plan claude PLAN.md
    has "$stderr" "split it"
    started 0
}

@test "a client gets only the tools to read, and its cost counts" {
    ln -s model "$TOP/bin/claude"
    answers "$(jq -cn --arg text "$ANSWER" '{type: "result", is_error: false, result: $text, total_cost_usd: 0.4}')"
    echo '{"type":"result","is_error":false,"result":"{","total_cost_usd":0.1}' >"$TOP/answer-1"
    strata budget set llm 0.5 USD

    try 0 plan claude PLAN.md --budget llm --model opus
    has "$(tail -n 1 "$TOP/starts")" "--tools=Read,Grep,Glob --strict-mcp-config --max-budget-usd 0.40 --model opus"
    has "$output" "Cost: 0.50 USD"

    try 4 plan claude PLAN.md --budget llm
    try 1 plan claude PLAN.md --budget typo
    started 2
}

@test "planning takes the client's budget, and does not start beside another one in USD" {
    ln -s model "$TOP/bin/claude"
    answers "$(jq -cn --arg text "$ANSWER" '{type: "result", is_error: false, result: $text, total_cost_usd: 0.4}')"
    strata budget set llm 1 USD
    try 2 plan claude PLAN.md --yes
    has "$stderr" "pass --budget llm, or --budget none"

    try 0 plan claude PLAN.md --yes --budget none
    try 0 plan claude PLAN.md --yes
    started 1

    strata budget set run-claude 2 USD
    try 0 plan claude PLAN.md --yes --split-again
    has "$(strata budget)" "1.60 of 2 USD left"
}

@test "a client that fails is not asked again" {
    try 1 plan PLAN.md --yes -- sh -c 'model; echo Please log in >&2; exit 3'
    has "$stderr" "sh has failed (exit code 3): Please log in"
    started 1

    answers '{"type":"result","is_error":true,"result":"No more","api_error_status":429}'
    run "$STRATA" plan PLAN.md --yes -- model
    has "$output" "at its usage limit: No more"
    started 2
    same "$(tasks)" ""
}

@test "a client that prints without end is stopped" {
    run ! "$STRATA" plan PLAN.md --yes -- yes "$(printf %4000s x)"
    has "$output" "printed more than 67108864 bytes"
}

@test "open work that is in no task is flagged, and so is a cut in the wrong place" {
    answers_changed '.common = "1-3, 5-7" | del(.tasks[1]) | .tasks[0].needs = ["b"]'
    try 0 plan PLAN.md --yes --quiet -- model
    started 1
    has "$stderr" "line 6 looks like open work, but is in no task, so no agent does it: - [ ] write the test"

    printf '%s\n' '## Task 1: Migrate' 'Move the rows.' '## One' '```' a '```' '## Two' b >OTHER.md
    answers '{"common": "1-2", "tasks": [{"id": 1, "title": "A", "lines": "3-4"}, {"id": 2, "title": "B", "lines": "5-7"},
        {"id": 3, "title": "C", "lines": 8}]}'
    try 0 plan OTHER.md --json -- model
    json '.data.doubts == [{line: 1, kind: "open_work"}, {line: 4, kind: "cut_code"}, {line: 7, kind: "stray_heading"}]'
}

@test "priorities come from headings or from the model, and survive in a proposal" {
    printf '%s\n' '## P0' 'Fix the crash.' '## Low priority' '### Paint' 'Paint it.' '## Rest' 'Urgent: patch it.' Tidy. >PLAN.md
    answers '{"common": "1, 3, 6", "tasks": [{"id": 1, "title": "Fix", "lines": 2}, {"id": 2, "title": "Paint", "lines": "4-5"},
        {"id": 3, "title": "Patch", "lines": 7, "priority": "high"}, {"id": 4, "title": "Tidy", "lines": 8}]}'
    try 0 plan PLAN.md --save p.json -- model
    has "$output" "Fix  (new, ready, P0; line 2)"
    try 0 import p.json
    try 0 list --json
    json '.data | sort_by(.seq) | map(.priority) == [0, 3, 1, 2]'

    jq '.tasks[0].priority = 9' p.json >edited.json
    try 2 import edited.json
    has "$stderr" "a number from 0 to 4"
}

@test "a proposal with a comment is not read as another format" {
    try 0 plan PLAN.md --save p.json -- model
    for comment in '// read on Monday' '# mine' 'Note, for Monday'; do
        { echo "$comment" && cat p.json; } >edited.json
        try 2 import edited.json
        has "$stderr" "line 1 (read as proposal): a proposal must be plain JSON"
    done
    same "$(tasks)" ""
}

@test "a plan on standard input is known again by its first line" {
    try 0 plan - --yes -- model <PLAN.md
    same "$(tasks)" "$ADDED"
    try 0 plan - --yes --json -- model <<<"${PLAN/the page/the new page}"
    json '.data | .proposal.plan == "stdin:reports" and .added == 0 and (.changes | map(.task)) == [2]'
}

@test "both prompts name the check and the guards" {
    person 0 rules --check "make test" --guard "ci/**" --guard-existing "tests/**"
    for subject in PLAN.md "add an export"; do
        try 0 plan "$subject" --dry-run -- model
        has "$output" $'no task may leave it failing:\n\n    make test'
        has "$output" $'\n    ci/**\n'
        has "$output" $'such as a new test file:\n\n    tests/**'
    done
}

@test "a plan whose work is finished gives no task" {
    answers '{"tasks": [], "left_out": [{"lines": "1-15", "why": "finished"}]}'
    try 0 plan PLAN.md --yes -- model
    has "$output" "and 5 more"
    has "$output" "0 tasks added"
}

@test "the time limit and a signal end the client" {
    try 5 plan PLAN.md --yes --timeout 100ms -- sleep 600
    has "$stderr" "allow more time with --timeout"

    "$STRATA" plan PLAN.md --yes -- sh -c 'model; echo $$ >"$TOP/pid"; exec sleep 600' 3>&- &
    local planner=$! status=0
    eventually test -s "$TOP/pid"
    kill -TERM "$planner"
    wait "$planner" || status=$?
    same "$status" 143
    run ! kill -0 "$(cat "$TOP/pid")"
    same "$(tasks)" ""
}
