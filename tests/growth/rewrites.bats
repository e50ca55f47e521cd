#!/usr/bin/env bats
# rewrites.bats - recording and receiving a rewritten file take work in proportion to its size. Valgrind counts the
# instructions.
#
#   STRATA=$PWD/build/strata bats tests/growth/rewrites.bats

load ../support/helpers

# One change in each of so many entries is over ST_SEPARATE_CHANGES_MAX.
FEW=2100

setup() {
    program_alone
    export STRATA_AGENT=ann
    cd "$BATS_TEST_TMPDIR" || return
}

needs_valgrind() {
    command -v valgrind >/dev/null || skip "needs valgrind"
    [ -z "${STRATA_SANITIZE:-}" ] || skip "valgrind cannot run a sanitized program"
}

# version NUMBER COUNT: $ENTRY is an awk expression of the entry's index i, the version v, and a random price
version() {
    awk -v v="$1" -v count="$2" -v first="${FIRST:-}" -v last="${LAST:-}" 'BEGIN {
        srand(v)
        printf first
        for (i = 0; i < count; i++) {
            price = v * 1000000 + int(rand() * 1000000)
            print '"$ENTRY"'
        }
        printf last
    }'
}

prices_in_json() {
    FIRST='[\n' LAST=' {}\n]\n'
    ENTRY='" {\n  \"id\": " i ",\n  \"price\": " price ",\n  \"note\": \"some constant words about it\"\n },"'
}

# pair FILE COUNT: the replicas COUNT-a and COUNT-b, with the first version
pair() {
    mkdir "$2-a" "$2-b"
    strata init --new "$2-a"
    strata init --new "$2-b"
    version 1 "$2" >"$2-a/$1"
    strata -C "$2-a" track "$1"
    strata -C "$2-b" merge-state "$PWD/$2-a"
    strata -C "$2-b" track "$1"
} >/dev/null 2>&1

instructions() { # instructions DIRECTORY ARGUMENT...
    valgrind --tool=cachegrind --cache-sim=no --cachegrind-out-file=counted --log-file=valgrind.log \
        "$STRATA" -C "$@" >out 2>&1 || { cat out >&2; return 1; }
    sed -n 's/^summary: //p' counted
}

# rewrite FILE COUNT VERSION: sets $recording and $receiving
rewrite() {
    version "$3" "$2" >"$2-a/$1"
    recording=$(instructions "$2-a" status)
    receiving=$(instructions "$2-b" merge-state "$PWD/$2-a")
    cmp "$2-a/$1" "$2-b/$1"
    echo "$1 with $2 entries, version $3: $recording instructions to record, $receiving to receive"
}

# grows_in_proportion FILE: four times the entries take at most five times the instructions.
grows_in_proportion() {
    needs_valgrind
    pair "$1" $FEW
    rewrite "$1" $FEW 2
    local few_recording=$recording few_receiving=$receiving

    pair "$1" $((4 * FEW))
    rewrite "$1" $((4 * FEW)) 2
    ((recording <= 5 * few_recording && receiving <= 5 * few_receiving))
}

operations() { # operations DIRECTORY
    cat "$1"/.strata/log/*/* | grep -ao '"op":"edit"' | wc -l
}

@test "JSON with a new value in each entry" {
    prices_in_json
    grows_in_proportion prices.json
}

@test "Markdown with a new line in each code block" {
    ENTRY='"## Item " i "\n```\nid " i "\nprice " price "\n```"'
    grows_in_proportion prices.md
}

@test "CSV with all rows replaced" {
    ENTRY='i "," price ",some constant words about it"'
    grows_in_proportion prices.csv
}

@test "JSON Lines in another order" {
    ENTRY='"{\"id\": " (v == 1 ? i : (count - i) * 1009 % count) "}"'
    grows_in_proportion rows.jsonl
}

@test "many equal lines" {
    ENTRY='"state " price % 4 "\nno news"'
    grows_in_proportion states.txt
}

@test "the tenth rewrite of JSON takes at most twice the instructions of the first" {
    needs_valgrind
    prices_in_json
    pair prices.json $FEW
    rewrite prices.json $FEW 2
    local first_recording=$recording first_receiving=$receiving

    for number in {3..10}; do
        version "$number" $FEW >$FEW-a/prices.json
        strata -C $FEW-a status >/dev/null
    done
    strata -C $FEW-b merge-state "$PWD/$FEW-a" >/dev/null
    rewrite prices.json $FEW 11
    ((recording <= 2 * first_recording && receiving <= 2 * first_receiving))
}

@test "removing an entry of a long first text leaves its equal lines alone" {
    prices_in_json
    pair prices.json $((4 * FEW))
    local replica=$((4 * FEW))-a before
    before=$(operations $replica)
    sed -i 2,6d $replica/prices.json
    strata -C $replica status >/dev/null
    same "$(operations $replica)" $((before + 1))
}

@test "only over 2,000 changes of data are joined, and a concurrent edit between two of them is merged" {
    ENTRY='"item" i ":\n  name: item " i "\n  price: " price'
    local count before
    for count in 1999 $FEW; do
        pair prices.yaml "$count"
        before=$(operations "$count-a")
        version 2 "$count" | tee "$count-a/prices.yaml" | sed 's/name: item 700$/name: renamed/' >expected
        strata -C "$count-a" status >/dev/null
        echo $(($(operations "$count-a") - before)) >"$count.operations"

        sed -i 's/name: item 700$/name: renamed/' "$count-b/prices.yaml"
        strata -C "$count-b" status >/dev/null
        try 0 -C "$count-b" merge-state "$PWD/$count-a"
        try 0 -C "$count-b" pending --json
        json '.data.cases == []'
        cmp expected "$count-b/prices.yaml"
    done
    same "$(<1999.operations)" 1999
    (($(<$FEW.operations) < 50))
}
