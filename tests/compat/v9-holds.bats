#!/usr/bin/env bats
# v9-holds.bats - secrets that the real 0.8.0 has shared or held, and the answers that 0.9.0 adds.

load ../support/helpers
load ../support/shared_directory

setup_file() {
    OLD=$("$BATS_TEST_DIRNAME/build-old.sh" "${STRATA_OLD_DIR:-${STRATA%/*}/old}" 0.8.0) || [ $? = 77 ]
    export OLD
    make_hub
}

setup() {
    [ -n "$OLD" ] || skip "version 0.8.0 is not in this history"
    STRATA=$OLD two_clones
    TOKEN=ghp_$(printf 'A1b2%.0s' {1..9})
    # 0.8.0 does not take a URL with a password for a secret.
    URL=postgres://ann:q7Lm2Xc9VbT4rYp0@db.internal/shop
}

old() { # old REPLICA ARGUMENT...
    STRATA=$OLD on "$@"
}

@test "what 0.8.0 has shared is not held after the upgrade, wherever it moves" {
    put a/day.md one "$URL"
    put a/QUEUE.md "- [ ] back up ${URL/q7/z8}"
    old a view add queue --adopt
    old a track ./ --all
    old a sync
    old b sync
    old b track ./ --all

    echo two >>a/day.md
    echo '- [ ] more' >>a/QUEUE.md
    syncs a
    mv a/day.md a/week.md
    put a/links.md "$URL"
    syncs a
    old b sync
    text_is b/week.md "one|$URL|two"
    text_is b/links.md "$URL"
    same "$(problems a)" ""

    put a/links.md "${URL/q7/w9}"
    same "$(problems a)" "secret links.md"
}

@test "one answer allows the files that 0.8.0 holds, and 0.8.0 follows" {
    put a/USER.md '- Ann' "- $TOKEN"
    put a/day.md "$TOKEN"
    old a track ./ --all
    old a sync
    old b sync
    old b track ./ --all
    put b/USER.md '- (unknown)'
    old b sync
    old a sync

    try 0 -C a pending --json
    json '[.data.cases[].answers | map(.name)] == [range(2) | ["untrack", "allow", "allow-all"]]'
    person 0 -C a track --allow-secret ./
    syncs a
    old b sync
    text_is b/day.md "$TOKEN"
    text_is b/USER.md "- Ann|- $TOKEN"
    same "$(STRATA=$OLD problems b)" "offered USER.md"
}
