#!/usr/bin/env bats
# merges.bats - the merge of a large tracked file takes work in proportion to its size. Valgrind counts the instructions.
#
#   STRATA=$PWD/build/strata bats tests/growth/merges.bats
#
# With STRATA_FULL_SIZE=1, the logs have 20 MB and the other files 5 MB, and the figures are printed.

load ../support/helpers

setup() {
    command -v valgrind >/dev/null || skip "needs valgrind"
    [ -z "${STRATA_SANITIZE:-}" ] || skip "valgrind cannot run a sanitized program"
    program_alone
    export STRATA_AGENT=ann
    cd "$BATS_TEST_TMPDIR" || return
}

# version SIDE COUNT: side 0 is the base. Sides 1 and 2 each change their own entries, one in 50, and add one in 20.
version() {
    awk -v side="$1" -v count="$2" -v first="$FIRST" -v entry="$ENTRY" -v last="$LAST" 'BEGIN {
        printf first
        for (i = 0; i < count; i++)
            printf entry, i, (side > 0 && i % 50 == side * 20 ? "done" : "open")
        for (i = 0; side > 0 && i < count / 20; i++)
            printf entry, count * side + i, "new"
        printf last
    }'
}

instructions() { # instructions FILE COUNT
    for side in 1 2; do
        mkdir "$2-$side"
        strata init --new "$2-$side"
    done >/dev/null
    version 0 "$2" >"$2-1/$1"
    strata -C "$2-1" track "$1" >/dev/null
    strata -C "$2-2" merge-state "$PWD/$2-1" >/dev/null 2>&1
    for side in 2 1; do
        strata -C "$2-$side" track "$1"
        strata -C "$2-$side" track --seen "$1"
        version $side "$2" >"$2-$side/$1"
        strata -C "$2-$side" status
    done >/dev/null

    valgrind --tool=cachegrind --cache-sim=no --cachegrind-out-file=counted --log-file=valgrind.log \
        "$STRATA" -C "$2-1" merge-state "$PWD/$2-2" --json >merged
    same "$(jq .data.pending merged) $(grep -c -e 'done' -e new "$2-1/$1")" "0 $(($2 / 25 + $2 / 10))" >&2 || return
    sed -n 's/^summary: //p' counted
}

# grows_in_proportion FILE MEGABYTES: eight times the entries take at most ten times the instructions.
grows_in_proportion() {
    local count=200
    [ -z "${STRATA_FULL_SIZE:-}" ] || count=$(($2 * 1000000 / 8 / $(version 0 10000 | wc -c | awk '{ print int($1 / 100) }') * 100))
    few=$(instructions "$1" $count)
    many=$(instructions "$1" $((8 * count)))
    figures="$1: $few instructions for $(wc -c <"$count-1/$1") bytes, $many for $(wc -c <"$((8 * count))-1/$1")"
    [ -z "${STRATA_FULL_SIZE:-}" ] || echo "# $figures" >&3
    ((many <= 10 * few)) || { echo "$figures"; false; }
}

@test "a log in Markdown" {
    FIRST='# Log\n' ENTRY='\n## Run %d of the mail job\n- it is %s\n- no errors\n' LAST=
    grows_in_proportion log.md 20
}

@test "a log in JSON Lines" {
    FIRST='' ENTRY='{"run": %d, "job": "read and sort the mail of the day", "state": "%s"}\n' LAST=
    grows_in_proportion log.jsonl 20
}

@test "JSON" {
    FIRST='{"jobs": [\n' ENTRY='  {"id": %d, "job": "read the mail", "state": "%s"},\n' LAST='  "end"\n]}\n'
    grows_in_proportion state.json 5
}

@test "YAML" {
    FIRST='jobs:\n' ENTRY='- id: %d\n  job: read the mail\n  state: %s\n' LAST=
    grows_in_proportion state.yaml 5
}

@test "CSV" {
    FIRST='id,job,state\n' ENTRY='%d,"read the mail, and sort it",%s\n' LAST=
    grows_in_proportion jobs.csv 5
}
