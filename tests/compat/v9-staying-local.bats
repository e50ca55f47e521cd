#!/usr/bin/env bats
# v9-staying-local.bats - what 0.8.0 has shared stays shared, and ignore rules do not disturb it.

load ../support/helpers
load ../support/shared_directory

setup_file() {
    OLD=$("$BATS_TEST_DIRNAME/build-old.sh" "${STRATA_OLD_DIR:-${STRATA%/*}/old}" 0.8.0) || [ $? = 77 ]
    export OLD
    make_hub
}

setup() {
    [ -n "$OLD" ] || skip "version 0.8.0 is not in this history"
    two_clones
}

old() { # old REPLICA ARGUMENT...
    STRATA=$OLD on "$@"
}

@test "after an upgrade, shared files stay shared, and all ignore rules are sent" {
    put a/token-usage.json 1
    put a/token.old.json 1
    put a/sub/.gitignore diary.md
    old a track ./ --all --except private
    old a sync

    cp a/token.old.json b
    put a/token-usage.json 2
    put a/private/x.md 1
    syncs a b
    on b track ./ --all
    text_is b/token-usage.json 2
    [ ! -e b/private ]

    put b/token.old.json 3
    put b/sub/diary.md 1
    syncs b a
    text_is a/token.old.json 3
    try 0 -C b track --json
    json '.data.adopted_ignores == [{file: "/sub/**/diary.md", replica: "a"}]'
    json '.data.skipped == [{file: "sub/diary.md", reason: "ignored on another replica"}]'
}

@test "0.8.0 takes no notice of ignore rules in the records" {
    put a/.gitignore private/
    put a/day.md 1
    on a track ./ --all
    syncs a
    old b sync
    old b track ./ --all
    same "$(old b track --shared --json | jq -c '[.data.files[].file]')" '["day.md","file"]'
    same "$(old b pending --json | jq -c .data.cases)" '[]'
    old b doctor
    [ ! -e b/.strata ]
}
