#!/usr/bin/env bats
# texts.bats - an import drops no text: it is in a task, or common to all, and the briefs have it.
# shellcheck disable=SC2154 # bats sets $stderr

load ../../support/helpers
load task_lists

pond() {
    mkdir -p docs
    cat >docs/pond.md <<'END'
# Pond pump

Goal: stop the pump when the water freezes.

## Frost sensor

<!-- a remark for the author -->
- [ ] Add the check

## Rules

- Never edit the folder vendor, whose key is hunter2-hunter2.
END
    try 0 import docs/pond.md
}

brief() {
    try 0 run --dry-run -- cat
}

stored() {
    strata export | jq -r 'select(.entity == "strata:plans" and (.attribute | startswith("file.") | not)).value'
}

@test "text and code at the margin belong to the task above them, and comments to none" {
    plan <<'END'
- [ ] **Step 1: Write the timer**

Keep the unit in seconds. <!-- not this -->

```python
def boil():
    return 217


boil()
```

<!-- nor
this -->
- [ ] **Step 2: Run the tests**

- one of them is slow

## Later notes

For all.
END
    same "$(notes 1)" $'Keep the unit in seconds. \n\n```python\ndef boil():\n    return 217\n\n\nboil()\n```'
    same "$(notes 2)" "- one of them is slow"
    same "$(stored)" $'## Later notes\n\nFor all.'
}

@test "a paragraph after the last item is for all tasks" {
    plan <<'END'
- [ ] Build the catalogue

It has three pages.

- [ ] Build the cart
  - [ ] Add the button

  It has one.

Leave the schema alone:
- no new tables
END
    same "$(notes 1)" "It has three pages."
    same "$(notes 2)" "It has one."
    same "$(stored)" $'Leave the schema alone:\n- no new tables'
}

@test "where tasks have boxes, the list of a paragraph is text" {
    plan <<'END'
## In Progress
- [ ] Build the server

It runs.

- Logins work

## Ready
These are in order.

- Write the manual
- [ ] Draw the map
- Pick a name

## Done
**Friday:**

- Scores are saved
END
    column title '["Build the server","Write the manual","Draw the map","Pick a name"]'
}

@test "a brief has the file, the headings and the common text, and show points to them" {
    pond
    brief
    has "$output" "> docs/pond.md > Pond pump > Frost sensor"
    has "$output" "> Goal: stop the pump"
    has "$output" "> - Never edit the folder vendor"
    hasnt "$output" "a remark"

    try 0 show 1
    has "$output" "docs/pond.md > Pond pump > Frost sensor"
    try 0 fact get strata:plans "$(grep -o 'strata:plans [0-9a-f]*' <<<"$output" | cut -d' ' -f2)"
    has "$output" "water freezes"
}

@test "a long text is in parts that the brief names, and a shorter one replaces them all" {
    { seq -f 'Rule number %g of the house.' 3000; echo '- [ ] obey'; } >plan.md
    try 0 import plan.md
    brief
    has "$output" "Rule number 1 of"
    hasnt "$output" "Rule number 3000"
    ((${#output} < 25000))
    # shellcheck disable=SC2016 # the backquotes are Markdown
    try 0 fact get strata:plans "$(sed -n 's/.*each part up to `\(.*\)`.*/\1/p' <<<"$output")"
    has "$output" "Rule number 3000"

    plan <<<$'One rule.\n- [ ] obey'
    same "$(stored)" "One rule."
}

@test "what does not fit into a task is common text" {
    { printf -- '- [ ] obey\n\n'; seq -f 'Rule number %g of the house.' 3000; } >plan.md
    try 0 import plan.md
    same "$({ notes 1; stored; } | grep -c 'Rule number')" 3000
}

@test "a new plan in the same file leaves the text of the old tasks alone" {
    plan <<<$'Old goal.\n- [ ] dig'
    plan <<<$'New goal.\n- [ ] paint'
    brief
    has "$output" "Task 1: dig"
    has "$output" "Old goal."
    hasnt "$output" "New goal."
}

@test "the todos of front matter are named" {
    printf -- '---\nname: Hive\ntodos:\n  - id: wire\n    content: Wire it\n---\n# Hive\n' >hive.plan.md
    try 0 import hive.plan.md
    has "$stderr" "lines 3 to 5 were not read: the todos of front matter"
}

@test "the common text survives export and import" {
    pond
    strata export --output facts.jsonl
    strata export --format beads --output issues.jsonl
    mkdir ../other
    cd ../other
    strata init --new
    strata import ../work/facts.jsonl
    strata import ../work/issues.jsonl
    brief
    has "$output" "Frost sensor"
    has "$output" "water freezes"
}

@test "a redaction reaches the common text" {
    pond
    try 0 redact - --yes <<<hunter2-hunter2
    brief
    has "$output" "Never edit the folder vendor"
    hasnt "$output" hunter2
}
