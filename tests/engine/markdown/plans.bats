#!/usr/bin/env bats
# plans.bats - task lists as people and their tools write them.

load ../../support/helpers

setup() {
    program_alone
    in_workspace
}

# Imports standard input. A second import must change nothing.
plan() {
    cat >plan.md
    try 0 import plan.md --json
    strata import plan.md --json | jq -e '.data | .added + .changed == 0'
}

# column FIELD EXPECTED: the field of all tasks, as JSON
column() {
    same "$(strata list --all --json | jq -c "[.data | sort_by(.seq)[].$1]")" "$2"
}

notes() {
    strata show "$1" --json | jq -r .data.data
}

@test "boxes in any spelling" {
    plan <<'END'
3) [X] a
-[ x ] b
+ [✔️] c
* \[ ] d
- []e
- [In Progress] f
- [-] g
- ☐ h

> - [!] i

[x] j
END
    column title '["a","b","c","d","e","f","g","h","i","j"]'
    column state '["done","done","done","ready","ready","in_progress","cancelled","ready","failed","done"]'
    json '.data.unread == []'
}

@test "status and priority words, in a table without outer pipes" {
    plan <<'END'
The state of things:
TASK | **status** | Prio
-|-|-
a | ✅ | 🔴 HIGH
b | Merged in May | low
c | ⏳ not-started | P0 (now)
d | Pending approval | Medium
e | **Blocked** (no parts) | soon
f | Prüfung | –
END
    column state '["done","done","ready","pending_approval","blocked","prüfung"]'
    column priority '[1,3,0,2,2,2]'
    same "$(notes 5)" $'status: **Blocked** (no parts)\nPrio: soon'
}

@test "Kiro: numbered steps, their parts, optional steps and requirements" {
    plan <<'END'
# Implementation Plan

- [x] 1. Set up the kiln
  - Level the floor
  - _Requirements: 1.1, 2.3_

- [-] 2. Fire the pots
- [-] 2.1 Stack the
      shelves
  - [ ]* 2.1.1 Count the pots
- [ ] 2.2 Light the fire
END
    column title '["1. Set up the kiln","2. Fire the pots","2.1 Stack the shelves","2.1.1 Count the pots","2.2 Light the fire"]'
    column parent '[null,null,2,3,2]'
    column depends '[[],[],[],[3],[3]]'
    same "$(notes 1)" $'- Level the floor\n- _Requirements: 1.1, 2.3_'
}

@test "Spec Kit: front matter, labels, and dependencies in the title; a second plan has its own T001" {
    plan <<'END'
---
description: "Tasks"
status: draft
---
# Tasks: Ferry
**Prerequisites**: plan.md

## Phase 1: Setup
- [X] T001 Build the pier
- [ ] T002 [P] [US1] Hire a boat in src/__init__.py
- [ ] T003 [P] Print tickets (depends on T001, T002)

---
## Phase 2
- [ ] T004 Sail (after T001-T003)
END
    column depends '[[],[],[1,2],[1,2,3]]'
    has "$(strata show 2)" "T002 [P] [US1] Hire a boat in src/__init__.py"
    plan <<<'- [ ] T001 Build a bridge'
    json '.data.added == 1'
}

@test "task-master: its table" {
    plan <<'END'
| ID | Title | Status | Priority | Dependencies | Complexity |
| :- | :- | :- | :- | :- | :- |
| 1 | Plough | ✓&nbsp;done | high | None | ● 4 |
| 2 | Sow | ○&nbsp;pending | low | 1 | N/A |
| 2.1 | Buy seed | ►&nbsp;in-progress | - | None | N/A |
| 2.2 | Spread it | x&nbsp;cancelled | - | 1 | N/A |
END
    column state '["done","waiting","in_progress","cancelled"]'
    column depends '[[],[1],[],[3]]'
    column parent '[null,null,2,2]'
}

@test "task-master: its files, old and new" {
    plan <<'END'
# Task ID: 7
# Title: Harvest
# Status: pending
# Dependencies: None
# Priority: high
# Details:
Wait for dry weather.

# Subtasks:
## 1. Mow [done]
### Dependencies: None
## 2. Thresh [pending]
### Dependencies: 7.1
END
    plan <<'END'
# Task ID: 8

**Title:** Bake

**Status:** pending

**Dependencies:** 7 ✓

## Subtasks

### 8.1. Knead

**Status:** done
**Dependencies:** None
END
    column title '["Harvest","1. Mow","2. Thresh","Bake","8.1. Knead"]'
    column depends '[[],[],[2],[1],[]]'
    column parent '[null,1,1,null,4]'
    has "$(notes 1)" "Wait for dry weather."
}

@test "a TASKS.md of agents: sections, fields, and the status of the document" {
    plan <<'END'
# Tasks
**Status:** Active

## P0
- [ ] Mend the roof
  - **ID**: roof
  - **Blocks**: Sweep and mop
## 🚧 In Progress
- [ ] Dry the attic
  Owner: @bob
  - **Blocked by**: roof
## To do
- Sweep and mop
- Move in
  - Depends on:
    - `roof`
    - dry the attic
## Done
- None
END
    column state '["ready","in_progress","waiting","waiting"]'
    column depends '[[],[1],[1],[1,2]]'
    column priority '[0,2,2,2]'
    column agent '["","bob","",""]'
}

@test "headings as tasks, with fields before the status; each table has its own numbers" {
    plan <<'END'
## Task 1: Spin
Priority: low
Status: todo
---
## Task 2: Weave
- Requires: Task 1
- Status: todo
## More
| # | Task | Status | After |
|-|-|-|-|
| 1 | Cut | | |
| 2 | Pin | | |
| 3 | Sew | | 1 & 2 |
END
    column depends '[[],[1],[],[],[3,4]]'
    column priority '[3,2,2,2,2]'
}

@test "an issue: templates, code, details and links" {
    plan <<'END'
<!-- Copy this:

- [ ] template
-->
- [ ] [Fix it](http://example.org/1) <!-- soon -->
  ```sh
  - [ ] code
  ```
- [ ] ~~Not needed~~

<details><summary>More</summary>
- [x] #12
</details>
END
    column title '["[Fix it](http://example.org/1)","~~Not needed~~","#12"]'
    column state '["ready","cancelled","done"]'
    same "$(notes 1)" $'```sh\n- [ ] code\n```'
}

@test "what is left out is reported with its line" {
    plan <<'END'
- [ ] one
  - Needs: a ladder of 2 m
- [?] two
- ✅ three
- [ ]

Text.

    - [ ] four

<!-- no end
- [ ] five
END
    json '.data.added == 1 and [.data.unread[] | [.from, .to]] == [[2,2],[3,3],[4,4],[5,5],[9,9],[11,12]]'
    has "$(notes 1)" "a ladder of 2 m"
    try 0 import plan.md
    has "$stderr" "plan.md, line 3 was not read as a task, only as text: an unknown kind of checkbox"
}

@test "round trip: the lines of the queue are a plan with the same tasks" {
    plan <<'END'
- [x] one, *with* [brackets] & `code`
- [ ] A-2: two [agent:bob] [channel:docs] [not_before:2031-01-02T03:04:05.000Z]
  - [on hold] three (high priority)
- [~] four (depends on A-2)
- [!] five
END
    strata view add queue
    mkdir ../again && cd ../again && strata init --new
    plan < <(grep -v strata: ../work/QUEUE.md)
    strata view add queue
    diff QUEUE.md ../work/QUEUE.md
    same "$(grep -c seq: QUEUE.md)" 5
}

@test "memory grows with the plan, and no faster" {
    [ -z "${STRATA_SANITIZE:-}" ] || skip "a sanitizer takes memory of its own"
    awk 'BEGIN { for (i = 0; i < 40000; i++) print i % 2000 ? "Thirty bytes of text in a line" : "## Step " i "\nStatus: todo" }' >plan.md
    ulimit -d 65536
    try 0 import plan.md --dry-run --json
    json '.data.added == 20'
}

@test "colour codes and control characters are left out" {
    plan < <(printf -- '- [ ] \e[1;31mred\e(B\e[m\n\e[32m- [x] green\e[0m\n\f\n- [ ] last\x1a')
    column title '["red","green","last"]'
    try 0 import plan.md
    has "$stderr" "colour codes"
}

@test "several fields in a line, or in a table below a heading; their remarks stay" {
    plan <<'END'
## A-1: Shear
**Size:** M | **Priority:** P0 | **Status:** todo
## A-2: Card
Status: blocked (no comb) · Owner: bob · Depends on: A-1
## A-3: Dye
| | |
|-|-|
| **Status** | ⬜ todo |
| Depends on | A-2 (only the white wool) |
## Tools
| Part | Choice |
|-|-|
| State | a ledger |
END
    column state '["ready","blocked","waiting"]'
    column depends '[[],[1],[2]]'
    column priority '[0,2,2]'
    column agent '["","bob",""]'
    has "$(notes 2)" "no comb"
    has "$(notes 3)" "only the white wool"
}

@test "a table with labels as tasks, a subheading, and states that only look done" {
    plan <<'END'
| Task | Description | Status |
|-|-|-|
| T1 | Dig | ✅ SHIPPED |
| **Later** | | |
| T2 | Plant | ✗ |
| Water | Each day | Done except for the beans |
END
    column title '["Dig","Plant","Water"]'
    column key '["T1","T2","Water"]'
    column state '["done","held","done_except_for_the_beans"]'
}

@test "remarks in a title count if their value fits" {
    plan <<'END'
- [ ] T1 a
- [ ] T2 b — depends on T1
- [ ] T3 c [Depends: [T1](a.md)] [Priority: High]
- [ ] T4 d (P3, blocked by T1 through T4)
- [ ] 5. e (requires T2)
- [ ] retry (after 5 minutes) a call (id: string) that fails (status: 404)
- [ ] **P0** g (BLOCKED)
- [ ] [priority:4] raise the version (major)
END
    column depends '[[],[1],[1],[1,2,3],[2],[],[],[]]'
    column priority '[2,2,1,3,2,2,0,4]'
    column 'state[:1]' '["r","w","w","w","w","r","b","r"]'
    hasnt "$(strata list --json)" '"string"'
}

@test "in a numbered list, a dependency on 1 means step 1" {
    plan <<<$'- [ ] 1. a\n- [ ] 2.1 b\n- [ ] 2.2 c\n  - _Depends: 1_'
    column depends '[[],[],[1,2]]'
}

@test "a heading counts for the sections within it" {
    plan <<'END'
## Blocked
### Roof
- [ ] a
## Cancelled
- [ ] b
## Dropped frames
- [ ] c
## In review
- [ ] d
## Review
- It went well.
END
    column state '["blocked","cancelled","ready","in_review"]'
}

@test "headings and boxes that only look like tasks are reported" {
    plan <<<$'## T-1 a\nText\n## T-2 b\n- [ ] c\n## 3. More\n**[ ] d**'
    json '[.data.unread[].from] == [1, 6]'
    plan <<<$'~~~markdown\n- [ ] a\n~~~'
    has "$output" "remove its fences"
}

@test "an import says if it reopens a task, or replaces its title" {
    plan <<<$'- [x] a\n- [ ] T-1: b'
    try 0 import - --dry-run <<<$'- [ ] a\n- [ ] T-1: of another plan'
    has "$stderr" '#1 "a": state was done, now ready'
    has "$stderr" '#2 "T-1: of another plan": new title'
}
