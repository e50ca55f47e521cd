#!/usr/bin/env bats
# v8-removals.bats - the pending item of a large removal, `revert DIR/`, and both beside the real 0.7.0.

load ../support/helpers
load ../support/shared_directory

setup_file() {
    OLD=$("$BATS_TEST_DIRNAME/build-old.sh" "${STRATA_OLD_DIR:-${STRATA%/*}/old}" 0.7.0) || [ $? = 77 ]
    export OLD
    make_hub
}

setup() {
    two_clones
    seq -f '- fact %g' 30 >a/MEMORY.md
    put a/memory/1.md one
    put a/memory/2.md two
    on a track ./
    syncs a
    cp -r a before
}

old() { # old REPLICA ARGUMENT...
    [ -n "$OLD" ] || skip "version 0.7.0 is not in this history"
    STRATA=$OLD on "$@"
}

remove_much() {
    rm -r a/memory
    : >a/MEMORY.md
    syncs a
}

@test "the fields of the item, of its answer and of revert, and the stored form" {
    sleep 0.01
    time=$(date -u +%Y-%m-%dT%H:%M:%S.%3NZ)
    remove_much
    same "$(on a pending --json | jq -c '.data | .counts.deletion, (.cases[] | [.kind, .subject, (.evidence | keys), .answers[].name])' | xargs)" \
        '1 [deletion,./,[agent,count,files,lines,replica,shown],restore,accept]'
    stored=$(on a fact get strata:deletions open)
    grep -Eq '^[0-9a-f]{8}:[0-9a-f]+ 1 deleted [0-9]+ memory/1.md$' <<<"$stored"
    grep -Eq '^[0-9a-f]{8}:[0-9a-f]+ 30 cut [^ ]+ [^ ]+ MEMORY.md$' <<<"$stored"

    same "$(on a revert ./ --to "$time" --dry-run --json | jq -c '.data | keys + (.files[0] | keys)')" \
        '["changed","dry_run","file","files","authors","change","file","lines_replaced","lines_restored"]'
    id=$(on a pending --json | jq -r '.data.cases[0].id')
    same "$(on a resolve "$id" --restore --json | jq -c '.data | [.settled == "'"$id"'", .restored, .count]')" '[true,true,3]'
    same "$(on a pending --json | jq '.data.counts | has("deletion")')" false
}

@test "a replica with 0.7.0 follows the removal and its undoing, and cannot close the item by mistake" {
    old b sync
    old b track ./
    remove_much
    old b sync
    [ ! -s b/MEMORY.md ]
    same "$(old b pending --json | jq .data.total)" 0
    old b resolve --all --take latest
    old b doctor
    old b sync
    syncs a

    answer a restore
    syncs a
    old b sync
    diff -r -x .git -x .strata before b
    same "$(old b status --json | jq .data.digest)" "$(on a status --json | jq .data.digest)"
}

@test "restoring by hand with 0.7.0 closes the item" {
    old b sync
    old b track ./
    remove_much
    old b sync
    cat before/MEMORY.md >b/MEMORY.md
    old b track memory/1.md memory/2.md
    old b sync
    syncs a
    same "$(on a pending --json | jq .data.total)" 0
}
