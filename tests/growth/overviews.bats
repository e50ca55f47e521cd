#!/usr/bin/env bats
# overviews.bats - overviews and histories do only the work that their answer needs.
#
#   STRATA=$PWD/build/tests/growth/strata_counted bats tests/growth/overviews.bats

load ../support/helpers

setup() {
    program_alone
    export STRATA_AGENT=ann
    cd "$BATS_TEST_TMPDIR" || return
    git init -q
    strata init --new --name a
}

steps() { # steps ARGUMENT...: the rows and reads of that command
    STRATA_COUNTS=$BATS_TEST_TMPDIR/counts strata "$@" >/dev/null
    cut -d ' ' -f 1 "$BATS_TEST_TMPDIR/counts"
}

instructions() { # instructions ARGUMENT...
    valgrind --tool=callgrind --callgrind-out-file=/dev/null "$STRATA" "$@" 2>&1 >/dev/null | sed -n 's/.*Collected : //p'
}

facts() { # facts COUNT
    seq "$1" | jq -c --arg value "$RANDOM" '{entity: "e\(.)", attribute: "a", $value}' | strata import --format jsonl -
    strata status
}

# tasks PREFIX COUNT [ID]: each waits for the task with that ID
tasks() {
    jq -nc --arg prefix "$1" --argjson n "$2" --arg id "${3:-}" 'range($n) |
        {id: "\($prefix)-\(.)", title: "part \(.)", dependencies: [select($id != "") | {depends_on_id: $id, type: "blocks"}]}' |
        strata import --format beads -
    strata status
}

@test "with a second replica, status does not read each ready task" {
    git init -q --bare hub
    git init -q b
    strata sync "$PWD/hub" --yes
    strata -C b init --join "$PWD/hub" --name b
    strata -C b fact set api port 80
    strata -C b sync "$PWD/hub" --yes
    strata sync
    tasks few 10
    strata sync
    local few
    few=$(steps status)

    # Each task still costs its rows in the lists, and a look at its claim.
    tasks more 500
    strata sync
    local many
    many=$(steps status)
    ((many - few <= 4 * 500)) || { echo "$few and $many steps"; return 1; }
}

@test "a report reads the claims once, however many tasks wait" {
    tasks free 40
    tasks waiting 100 free-0
    local without
    without=$(steps report)

    for _ in $(seq 30); do
        strata next --more
    done
    (($(steps report) - without < 30 * 100))
    same "$(strata report --json | jq -r '.data.causes[] | select(.cause == "waiting") | .tasks[0].why')" "it waits for task 1 (claimed)"
}

@test "the latest diffs of a folder need only the versions of the latest files" {
    mkdir notes
    for round in 1 2 3 4; do
        for number in $(seq 100); do
            echo "- round $round of note $number" >>"notes/$number.md"
        done
        strata track notes/
    done
    for name in 7 8 7 9; do
        strata append "notes/$name.md" "- one more"
    done

    same "$(strata log --patch -n 4 --json | jq -c '[.data.changes[].file]')" '["notes/9.md","notes/7.md","notes/8.md","notes/7.md"]'
    same "$(strata log --patch -n 150 --json | jq -c .data.changes)" "$(strata log --patch -n 0 --json | jq -c '.data.changes[:150]')"

    # Both list all files.
    (($(steps log --patch -n 3) <= $(steps diff --since 2999-01-01) * 3 / 2))
}

@test "the timeline of a task skips the records between its own" {
    strata add first
    strata next
    facts 600
    strata comment 1 later
    facts 600
    local few
    few=$(steps log --task 1)

    facts 6000
    (($(steps log --task 1) <= few * 6 / 5))
    same "$(strata log --task 1 --json | jq -r '[.data.entries[].action] | join(" ")')" "added claimed commented on"
}

@test "a filtered timeline does not put the other events into words" {
    command -v valgrind >/dev/null || skip "needs valgrind"
    [ -z "${STRATA_SANITIZE:-}" ] || skip "valgrind cannot run a sanitized program"
    strata --agent bob add first
    facts 3000

    local all
    all=$(instructions log --all --until 2001-01-01)
    for filter in "--by bob" "--file notes" "--key deploy" "--kind message"; do
        # shellcheck disable=SC2086 # an option and its value
        (($(instructions log $filter) < all / 2)) || { echo "$filter"; return 1; }
    done
}
