#!/usr/bin/env bats
# structure.bats - the tasks and the order that an import takes from the plain structure of a plan.
# shellcheck disable=SC2154 # bats sets $stderr

load ../../support/helpers
load task_lists

# ready EXPECTED: the numbers of the tasks that agents can get now
ready() {
    same "$(strata ready --json | jq -c '[.data[].seq] | sort')" "$1"
}

finish() {
    strata claim "$1"
    strata 'done' "$1"
}

@test "headings such as Task 2 are tasks, with their text and their fields" {
    plan <<'END'
# Plan: a rain gauge
## Context
We read it by hand.
## Task 1: Store the readings
Add a table.
### Step 1: Name it
## Task 2: Show the totals
**Files:**
- Depends on: Task 1
## Task 3: Buy the gauge ✅
## S3 bucket
END
    column title '["Task 1: Store the readings","Task 2: Show the totals","Task 3: Buy the gauge ✅"]'
    column state '["ready","waiting","done"]'
    same "$(notes 1)" $'Add a table.\n### Step 1: Name it'
}

@test "a heading that explains a listed task does not double it" {
    plan <<<$'- [ ] Task 1: dig\n- [ ] fill\n## Task 1: dig deep\nText\n## Task 2: Fill\nText'
    column title '["Task 1: dig","fill"]'
    json '[.data.unread[].from] == [3, 5]'
}

@test "the numbered steps of a task run one after the other, and two tasks side by side" {
    plan <<'END'
### Task 1: Ring twice
- [ ] **Step 1: Write a test**
- [ ] **Step 2: Make it pass**
- [ ] **Step 3: Commit**
### Task 2: Blink
1. [x] Buy a lamp
2. [ ] Wire it
3. [ ] Try it
### Task 3: Knock
- [x] Lift the hand
END
    column group '[true,false,false,false,true,false,false,false,false,false]'
    ready '[2,7]'
    finish 2
    ready '[3,7]'
    finish 3
    finish 4
    column 'state[:1]' '["d","d","d","d","w","d","r","w","d","d"]'
}

@test "steps whose order the file states get no other" {
    plan <<<$'- [ ] 1. Pots\n  - [ ] 1.1 Throw\n  - [ ] 1.2 Mix\n  - [ ] 1.3 Glaze (depends on 1.2)'
    ready '[2,3]'
}

@test "a task and its subtasks are not handed out together" {
    plan <<'END'
- [ ] Build the dimmer
  - [ ] Create the file
  - [ ] Accept a level
- [ ] Build the switch
  - [x] Buy it
- [ ] T7 Lay the cable
  - [ ] Test it (depends on T7)
  - [ ] Label it
END
    ready '[2,3,4,6]'
    finish 2
    finish 3
    column 'state[:1]' '["d","d","d","r","d","r","w","w"]'
}

@test "structure that contradicts the stated dependencies is not followed" {
    plan <<<$'- [ ] A-1: roof\n  - [ ] A-2: gutter (depends on A-3)\n- [ ] A-3: barrel (depends on A-1)'
    try 0 import plan.md
    has "$stderr" "its dependencies contradict its nesting"
    ready '[1]'
}

@test "Spec Kit: steps with [P] wait for the plain step before them" {
    plan <<'END'
## Phase 1: Setup
- [ ] T001 Create the project
- [ ] T002 [P] Add a linter
- [ ] T003 [P] Add a formatter
## Phase 2: Core
- [ ] T004 Write the rudder
END
    ready '[1]'
    finish 1
    ready '[2,3]'
}

@test "marks count in any letter case, but not in code or if they are prose" {
    plan <<<$'[SEQ:7] [Agent:packer] pack\n\n- [ ] [Seq:8] [DEPENDS:7] load `m[Key:x]`\n- [ ] rest [PRIORITY:never]'
    # shellcheck disable=SC2016 # the backquotes are Markdown
    column title '["pack","load `m[Key:x]`","rest [PRIORITY:never]"]'
    column depends '[[],[1],[]]'
    column agent '["packer","",""]'
}

@test "phases wait for each other only with --in-phases, which the note names" {
    for heading in 'Phase ' 'Milestone ' ''; do
        mkdir "../w$heading"
        cd "../w$heading"
        strata init --new
        printf '## %s1: Dig\n- [ ] a\n- [ ] b\n## %s2: Fill\n- [ ] c\n  - [ ] d\n' "$heading" "$heading" >plan.md
        try 0 import plan.md
        has "$stderr" --in-phases
        ready '[1,2,4]'

        try 0 import plan.md --in-phases
        finish 1
        ready '[2]'
        finish 2
        ready '[4]'
    done
}

@test "--in-phases follows the numbers of tasks if there is nothing else" {
    printf '1. [ ] a\n2. [ ] b\n' >plan.md
    try 0 import plan.md --dry-run
    has "$stderr" --in-phases
    try 0 import plan.md --in-phases
    ready '[1]'
}

@test "an import names strata plan if it finds no task, or no order in a long plan" {
    echo "Let us count the birds." >idea.md
    try 0 import idea.md
    has "$stderr" "strata plan CLIENT"

    printf -- '- [ ] job %s\n' a b c d e f g h >long.md
    try 0 import long.md --dry-run
    has "$stderr" "strata plan CLIENT"

    echo "  Depends on: job a" >>long.md
    try 0 import long.md --dry-run
    hasnt "$stderr" "strata plan"
}

@test "a repeated id is named" {
    plan <<<$'- [ ] PR-1: dig\n- [ ] PR-1: fill\n## Task 4: a\n## Task 4: b'
    json '[.data.unread[] | select(.why | test("earlier task has the id")).from] == [2, 4]'
}

@test "steps below one heading run one after the other, though no task is above them" {
    plan <<<$'# CSV\n## Step 1: Test\na\n## Step 2: Implement\nb\n# Config\n- [ ] 1.1 Add\n- [ ] 1.2 Test\n- [ ] 2.1 Tell'
    column depends '[[],[1],[],[3],[]]'
}

@test "--in-phases claims no order that it has not set" {
    printf '## Progress\n- [ ] (2026-02-02) Write\n- [ ] (2026-02-02) Verify\n' >plan.md
    try 0 import plan.md --in-phases
    has "$stderr" "--in-phases adds no order"
}

@test "a check mark within the words of a heading does not finish it" {
    plan <<<$'## Task 1: Show a ✅ at the end\n## ✅ Task 2: b\n## Task 3: ✅ c\n## Task 4: d ✅ (May)\n## Task 5: e ✅ DONE'
    column state '["ready","done","done","done","done"]'
}

@test "what may be meant in another way is named" {
    cat >plan.md <<'END'
## Task 1: Build it
Write all of it.
- [x] Ask Ann
## Backlog
| Task | Priority | Description |
|--|--|--|
| T-7 | low | Add references |
## Milestones
- [ ] Add references (T-7)
- [x] Write B

Never touch the database.
END
    try 0 import plan.md
    has "$stderr" "line 1: \`Task 1: Build it\` is done, since"
    has "$stderr" "line 9: a row of a table has the id \`T-7\` too"
}
