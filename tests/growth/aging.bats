#!/usr/bin/env bats
# aging.bats - commands stay fast as a workspace ages. The tests count rows and reads, not time.
#
#   STRATA=$PWD/build/tests/growth/strata_counted AGED=$PWD/build/tests/growth/aged bats tests/growth/aging.bats

# shellcheck disable=SC2154 # `try` sets $stderr
load ../support/helpers

setup() {
    program_alone
    export STRATA_AGENT=ann HOME=$BATS_TEST_TMPDIR XDG_STATE_HOME=$BATS_TEST_TMPDIR/state
    cd "$BATS_TEST_TMPDIR" || return
}

# counted ARGUMENT...: `try $EXIT`, by default 0, which also sets $steps
counted() {
    STRATA_COUNTS=$BATS_TEST_TMPDIR/counts try "${EXIT:-0}" "$@"
    read -r steps _ <"$BATS_TEST_TMPDIR/counts"
}

# aged DIRECTORY KIND COUNT: see aged.c
aged() {
    mkdir "$1"
    strata init --new "$1"
    [ "$2" = hourly ] || person 0 -C "$1" rules --check true
    "$AGED" "$2" "$3" "$1"
    strata -C "$1" status
}

# flat ARGUMENT...: after a new task, the command does at most a fifth more in `large` than in `small`
flat() {
    strata -C small add more --channel other
    counted -C small "$@"
    local few=$steps

    strata -C large add more --channel other
    counted -C large "$@"
    ((few > 0 && steps <= few * 6 / 5 + 5)) || { echo "$*: $few and $steps steps"; return 1; }
}

@test "status and pending after many tasks have landed" {
    aged small landed 1
    aged large landed 300
    flat status
    flat pending
}

@test "next, list and show while many tasks wait to land" {
    aged small waiting 260 # a listing reads the names of 256 tasks at once
    aged large waiting 500
    EXIT=5 flat next --channel default
    has "$stderr" "500 tasks wait to land (1: the merge queue is not running"
    flat list
    has "$stderr" "500 tasks wait to land"
    flat show 50
    has "$output" "the merge queue is not running"
}

@test "the order of the queue follows each change" {
    aged w waiting 4
    strata -C w update 3 --priority 0
    strata -C w cancel 1
    try 0 -C w landing list --json
    json '[.data.queue[].id] == ["3", "2", "4"]'

    rm w/.strata/index-*
    try 0 -C w list
    has "$stderr" "3 tasks wait to land (3:"
}

@test "a report of an hourly task does less than two listings of its tasks" {
    aged w hourly 300
    counted -C w list --all --limit 0
    local listing=$steps
    counted -C w report --since 52w
    has "$output" "300 tasks done"
    ((steps <= 2 * listing)) || { echo "$listing and $steps steps"; return 1; }
}

# adopted DIRECTORY TITLE: 300 tasks in an adopted file
adopted() {
    mkdir "$1"
    strata init --new "$1"
    seq 300 | sed "s/.*/- [ ] $2 &/" >"$1/QUEUE.md"
    strata -C "$1" view add queue --adopt
}

@test "next reads each task of an adopted file once" {
    adopted w "mend part"
    counted -C w next
    grep -q '^- \[~\] \[seq:1\]' w/QUEUE.md

    # A task has a summary and a few attributes, and is in two lists.
    ((steps <= 300 * 10)) || { echo "$steps steps"; return 1; }
}

@test "next does not read what the words of an unedited file mean" {
    command -v valgrind >/dev/null || skip "needs valgrind"
    [ -z "${STRATA_SANITIZE:-}" ] || skip "valgrind cannot run a sanitized program"
    linking=$(strata --version --json | jq -r .data.linking)
    [ "$linking" != static ] || skip "the static program has no names of functions"
    adopted w "mend the long part of the parser that reads the head of a file, number"

    valgrind --tool=callgrind --callgrind-out-file=unedited --log-file=log "$STRATA" -C w next
    grep -q st_queue_file_patch unedited
    hasnt "$(grep -o 'st_task_list_read_sections\|st_plan_read' unedited)" st_

    echo "- [ ] one more" >>w/QUEUE.md
    valgrind --tool=callgrind --callgrind-out-file=edited --log-file=log "$STRATA" -C w list
    grep -q st_task_list_read_sections edited
}

@test "an import of new tasks leaves the index to the next reader" {
    mkdir w
    strata init --new w
    jq -nc 'range(1000) | {id: "t-\(.)", title: "part", status: "closed"}' >tasks.jsonl
    counted -C w import --format beads "$PWD/tasks.jsonl"

    # It looks up each key. Indexing a task takes a dozen rows more.
    ((steps <= 1000 * 2)) || { echo "$steps steps"; return 1; }
}
