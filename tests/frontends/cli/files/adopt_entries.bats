#!/usr/bin/env bats
# adopt_entries.bats - numbered entries become tasks, and no adoption deletes what Strata has not understood.
# shellcheck disable=SC2154 # try() sets $stderr

load ../../../support/helpers
load ../../../support/remote_ledger
load ../../../support/share_command

garden() { # garden FILE SIGN: of the entries, or "" for entries that Strata does not know
    put "$1" '# Queue' '' '## Garden' '' \
        "${2:+1$2 }GAR-01: Buy seeds" '- Status: DONE' '- Depends on: none' '' \
        "${2:+2$2 }GAR-02: Sow the seeds" '- Status: TODO' '- Bed: north' '- Depends on: GAR-01' '' \
        "${2:+3$2 }GAR-03: Water the beds" '- Status: TODO' '- Depends on: GAR-02'
}

tasks_of() { # tasks_of FOLDER
    strata -C "$1" list --all --json | jq -r '[.data[] | "\(.key) \(.state) \(.depends)"] | join(", ")'
}

adopt() { # adopt STATUS LINE...
    put a/QUEUE.md "${@:2}"
    strata init a >/dev/null
    try "$1" -C a view add queue --adopt
}

@test "share makes a task of each numbered entry, and agents may go on writing such entries" {
    garden a/QUEUE.md ')'
    create
    same "$(tasks_of a)" "GAR-01 done [], GAR-02 ready [1], GAR-03 waiting [2]"
    has "$(cat a/QUEUE.md)" $'2) [ ] [seq:2] [depends:1] GAR-02: Sow the seeds\n   - Bed: north'

    printf '%s\n' '' '4) GAR-04: Harvest' '- Status: TODO' '- Depends on: GAR-03' >>a/QUEUE.md
    has "$(tasks_of a)" "GAR-04 waiting [3]"
    sed -i '/GAR-02/a - Status: DONE' a/QUEUE.md
    syncs a
    same "$(tasks_of a)" "GAR-01 done [], GAR-02 done [1], GAR-03 ready [2], GAR-04 waiting [3]"
    join
    diff -I strata:queue a/QUEUE.md b/QUEUE.md
}

@test "a queue that is not understood is shared as a plain note, until it is fixed" {
    garden a/QUEUE.md ''
    cp a/QUEUE.md before
    create
    has "$output" "shared as a plain note: line 3 of QUEUE.md is not understood: several statuses"
    cmp before a/QUEUE.md
    same "$(tasks_of a)" ""
    join
    cmp before b/QUEUE.md
    same "$(tasks_of b)" ""

    garden a/QUEUE.md .
    syncs a b
    try 0 -C a view add queue --adopt
    syncs a b
    try 0 -C b view add queue --adopt
    echo '- [ ] from b' >>b/QUEUE.md
    syncs b a
    has "$(tasks_of a)" "GAR-02 ready [1]"
    same "$(grep -c 'GAR-02\|from b' a/QUEUE.md)" 2
}

@test "a machine whose own queue is not understood does not join" {
    garden a/QUEUE.md .
    create
    garden b/QUEUE.md ''
    before=$(everything b)
    try 2 -C b share "$HUB" --yes --name b
    has "$stderr" "line 3 of QUEUE.md is not understood"
    same "$(everything b)" "$before"
}

@test "a joining queue gives known tasks the fields that they never had" {
    garden a/QUEUE.md .
    create
    strata -C a dep remove 3 2
    syncs a
    garden b/QUEUE.md .
    printf '%s\n' '- Owner: ann' '- Priority: P0' '- Depends on: GAR-01' >>b/QUEUE.md
    join
    try 0 -C b show 3 --json
    json '.data | .agent == "ann" and .priority == 0 and .depends == [1]'
}

@test "a field that its task would not have refuses the adoption" {
    while IFS='|' read -r line field why; do
        rm -rf a
        adopt 2 '- [ ] first' '  - ID: A-1' "$line" "  - $field"
        has "$stderr" "$why"
        has "$(cat a/QUEUE.md)" "$field"
        same "$(tasks_of a)" ""
    done <<'END'
- [x] sow|Status: blocked|its status contradicts
- [ ] [state:deferred] sow|Status: todo|its status contradicts
- [ ] [agent:ann] sow|Owner: bob|two agents
- [ ] [key:A-2] sow|ID: A-3|two ids
- [ ] [parent:A-1] sow|Parent: A-9|two parents
- [ ] [priority:0] sow|Priority: low|another priority
- [ ] sow|ID: A-1|the same id
END
}

@test "new lines of an adopted queue that are not understood stay as they are" {
    adopt 0 '- [ ] first'
    printf '%s\n' '- [x] sow' '  - Status: blocked' >>a/QUEUE.md
    try 0 -C a list --all
    has "$stderr" "is not understood"
    hasnt "$output" sow
    has "$(cat a/QUEUE.md)" $'- [x] sow\n  - Status: blocked'
}

@test "numbered steps before a single status, or with a status that is no state, are no entries" {
    adopt 0 '## GAR-01: Sow' '1. dig' '2. rake' '- Status: TODO' '' '## Probes' '1. ask' '   - Status: 404'
    same "$(tasks_of a)" "GAR-01 ready []"
}

append() { printf '%s\n' "$@" >>a/QUEUE.md; }

awaited_by() { # awaited_by TITLE: the titles of its dependencies, or what is missing
    strata -C a list --all --json | jq -r --arg title "$1" '.data as $all | $all[] | select(.title == $title) |
        [.depends[] as $id | first($all[] | select(.seq == $id) | .title) // $id] | join(", ")'
}

shifted_list() { # Strata counts Sow as 1, and Dig as 5
    adopt 0 '## Done' '3. [x] Sow' '4. [x] Water' '## Todo' '5. [ ] Harvest' '1. [ ] Buy' '2. [ ] Dig'
}

@test "a field means the number that the list shows, and a tag means the seq" {
    shifted_list
    append '6. Sell' '   - Status: todo' '   - Depends on: 5' '7. [ ] [depends:5] Rake' \
        '8. [ ] Pick' '   - Parent: 1' '   - Blocks: 7' '   - Depends on: 4'
    same "$(awaited_by Sell)" Harvest
    same "$(awaited_by Rake)" "Dig, Pick"
    same "$(awaited_by Pick)" Water
    grep -q 'parent:4.* Pick' a/QUEUE.md
}

@test "a field means the number that the list shows after a renumbering" {
    adopt 0 '11. [ ] Buy' '12. [ ] Sow' '13. [ ] Water'
    append '14. [ ] Weed' '    - Depends on: 12'
    same "$(awaited_by Weed)" Sow

    sed -i '/Buy/d; s/^12\./1./; s/^13\./2./; s/^14\./3./' a/QUEUE.md
    append '4. [ ] Harvest' '   - Depends on: 2'
    same "$(awaited_by Harvest)" Water
}

@test "a field below an existing task means the list's number too, also that of a new entry" {
    shifted_list
    sed -i '/Buy/a\   - Depends on: 5, 6, 2' a/QUEUE.md
    sed -i '/Dig/a\   - Parent: 3' a/QUEUE.md
    append '6. [ ] Sell'
    same "$(awaited_by Buy)" "Harvest, Dig, Sell"
    grep -q 'parent:1.* Dig' a/QUEUE.md
}

@test "each section and each task may number its own list, and Markdown counts a list of ones" {
    adopt 0 '## Garden' '1. [ ] Buy' '1. [ ] Sow' '1. [ ] Water' '   - Depends on: 2' \
        '## House' '1. [ ] Sweep' '2. [ ] Paint' '   1. [ ] Sand'
    same "$(awaited_by Water)" Sow
    append '   2. [ ] Prime' '      - Depends on: 1' '3. [ ] Air' '   - Depends on: 1'
    same "$(awaited_by Prime)" Sand
    same "$(awaited_by Air)" Sweep
}

@test "if a number may mean two tasks, the task waits and the operator is asked" {
    shifted_list
    append '- [ ] Rake' '  - Depends on: 5' '3. [ ] Weed' '3. [ ] Mow' '9. [ ] Sell' '   - Depends on: 3'
    same "$(awaited_by Rake)" "missing:entry 5"
    same "$(awaited_by Sell)" "missing:entry 3"
    has "$(strata -C a pending)" "entry 5"

    sed -i '/Rake/s/depends:[^]]*/depends:3/' a/QUEUE.md
    same "$(awaited_by Rake)" Harvest
}

@test "a numbered line without a status hides no later entry, and becomes a task when it gets one" {
    for indentation in '   ' ''; do
        rm -rf a
        adopt 0 '1. Buy' '   - Status: todo' '2. Sow' '   - Status: todo'
        append '3. Water'
        hasnt "$(strata -C a list)" Water
        append '4. Harvest' "$indentation- Status: todo"
        has "$(strata -C a list)" Harvest
        sed -i "s/^3. Water/&\n$indentation- Status: todo/" a/QUEUE.md
        has "$(strata -C a list)" Water
    done
}

@test "an indented status makes an entry, even if it is the only one of its list" {
    adopt 0 '1. Buy' '2. Sow' '   - Status: todo'
    has "$(strata -C a list)" Sow
}
