#!/usr/bin/env bats
# `strata share` with a large folder, on a line so slow that a transfer outlasts all default time limits.

load ../../../support/helpers
load ../../../support/remote_ledger
load ../../../support/share_command
load ../../../support/clock

# Each transfer of the pictures takes about a quarter of an hour on the fake clock.
use_slow_line() {
    use_fake_clock
    export GIT_SSH=$BATS_TEST_DIRNAME/slow_line.py GIT_SSH_VARIANT=simple GIT_ALLOW_PROTOCOL=file:ssh
    HUB=localhost:$HUB
}

add_pictures() {
    for number in 1 2; do head -c 2300000 /dev/urandom >"a/picture$number.png"; done
}

patiently() {
    eventually "$@" || eventually "$@"
}

large_transfers() {
    xargs <"$TOP/transfers"
}

@test "the first share and a join each move the folder once, and show how far they are" {
    use_slow_line
    add_pictures
    # The sixth step records the folder. A pause after it gives the background process time to begin the upload.
    STRATA_DIE_AT=share.step:6 STRATA_THERE="sleep 4; du -sm ~/a/.git/strata/log >~/recorded; echo pause >>~/transfers" create
    [ "$(cut -f1 recorded)" -gt 4 ]
    grep -E "sending up to [0-9]+ MiB: [0-9.]+ MiB so far \([0-9]+ s\)" <<<"$output$stderr"
    same "$(large_transfers)" "pause upload"
    is_complete a

    join
    grep -E "^strata: fetching: [0-9.]+ MiB so far \([0-9]+ s\)$" <<<"$stderr"
    same "$(large_transfers)" "pause upload download"
    hasnt "$output" "commit this"
    cmp {a,b}/picture2.png
}

@test "a workspace that has its records already moves them once, before its ledger" {
    use_slow_line
    add_pictures
    git init -q a
    strata -C a init --name a
    strata -C a track ./ --all
    create
    has "$output$stderr" "MiB so far"
    same "$(large_transfers)" upload
}

@test "share waits for an upload that another process has begun, and shows how far that is" {
    use_slow_line
    create
    add_pictures

    # One jump of the clock would time out the short requests with which share begins.
    touch paused
    "$STRATA" -C a sync -q 3>&- &
    local upload=$!
    eventually test -e transfers
    "$STRATA" -C a share 2>progress 3>&- &
    eventually grep -q "another sync is" progress
    rm paused

    wait $!
    wait "$upload"
    grep -E "another sync is sending up to [0-9]+ MiB: [0-9.]+ MiB so far" progress
    same "$(large_transfers)" upload
}

@test "after an interruption, share shows the upload, and gives the first machine's advice" {
    use_slow_line
    add_pictures
    STRATA_DIE_AT=share.step:6 person 137 -C a share "$HUB" --yes --name a
    create
    has "$output" "MiB so far"
    has "$output" "commit this, here only"
    same "$(large_transfers)" upload
}

@test "while the meter of another upload stands still, share waits, and other commands name the upload" {
    use_fake_clock
    create
    add_pictures
    printf '#!/bin/sh\nfor _ in $(seq 600); do [ -e ~/stalls ] || break; sleep 0.1; done\n' | install -D /dev/stdin hub/hooks/pre-receive
    touch stalls
    "$STRATA" -C a sync -q --wait 2h 3>&- &
    patiently test -s a/.git/strata/sync/progress
    run ! "$STRATA" -C a sync --wait 100ms
    has "$output" "it is sending up to"
    run ! "$STRATA" -C a --agent ann lock deploy --wait 1s -- true
    has "$output" "it is sending up to"

    "$STRATA" -C a share 2>shown 3>&- &
    patiently grep -q "another sync" shown
    for _ in 1 2 3 4; do
        pass_time 200
        sleep 1.5
    done
    rm stalls
    wait $!
}

@test "--json shows no progress" {
    add_pictures
    create
    use_slow_line
    join --json
    json '.data.dry_run == false'
    hasnt "$stderr" " s)"
}

@test "a download that stalls is stopped, and so is one that outlasts --wait" {
    add_pictures
    create
    use_slow_line
    STALLS_AFTER=1500000 run ! "$STRATA" -C b share "$HUB" --yes
    has "$output" "so far"
    has "$output" "git fetch did not finish within 600 s"
    run ! "$STRATA" -C b share "$HUB" --yes --wait 5m
    has "$output" "git fetch did not finish within 300 s"
}
