#!/usr/bin/env bats
# edits.bats - an edit costs the same, however often its file was rewritten. It counts rows, reads and processes.
#
#   STRATA=$PWD/build/tests/growth/strata_counted AGED=$PWD/build/tests/growth/aged bats tests/growth/edits.bats

load ../support/helpers

# pair NAME REWRITES: the replicas NAME/a and NAME/b, with a state file that was rewritten so often
pair() {
    git init -q --bare "$1/hub"
    for replica in a b; do
        git init -q "$1/$replica"
        git -C "$1/$replica" remote add origin ../hub
        strata -C "$1/$replica" init --name "$replica"
        strata -C "$1/$replica" track ./
        [ "$replica" = b ] || "$AGED" state "$2" "$1/a"
        strata -C "$1/$replica" sync origin --yes
    done
    echo '{ "left": 0, "right": 0 }' | jq . >"$1/a/state.json"
    for replica in a b a; do strata -C "$1/$replica" sync; done
}

setup_file() {
    git_alone "$BATS_FILE_TMPDIR"
    echo -3600 >ahead
    export STRATA_CLOCK_AHEAD=$PWD/ahead
    pair young 300
    pair old 3000
    echo 0 >ahead
}

setup() {
    program_alone
    git_alone "$BATS_FILE_TMPDIR"
    export STRATA_COUNTS=$BATS_TEST_TMPDIR/counts
}

count_up() { # count_up REPLICA KEY
    for age in young old; do
        jq ".$2 += 1" "$age/$1/state.json" >next.json
        cat next.json >"$age/$1/state.json"
    done
}

# flat_sync REPLICA: ten times the history takes at most half as much more. Sets $processes.
flat_sync() {
    local few steps
    try 0 -C "young/$1" sync
    read -r few _ <"$STRATA_COUNTS"
    try 0 -C "old/$1" sync
    read -r steps processes _ <"$STRATA_COUNTS"
    echo "$1: $few and $steps steps, $processes processes"
    ((steps <= few * 3 / 2))
}

rewrite_and_merge() {
    count_up a left
    flat_sync a
    flat_sync b
    cmp old/a/state.json old/b/state.json

    expected=$(jq -c '.left += 1 | .right += 1' old/a/state.json)
    count_up a left
    count_up b right
    flat_sync a
    flat_sync b
    flat_sync a
    same "$(jq -c . old/a/state.json) $(jq -c . old/b/state.json)" "$expected $expected"
}

@test "sending, receiving and merging a rewrite" {
    rewrite_and_merge
}

@test "the same after an archive" {
    for replica in {young,old}/{a,b}; do strata -C "$replica" archive --older-than 0; done

    # The first save in a new epoch may come from a restored file, so it is compared with the whole history.
    count_up a left
    for replica in {young,old}/{a,b,a,b}; do strata -C "$replica" sync; done
    rewrite_and_merge
}

@test "a sync that receives and sends starts at most ten Git commands" {
    count_up b right
    flat_sync b
    count_up a left
    flat_sync a
    ((processes <= 10))
}

# Each replica receives the other's save only after it has saved again.
cross_saves() { # cross_saves ROUNDS
    local round
    for ((round = 0; round < $1; round++)); do
        sed -i "s/\"left\": .*/\"left\": $((++number)),/" crossing/a/state.json
        sed -i "s/\"right\": .*/\"right\": $number/" crossing/b/state.json
        strata -C crossing/b track --seen state.json
        strata -C crossing/a merge-state "$PWD"/crossing/b
        strata -C crossing/b merge-state "$PWD"/crossing/a
        read -r steps _ <"$STRATA_COUNTS"
        total=$((total + steps))
    done >/dev/null
}

@test "taking back a change costs the same, however old its file is" {
    local age steps counts=() since
    since=$(date -u +%FT%T.%3NZ)
    for age in young old; do
        sed -i 's/"right": .*/"right": -1/' "$age/b/state.json"
        strata -C "$age/b" sync
        strata -C "$age/a" sync
        try 0 -C "$age/a" revert --by @b --since "$since"
        read -r steps _ <"$STRATA_COUNTS"
        counts+=("$steps")
        hasnt "$(cat "$age/a/state.json")" -1
        strata -C "$age/a" sync
        strata -C "$age/b" sync
    done
    echo "${counts[*]} steps"
    ((counts[1] <= counts[0] * 3 / 2))
}

@test "saves that always cross keep the cost of a merge" {
    pair crossing 300
    number=0 total=0
    cross_saves 64
    total=0
    cross_saves 32
    early=$total
    cross_saves 96
    total=0
    cross_saves 32
    echo "$early and $total steps"
    ((total <= early * 5 / 4))
    same "$(jq -c . crossing/a/state.json)" '{"left":224,"right":224}'
}
