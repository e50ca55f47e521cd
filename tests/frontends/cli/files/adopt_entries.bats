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
    person 0 -C a share --yes
    has "$(tasks_of a)" "GAR-02 ready [1]"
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
