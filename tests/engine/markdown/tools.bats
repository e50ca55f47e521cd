#!/usr/bin/env bats
# tools.bats - the plans of Spec Kit and Kiro.

load ../../support/helpers
load task_lists

garden() {
    cat <<'END'
# Tasks: Garden
**Prerequisites**: plan.md
## Phase 1: Setup
- [ ] T001 Lay out the beds
- [ ] T002 Fill the beds
## Phase 2: Foundational (Blocking Prerequisites)
- [ ] T003 [P] Lay the pipe
- [ ] T004 [P] Build the fence
## Phase 3: User Story 1 - Beans (Priority: P1)
### Tests
- [ ] T005 [US1] Test the soil
### Implementation
- [ ] T006 [US1] Sow the beans
## Final checks
- [ ] Walk around
END
}

@test "Spec Kit: phases and steps are in order, and the id is the key" {
    plan < <(garden)
    column depends '[[],[1],[2],[2],[3,4],[5],[6]]'
    column priority '[2,2,2,2,1,1,2]'
    plan < <(garden | sed 's/\[ \] T001 .*/[x] T001 Lay out rows/')
    column 'state[:1]' '["d","r","w","w","w","w","w"]'
}

@test "Spec Kit: a step that is done early, or waits for a later one, breaks no order" {
    plan < <(garden | sed 's/\[ \] T002/[x] T002/; s/Test the soil/& (depends on T006)/')
    column depends '[[],[],[1],[1],[3,4,6],[3,4],[6]]'
}

@test "Spec Kit: wide phases need few links" {
    plan < <(for phase in 1 2; do echo "## Phase $phase" && seq -f "- [ ] T$phase%03g [P] a" 100; done)
    strata list --all --limit 0 --json | jq -e '[.data[].depends[]] | length < 300'
    same "$(strata ready --limit 0 --json | jq '.data | length')" 100
}

@test "Kiro: an optional step is marked, and its group ends without it" {
    plan <<'END'
- [ ] 1. Fire the pots
  - [ ] 1.1 Light the fire
  - [ ]* 1.2 Count the pots
- [ ] 2. Checkpoint - look at the pots
END
    same "$(notes 3)" "Optional part of step 1."
    column state '["waiting","ready","waiting","waiting"]'
    strata claim 2
    strata 'done' 2
    column state '["done","done","ready","ready"]'
}

@test "Kiro: each wave waits for the one before it" {
    plan <<'END'
- [ ] 1. Pots
  - [ ] 1.1 Throw
  - [ ]* 1.2 Count
  - [ ] 1.3 Fire
- [ ] 2. Build a kiln
## Task Dependency Graph
```json
{ "waves": [
  { "id": 0, "tasks": ["1.1", "2"] },
  { "id": 1, "tasks": ["1.2"] },
  { "id": 2, "tasks": ["1.3"] } ] }
```
END
    column depends '[[],[],[2,5],[2,5],[]]'
    json '.data.unread == []'
}

@test "boxes as code, in a list and in a table" {
    plan <<'END'
1. `[x]` a
2. `[ ]` b

| Status | Task |
|-|-|
| `[/]` | c |
END
    column state '["done","ready","in_progress"]'
}
