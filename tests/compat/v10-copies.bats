#!/usr/bin/env bats
# v10-copies.bats - holds for copies and archives, beside the real 0.9.0.

load ../support/helpers
load ../support/shared_directory

setup_file() {
    OLD=$("$BATS_TEST_DIRNAME/build-old.sh" "${STRATA_OLD_DIR:-${STRATA%/*}/old}" 0.9.0) || [ $? = 77 ]
    export OLD
    make_hub
}

setup() {
    [ -n "$OLD" ] || skip "version 0.9.0 is not in this history"
    STRATA=$OLD two_clones
}

@test "copies and archives that 0.9.0 has shared stay shared, and it reads the new holds" {
    put a/diary.md 'a long day at the clinic'
    put a/health.md 'two pills each morning'
    cp a/diary.md a/copy.md
    put a/packs/1.zip one
    STRATA=$OLD share ./ --all --except diary.md --except health.md

    echo more >>a/copy.md
    put a/packs/2.zip two
    syncs a
    same "$(problems a)" ""

    mv a/health.md a/pills.md
    put a/3.zip three
    syncs a
    try 0 -C a pending --json
    json '[.data.cases[].evidence | [.problem, .hold]] | sort == [["secret", "archive"], ["secret", "copy"]]'
    STRATA=$OLD syncs a b
    same "$(STRATA=$OLD problems a | sort | paste -sd,)" "secret 3.zip,secret pills.md"
    cmp a/copy.md b/copy.md
    text_is b/packs/2.zip two
    [ ! -e b/pills.md ]
}
