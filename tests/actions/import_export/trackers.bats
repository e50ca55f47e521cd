#!/usr/bin/env bats
# trackers.bats - the records of other trackers as tasks. The samples are the corpus of the fuzz target.

load ../../support/helpers

setup() {
    program_alone
    in_workspace
    samples=$BATS_TEST_DIRNAME/../../../fuzz/corpus/import_trackers
}

tasks() { strata list --all --limit 0 --json | jq -r '[.data[] | "\(.key) \(.state) P\(.priority)"] | join("; ")'; }
field() { strata show "$1" --json | jq -r ".data.$2"; }

@test "task-master: tags, subtasks and their dependencies" {
    try 0 import "$samples/taskmaster.json"
    same "$(tasks)" "1 done P1; 2 waiting P3; 2.1 ready P3; 2.2 waiting P3; shed/1 deferred P2"
    same "$(field 4 'depends[0]') $(field 4 parent) $(field 2 group) $(field 5 channel)" "3 2 true shed"
    has "$(field 2 data)" "count the rows"
}

@test "prd.json: passes, criteria, and the order of priorities" {
    try 0 import "$samples/prd.json" --in-order
    same "$(tasks)" "US-1 done P1; US-3 ready P4; US-2 waiting P4"
    has "$(field 2 data)" "- no weeds"
}

@test "GitHub: states, labels, dependencies and pull requests" {
    try 0 import "$samples/github.json"
    same "$(tasks)" "gh-1 ready P1; gh-2 cancelled P2; gh-3 waiting P2; gh-4 held P2; gh-5 held P2"
    has "$stderr" "it is a pull request"
    has "$stderr" "does not name all issues that block it"
}

@test "GitHub: blockers in a list below a heading, and short labels for priorities" {
    cat >issues.json <<'END'
[{"number":1,"title":"dig","labels":[{"name":"prio:p1"}],"body":"## Blocked by\n\nNone - start now"},
 {"number":2,"title":"rake","labels":[{"name":"priority: low"}],"body":"### Depends on\n\n_No response_"},
 {"number":3,"title":"sow","body":"## Blocked by\r\n\r\n- #1 (the bed)\r\n- [ ] #2\r\n\r\n## See\r\n- #4"},
 {"number":4,"title":"water","body":"**Blocked by:**\n- #1\n\nLike these:\n- #2"},
 {"number":5,"title":"weed","body":"## Dependencies\n- a hoe\n- Requires: #2 (soil first)\n- #1"},
 {"number":6,"title":"sell","body":"## Blocked by\n\nA permit"},
 {"number":7,"title":"rest","body":"Requires a chair.\n## Dependencies\n- Blocks: #9"},
 {"number":8,"title":"reap","body":"Blocked by #1 (the bed) and #2"}]
END
    try 0 import issues.json
    same "$(tasks)" "gh-1 ready P1; gh-2 ready P3; gh-3 waiting P2; gh-4 waiting P2; gh-5 waiting P2; gh-6 held P2; gh-7 ready P2; gh-8 held P2"
    same "$(field 3 'depends | length') $(field 4 'depends | length') $(field 5 'depends | length')" "2 1 2"
    has "$stderr" "A permit"
}

@test "Linear: the quote that guards a leading sign is no part of the text" {
    printf '%s\n' ID,Team,Title,Description,Status,Triaged "L-1,L,'@ann digs,'> deep,Todo," \
        "L-2,L,'tis time,'- rake,Todo," >linear.csv
    try 0 import linear.csv
    same "$(field 1 title)|$(field 1 data)" "@ann digs|> deep"
    same "$(field 2 title)|$(field 2 data)" "'tis time|- rake"
}

@test "Jira: links in repeated columns, parents by id, resolutions and flags" {
    try 0 import "$samples/jira.csv"
    same "$(tasks)" "G-1 waiting P1; G-2 ready P2; G-3 waiting P0; G-4 cancelled P3; G-5 held P2; G-6 done P2"
    same "$(field 2 parent) $(field 3 'depends | length')" "1 2"
}

@test "Linear: an unknown state or dependency holds the task until it is known" {
    try 0 import "$samples/linear.csv"
    same "$(tasks)" "L-1 ready P0; L-2 triage P2; L-3 held P3"
    has "$stderr" "depends on \`X-9\`"
    same "$(field 1 agent)" ann

    strata add other --key X-9
    try 0 import "$samples/linear.csv"
    same "$(field 3 state) $(field 3 'depends | length')" "waiting 2"
}

@test "Backlog.md: a directory and its single files are one plan" {
    mkdir -p backlog/{tasks,completed,drafts,archive/tasks}
    cp "$samples/backlog.md" backlog/tasks/back-2.md
    printf -- '---\nid: %s\ntitle: x\nstatus: %s\nassignee: []\n---\n' BACK-1 Done >backlog/completed/back-1.md
    printf -- '---\nid: %s\ntitle: y\nstatus: %s\n---\n' DRAFT-1 'To Do' | tee backlog/drafts/d.md >backlog/archive/tasks/d.md
    try 0 import backlog
    same "$(tasks)" "BACK-1 done P2; BACK-2 ready P1; DRAFT-1 held P2"
    same "$(field 2 agent) $(field 2 'depends[0]')" "ann 1"
    has "$(field 2 data)" "- [ ] #1 Six fish swim"

    try 0 import backlog/completed/back-1.md --json
    json '.data | .format == "backlog" and .same == 1'

    printf -- '---\nid: BACK-3\ntitle: a: b\n---\n' >backlog/tasks/back-3.md
    try 2 import backlog
    has "$stderr" "backlog/tasks/back-3.md, line 3"
}

@test "records with an id and a title are not taken for beads" {
    try 0 import - <<<$'{"id":"a","title":"a"}\n{"id":"b","title":"b","done":true}\n{"id":"c","title":"c","waiting_on":"legal"}'
    same "$(tasks)" "a ready P2; b done P2; c held P2"
}

@test "a spreadsheet with a title row, totals, colours, semicolons and UTF-16" {
    printf 'Garden\r\n\r\nTASK;DONE;After\r\nBuy, then dry;x;\r\n\033[32mSow\033[0m;;Buy, then dry\r\nTotal;;\r\n' | iconv -t UTF-16 >a.csv
    try 0 import a.csv
    same "$(tasks)" "Buy, then dry done P2; Sow ready P2"
}

@test "a comment above a plan, and a last comma" {
    try 0 import - <<<$'// garden\n{"tasks": [{"id": 1, "title": "a", "status": "done"},]}'
    same "$(tasks)" "1 done P2"
}

@test "a dry run shows each task, and writes nothing" {
    try 0 import "$samples/taskmaster.json" --dry-run
    [[ $output =~ add\ +2\.2\ +open\ +P3\ +Cover\ +\(subtask\ of\ 2,\ after\ 2\.1\) ]]
    same "$(tasks)" ""
}

@test "an unreadable file gets the cause and the nearest format" {
    head -c 200 "$samples/taskmaster.json" >cut.json
    try 2 import cut.json
    has "$stderr" "(read as taskmaster): not JSON"
    echo 'tasks: [a]' >plan.yaml
    try 2 import plan.yaml
    has "$stderr" "it is YAML, and the nearest format is"
}
