#!/usr/bin/env bats
# A check that fails by chance, or that the machine has upset, is repeated.
# shellcheck disable=SC2016

load ../../support/helpers
load ../../support/lander

setup() {
    in_repository
}

runs_are() {
    same "$(grep -c run "$EFFECTS")" "$1"
}

@test "a check that passes on a repeat lets the work land, and is named as flaky" {
    land_on main --check-retries 2
    hand_in one 'echo 1 >one'
    hand_in two 'echo 2 >two'
    echo '[ "$(wc -l <"$EFFECTS")" -gt 2 ] || exit 1' >"$TOP/before"
    try 0 report --json
    json '.data | has("flaky") | not'

    try 0 land
    history_is start,one,two
    runs_are 4
    try 0 report --json
    json '.data.flaky | length == 1 and (.[0] | .count == 1 and .tasks == [1] and (.check | startswith("/")))'
    strata report | grep -A1 '^Flaky checks' | grep -F '(task 1)'
}

@test "under run, a flaky check needs no second agent" {
    git add -A && git commit -qm init --allow-empty
    land_on main --check-retries 1
    strata add one
    echo '[ ! -e one ] || [ -e "$TOP/flaked" ] || { touch "$TOP/flaked"; exit 1; }' >"$TOP/before"

    strata run -- sh -c 'cat >/dev/null; echo agent >>"$TOP/agents"; echo 1 >one' >"$TOP/out"
    git cat-file -e main:one
    same "$(cat "$TOP/agents")" agent
    grep '^Flaky checks' "$TOP/out"
}

@test "what a failed run has left does not make its repeat pass" {
    land_on main --check-retries 1
    hand_in one 'echo 1 >one'
    echo '[ ! -e one ] || [ -e left-over ] || { touch left-over; exit 1; }' >"$TOP/before"

    try 0 land
    state_is 1 ready
    runs_are 3 # twice with the task, and main alone
    try 0 report --json
    json '.data | has("flaky") | not'
}

# The check puts the machine to sleep for ten seconds, and then runs the script. It does so once.
land_with_sleep() {
    export STRATA_SUSPENDED=$TOP/suspended
    echo "[ -e '$STRATA_SUSPENDED' ] || { echo 10 >'$STRATA_SUSPENDED'; $1; }" >"$TOP/before"
    "$STRATA_MORTAL" land
}

@test "sleep does not count towards the time limit" {
    [ "$(uname)" = Linux ] || skip "only there can the tests' program be put to sleep"
    land_on main --check-timeout 9s
    hand_in one 'echo 1 >one'
    land_with_sleep 'sleep 0.5'
    state_is 1 "done"
}

@test "a check that fails after a sleep is repeated, and is not flaky" {
    [ "$(uname)" = Linux ] || skip "only there can the tests' program be put to sleep"
    land_on main
    hand_in one 'echo 1 >one'
    land_with_sleep 'exit 1'
    state_is 1 "done"
    runs_are 2
    try 0 report --json
    json '.data | has("flaky") | not'
}

@test "a set-up that has found no room is repeated" {
    land_on main --setup '[ -e "$TOP/was-full" ] || { touch "$TOP/was-full"; echo "cp: No space left on device"; exit 1; }'
    hand_in one 'echo 1 >one'
    try 0 land
    state_is 1 "done"
}

@test "work that fills the disk each time goes back" {
    land_on main
    hand_in one 'echo 1 >one'
    echo '[ ! -e one ] || { echo "cp: No space left on device"; exit 1; }' >"$TOP/before"
    try 0 land
    state_is 1 ready
}

# The lander's trees get a small disk. The script runs there first. The filler goes when the lander warns.
land_on_small_disk() {
    unshare -rm true 2>/dev/null || skip "name spaces are not permitted here"
    export DISK=$XDG_STATE_HOME/strata/trees STRATA
    mkdir -p "$DISK"
    unshare -rm sh -ec 'mount -t tmpfs -o size=1m none "$DISK"; eval "$1"
        "$STRATA" land 2>&1 | while read -r line; do
            echo "$line"
            case $line in *"no space left on the disk"*) rm "$DISK/filler" ;; esac
        done' - "$1" >"$TOP/out"
    grep 'no space left on the disk' "$TOP/out"
}

@test "if the disk fills up during a check, the lander waits for room, and repeats it" {
    land_on main
    hand_in one 'echo 1 >one'
    echo '[ "$(wc -l <"$EFFECTS")" -gt 1 ] || { cat /dev/zero >"$DISK/filler" 2>/dev/null; exit 1; }' >"$TOP/before"
    land_on_small_disk true
    state_is 1 "done"
    runs_are 2
}

@test "if the disk is full at a merge, the lander waits for room, and opens no case" {
    land_on main
    hand_in one 'echo 1 >one'
    land_on_small_disk 'cat /dev/zero >"$DISK/filler" 2>/dev/null || true'
    state_is 1 "done"
    cases_are 0
}
