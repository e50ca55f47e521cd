#!/usr/bin/env bats
# holds.bats - the import reads no meaning into prose, and drops no hold.

load ../../support/helpers
load task_lists

@test "a line that may say that its task must wait is reported, and the task is held" {
    plan <<'END'
- [ ] a — **AWAITING_APPROVAL**
- [ ] b, awaiting approval
- [ ] c pending the owner's sign-off
- [ ] d (needs a human)
- [ ] e - do not start before Monday
- [ ] BLOCKED: f
- [ ] g #waiting
- [ ] h ON HOLD
- [ ] i [DRAFT]
- [ ] j — **DONE**
- [ ] k blocked by legal
- [ ] l (after the launch)
- [ ] ⏸️ m
- [ ] n | `BLOCKED`
- [ ] o
  - Blocked: no key
- [ ] p
  - Note: do not start yet
END
    column 'state' "$(jq -nc '[range(16) | "held"]')"
    json '[.data.unread[].from] == [range(1; 16), 17]'
    has "$output" "\`AWAITING_APPROVAL\` may mean that work must wait"
}

@test "'Blocked:' holds a task wherever it stands in its line" {
    plan <<'END'
- [ ] Deploy the site Blocked: no domain
- [ ] Answer the users, blocked: no login
- [ ] Order the ⚠️ **BLOCKED:** no money
- [ ] Mail the tasks → *Blocked*: no address
- [ ] Sort the post blocked: no
- [ ] Print "Blocked: try later"
END
    column 'state' '["held","held","held","held","ready","ready"]'
}

@test "titles about waiting hold nothing" {
    plan <<'END'
- [ ] Show a spinner while waiting for the server
- [ ] List the tasks that are blocked by a filter
- [ ] Add the `on hold` button and the "awaiting approval" label
- [ ] Draw all states (paused, running)
- [ ] Retry (after 5 minutes), and purge (once a day)
- [ ] Skip blank lines — **READY**
- [ ] Hold the lock longer
  - Blocked: no
  - Wait for the lock, then write
- [ ] [state:open] Sign (needs a pen)
- [x] Ship — awaiting approval
END
    column 'state[:1]' '["r","r","r","r","r","r","r","r","d"]'
    json '.data.unread == []'
}

@test "the type and scope of a commit's title are no field" {
    plan <<'END'
- [ ] chore(deps): bump the linter
- [ ] build(deps)!: drop version 16
- [ ] **chore(deps):** bump the parser
- [ ] T1 chore(deps): bump the compiler
- [ ] chore (deps): bump the linker
- [ ] deps: v2 of the client
- [ ] fix(blocked): show the reason
- [ ] feat(wip): limit each column
- [ ] fix(p1): read the meter
- [ ] feat(after-sale): send a survey
- [ ] fix: waiting for a lock never ends
- [ ] test(e2e): log in
- [ ] test(e2e): log out
END
    column state "$(jq -nc '[range(13) | "ready"]')"
    column priority "$(jq -nc '[range(13) | 2]')"
    json '.data.unread == []'
}

@test "a remark behind a commit's title still counts" {
    plan <<'END'
- [ ] T1 feat(cart): add a total [P1]
- [ ] T2 chore(deps): bump the linter (deps: T1)
- [ ] fix(cart): round it (needs a human)
- [ ] docs: blocked
END
    column state '["ready","waiting","held","held"]'
    column priority '[1,2,2,2]'
}

@test "dependencies anywhere in a line, in a heading, and below a heading" {
    plan <<'END'
- [ ] JOB-1 — a
- [ ] JOB-2 — b ~2h blocked-by:JOB-1 size:3
- [ ] JOB-3 — c after JOB-2
- [ ] JOB-4 — read the file after UTF-8 is checked
## Later (depends on JOB-1, JOB-3)
### Outside
- [ ] JOB-5 — e
## Inside
**Depends on:** JOB-4
- [ ] JOB-6 — f
## Other
- [ ] JOB-7 — g
END
    column depends '[[],[1],[2],[],[1,3],[4],[]]'
    json '.data.unread == []'
}

@test "a dependency that is not understood holds the task" {
    plan <<'END'
- [ ] a (depends on the weather)
- [ ] b
  - Needs: a permit
- [ ] [depends:99] c
END
    column state '["held","held","held"]'
    json '[.data.unread[] | [.from, .to]] == [[1,1],[3,4]]'
}

@test "a heading, a bold line or an introduction holds the tasks below it" {
    plan <<'END'
# Pending orders page
Do not start a task without a claim.
## Awaiting approval
- [ ] a
### Small
- [ ] b
## Pending
- [ ] c

**On hold:**
- [ ] d
## Roof
Do not start until it is dry.
- [ ] e
## Someday
- [ ] f
## Waiting room
- [ ] g
END
    column state '["held","held","ready","held","held","held","ready"]'
    json '[.data.unread[].from] == [3, 10, 13, 15]'
}

@test "a task with an id stays the same when its hold is lifted" {
    plan <<<'- [ ] JOB-2 — Roof — **AWAITING_APPROVAL**'
    plan <<<'- [ ] JOB-2 — Roof — **READY**'
    column state '["ready"]'
}

@test "an ordinary remark is no priority" {
    plan <<'END'
- [ ] raise the version (major)
- [ ] set the fan (high)
- [ ] solder the pins (P1 socket) and P0, P3
- [ ] a (low priority)
- [ ] [HIGH] b
- [ ] c — P0
## Ready (high priority)
- [ ] d
END
    column priority '[2,2,2,3,1,0,1]'
    plan <<<$'- [ ] prove e (P1)\n- [ ] prove f (P7)'
    column priority '[2,2,2,3,1,0,1,2,2]'
}

@test "placeholders and legends are reported, and are no tasks" {
    plan <<'END'
- `[x]` = finished
## Ready
- (Put new jobs here.)
- _No open tasks_
- [ ] *(none)*
- [ ] Add new tasks here
- [ ] <title>
- [ ] ...
- [ ] No retries for uploads
- [ ] (web) Fix the menu (again)
END
    column title '["No retries for uploads","(web) Fix the menu (again)"]'
    json '[.data.unread[] | [.from, .to]] == [[1,1],[3,8]]'
}

@test "acceptance criteria belong to their task" {
    plan <<'END'
- [ ] a
  - Done criteria:
    - [ ] it stands
  - [ ] a part
- [ ] b
  **Acceptance criteria:**
  - [x] it holds
- [ ] c
## Definition of done
- [ ] all is tested
## Task d
Status: todo
### Acceptance Criteria
- [ ] it shines
END
    column title '["a","a part","b","c","Task d"]'
    has "$(notes 1)" "[ ] it stands"
    has "$(notes 3)" "[x] it holds"
    has "$(notes 5)" "[ ] it shines"
    json '[.data.unread[].from] == [10]'
}

@test "records with ID and Title: nested, flat and as paragraphs" {
    plan <<'END'
The format:
- ID: J-0
- Title: an example
## Ready
- ID: J-1
  Title: a
  Status: blocked
- **Title:** b
  - **ID:** J-2
  - Depends on: J-1
## Done
- ID: J-3
- Title: c
- Runner: ann
- ID: J-4
- Title: d
## More
ID: J-5
Title: e
Status: todo

ID: J-6
Title: f
Status: done
END
    column title '["a","b","c","d","e","f"]'
    column key '["J-1","J-2","J-3","J-4","J-5","J-6"]'
    column state '["blocked","waiting","done","done","ready","done"]'
    has "$(notes 3)" "Runner: ann"
    json '[.data.unread[] | [.from, .to]] == [[2,3]]'
}

@test "no dependency of a long remark is lost" {
    plan < <(seq -f '- [ ] J-%g: a' 400 && echo "- [ ] last (depends on $(seq -s ', ' -f 'J-%g' 400))")
    try 0 show 401 --json
    json '.data.depends | length == 400'
}

@test "a line with 20,000 dependencies is read within a limit of processor time" {
    echo "- [ ] 2.1 a [depends:$(seq -s , 20000)]" >plan.md
    ulimit -t 10
    try 0 import plan.md --dry-run
}

@test "no-break spaces hide no hold" {
    plan < <(printf '[seq:1] [agent:ann] a, on hold\n' | sed $'s/ /\xc2\xa0/g')
    column state '["held"]'
    column 'title[:2]' '["a,"]'
}
