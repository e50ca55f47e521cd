#!/usr/bin/env bats
# removals.bats - large removals from tracked files: their pending item, and `revert DIR/`.
# A story that needs no command's output is a row of api/files/test_lib_removals.c.

load ../../../support/helpers
load ../../../support/shared_directory

setup_file() {
    make_hub
}

setup() {
    two_clones
}

# A long memory, three daily notes, and enough other files that no deletion is put on hold.
workspace() {
    local i
    { echo '# Memory' && seq -f '- fact %g' 39; } >a/MEMORY.md
    for i in 1 2 3; do put "a/memory/day$i.md" "# Day $i" "- met guest $i"; done
    for i in 1 2 3 4; do put "a/docs/page$i.md" "page $i"; done
    share ./
    cp -r a before
}

deletions() { # deletions REPLICA: their titles
    on "$1" pending --json | jq -r '.data.cases[] | select(.kind == "deletion") | .title'
}

is_as_before() {
    diff -r -x .git -x .strata before "$1"
}

# A time after all records so far, and before all later ones.
now() {
    sleep 0.01
    date -u +%Y-%m-%dT%H:%M:%S.%3NZ
    sleep 0.01
}

@test "a removed folder is one item on every replica, and one answer restores it" {
    workspace
    rm -r b/memory
    syncs b
    has "$(on a sync)" "1 pending"
    [ ! -e a/memory/day1.md ]
    same "$(deletions a)" "memory/: someone on b deleted 3 files, with 6 lines"
    same "$(deletions b)" "$(deletions a)"

    answer a restore
    syncs a b
    is_as_before a
    is_as_before b
    same "$(deletions a)$(deletions b)$(problems a)$(problems b)" ""
}

@test "an emptied file names its author, and restoring keeps later edits" {
    workspace
    on a track --seen MEMORY.md --agent cleaner
    put a/MEMORY.md '# Memory' '(empty)'
    syncs a b
    same "$(deletions b)" "MEMORY.md: cleaner on a removed 39 lines"

    on b append MEMORY.md '- a later fact'
    on b append MEMORY.md '- fact 39'
    answer b restore
    syncs b a
    same "$(cat a/MEMORY.md)" "$(head -39 before/MEMORY.md && printf '%s\n' '- a later fact' '- fact 39')"
    cmp a/MEMORY.md b/MEMORY.md
    same "$(deletions a)$(deletions b)" ""
}

three_lists() {
    { echo '# Tasks' && seq -f '- [ ] task %g' 24; } >a/list.md
    jq -n '[range(24) | {key: "k\(.)", value: .}] | from_entries' >a/state.json
    seq -f '{"id":%g,"state":"open"}' 24 >a/log.jsonl
    workspace
}

a_empties_lists() {
    echo '# Tasks' >a/list.md
    echo '{}' >a/state.json
    : >a/log.jsonl
    on a status
}

b_changes_lists() {
    sed -i.old 's/\[ \] task 5$/[x] task 5/; /task 7$/d; s/: 5,/: 55,/; s/:5,"state":"open/:5,"state":"done/' \
        {b,before}/{list.md,state.json,log.jsonl}
    rm {b,before}/*.old
    on b status
}

@test "restoring keeps concurrent changes beside later ones" {
    three_lists
    a_empties_lists
    b_changes_lists
    syncs a b a
    echo '- [ ] a later task' | tee -a a/list.md >>before/list.md
    jq '.later = 1' a/state.json >changed && mv changed a/state.json

    answer a restore
    same "$(jq -S . a/state.json)" "$(jq -S '.later = 1' before/state.json)"
    same "$(sort a/list.md)" "$(sort before/list.md)"
}

@test "restoring asks about a key that was written again, and names the lines that it replaces" {
    seq -f 'k%g: old' 24 >a/state.yaml
    workspace
    : >a/state.yaml
    echo '- meant to be appended' >a/MEMORY.md
    on a status
    echo 'k3: new' >a/state.yaml

    run -0 answer a restore
    has "$output" "MEMORY.md: restoring replaces 1 line"
    same "$(cat a/state.yaml)" "$(sed 's/k3: old/k3: new/' before/state.yaml)"
    has "$(on a pending)" "k3: old"
}

@test "restoring JSON leaves out a later text that is no JSON" {
    three_lists
    a_empties_lists
    echo 'oops {' >a/state.json

    run -0 answer a restore
    has "$output" "state.json: restoring replaces 1 line"
    is_as_before a
}

@test "a note that is written again hides no removal, and a renamed one is no part of it" {
    put a/memory/early.md '- renamed at once'
    put a/memory/late.md '- renamed in two steps'
    workspace
    mv a/memory/early.md a/early.md
    mv a/memory/late.md late.md
    rm -r a/memory
    put a/memory/day3.md '# Day 3' '- woke up'
    has "$(deletions a)" "deleted 4 files"
    mv late.md a/late.md
    has "$(deletions a)" "deleted 3 files"

    answer a restore
    same "$(cd a/memory && echo *)" "day1.md day2.md day3.md"
    text_is a/memory/day3.md '# Day 3|- met guest 3|- woke up'
}

@test "replacing the lines of many saves is a large removal, whatever the new length" {
    workspace
    for i in 1 2 3 4; do on a append MEMORY.md -- "- new fact $i"; done
    seq -f 'Template hint %g' 50 >a/MEMORY.md
    has "$(deletions a)" "removed 44 lines"
}

@test "a file that is emptied again stays one item, and gets both texts back" {
    workspace
    : >a/MEMORY.md
    syncs a b
    seq -f '- newer fact %g' 20 >b/MEMORY.md
    syncs b
    : >b/MEMORY.md
    same "$(deletions b)" "MEMORY.md: someone on b and others removed 60 lines"

    answer b restore
    same "$(wc -l <b/MEMORY.md)" 60
}

@test "an accepted removal is closed on every replica, and is not reported again" {
    workspace
    rm -r a/memory
    syncs a b
    id=$(on b pending --json | jq -r '.data.cases[0].id')
    answer b accept
    syncs b a
    run ! on a resolve "$id" --restore
    has "$output" "is not pending"

    put a/memory/day4.md '- alone'
    syncs a
    rm a/memory/day4.md
    syncs a b
    same "$(deletions a)$(deletions b)" ""
    [ ! -e b/memory/day1.md ]
}

@test "restoring by hand closes the item" {
    workspace
    rm -r a/memory
    : >a/MEMORY.md
    syncs a b

    on b track memory/day1.md
    cat before/MEMORY.md >b/MEMORY.md
    same "$(deletions b)" "memory/: someone on a deleted 2 files, with 4 lines"
    on b track memory/day2.md memory/day3.md
    syncs b a
    same "$(deletions a)$(deletions b)" ""
}

@test "content that is elsewhere is no large removal" {
    workspace
    mv a/memory a/archive
    mv a/MEMORY.md a/MEMORY-1.md
    put a/MEMORY.md '# Memory'
    same "$(deletions a)" ""

    sed 's/^/* /' a/archive/* >a/summary.md
    syncs a
    rm -r a/archive
    same "$(deletions a)" ""

    mv a/docs elsewhere
    has "$(deletions a)" "docs/"
    mv elsewhere a/manual
    same "$(deletions a)" ""
}

@test "a removal that several commands have seen is one item" {
    put a/memory/old/1.md one
    put a/memory/old/2.md two
    workspace
    for file in a/memory/old/* a/memory/*.md; do
        rm "$file"
        on a status >/dev/null
    done
    same "$(deletions a)" "memory/: someone on a deleted 5 files, with 8 lines"

    answer a restore
    is_as_before a
}

@test "the start of a mass deletion is reported, and an ordered deletion is not" {
    for i in {1..14}; do put "a/notes/$i.md" "note $i"; done
    put a/other.md other
    share ./
    rm a/notes/1.md a/notes/2.md
    same "$(deletions a)" ""
    rm -r a/notes
    has "$(problems a)" vanished
    same "$(deletions a)" "notes/: someone on a deleted 2 files, with 2 lines"

    on a resolve "$(on a pending --json | jq -r '.data.cases[] | select(.kind == "deletion") | .id')" --accept
    on a track --take ./
    rm a/other.md
    same "$(on a pending --json | jq .data.total)" 0
}

@test "a removal is reported although its process has died" {
    workspace
    rm -r a/memory
    STRATA_DIE_AT=removals.review STRATA=$STRATA_MORTAL run ! on a status
    same "$(deletions a)" "memory/: someone on a deleted 3 files, with 6 lines"
}

@test "revert DIR/ restores files and texts, keeps newer files, and names what it replaces" {
    put a/memory/gone.md 'deleted earlier'
    touch a/memory/empty.md
    workspace
    rm a/memory/gone.md before/memory/gone.md
    syncs a b
    time=$(now)

    rm b/memory/day1.md b/memory/empty.md
    on b append memory/day2.md '- wrong' --agent bob
    on b append docs/page1.md outside
    put b/memory/new.md new
    syncs b a

    plan=$(on a revert memory/ --to "$time" --dry-run --json)
    same "$(jq -c '.data | [.changed, (.files[] | [.file, .change, .lines_restored, .lines_replaced] + .authors)]' <<<"$plan")" \
        '[false,["memory/day1.md","restored",2,0],["memory/day2.md","reverted",0,1,"bob"],["memory/empty.md","restored",0,0],["memory/new.md","kept",0,0]]'
    [ ! -e a/memory/day1.md ]

    said=$(on a revert memory/ --to "$time")
    has "$said" "replacing 1 line by bob"
    has "$said" "memory/new.md: created later"
    syncs a b
    diff -r -x new.md before/memory b/memory
    text_is b/memory/new.md new
    text_is b/docs/page1.md 'page 1|outside'
    run ! on a revert nowhere/ --to "$time"
    has "$(on a revert memory --to "$time")" '0 restored, 0 reverted'
}

@test "revert ./ closes the item, and writes the files of a deletion on hold" {
    for i in {1..12}; do put "a/notes/$i.md" "note $i"; done
    workspace
    time=$(now)
    : >a/MEMORY.md
    syncs a
    rm -r a/notes
    same "$(on a pending --json | jq .data.total)" 2

    on a revert ./ --to "$time"
    is_as_before a
    same "$(on a pending --json | jq .data.total)" 0
}
