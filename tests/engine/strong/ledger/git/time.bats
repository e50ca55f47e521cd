#!/usr/bin/env bats
# time.bats - leases, presence and wall clocks with the ledger on a Git remote.
# shellcheck disable=SC2016,SC2154

load ../../../../support/helpers
load ../../../../support/remote_ledger
load ../../../../support/clock

setup_file() {
    make_hub
}

teardown() {
    end_clones
}

setup() {
    use_fake_clock
    two_clones
    echo 86400 >"$TOP/day"
}

a_day_ahead() { # a_day_ahead COMMAND...
    STRATA_CLOCK_AHEAD=$TOP/day "$@"
}

# The command runs until $TOP/end exists, or the test's directory is gone.
start_operation() {
    strata once --key long -- sh -c 'touch "$TOP/began"; while [ -e "$TOP/began" ] && [ ! -e "$TOP/end" ]; do sleep 0.1; done' &>/dev/null 3>&- &
    OPERATION=$!
    patiently test -e "$TOP/began"
}

state_seen_by_b() {
    (on b && strata op show long --json | jq -r .data.state)
}

push_follows() { # push_follows COMMAND...
    local before
    before=$(pushes)
    "$@"
    patiently eval "[ \"\$(pushes)\" -gt $before ]"
}

@test "a lease counts from when a replica first saw it, whatever the wall clocks say" {
    strata add -q one
    strata next
    pass_time 3600
    on b
    a_day_ahead try 5 next --agent bob
    pass_time 400
    a_day_ahead try 5 next --agent bob
    pass_time 201
    try 0 next --agent bob
    on a
    try 3 "done" 1
}

@test "the default lease of a command lasts five minutes" {
    strata add -q one
    try 0 work --wait 0s -- "$STRATA" lock deploy -- "$STRATA" log --ops
    same "$(git -C "$TOP/hub" log -p "$LEDGER_REF" | grep '^+.*"lease-acquire"' | grep -c "$(printf %016x 300000000000)")" 2
}

@test "an operation is in doubt after five minutes of silence, and a late report still counts" {
    start_operation
    same "$(state_seen_by_b)" executing
    (on b && person 3 coordinator move --from-remote)
    pass_time 200
    same "$(state_seen_by_b)" executing
    pass_time 101
    same "$(state_seen_by_b)" in_doubt
    touch "$TOP/end"
    wait "$OPERATION"
    same "$(state_seen_by_b)" committed
}

@test "a running operation keeps its machine present" {
    allow_background
    start_operation
    for _ in 1 2 3; do
        same "$(state_seen_by_b)" executing
        push_follows pass_time 160
    done
    same "$(state_seen_by_b)" executing
    touch "$TOP/end"
    wait "$OPERATION"
}

@test "a running operation starts a background process if none runs" {
    start_operation
    allow_background
    push_follows pass_time 160
    touch "$TOP/end"
    wait "$OPERATION"
}

@test "an agent's claim is renewed in the background while it works" {
    strata add -q one
    strata next
    on b
    try 5 next --agent bob
    on a
    allow_background
    pass_time 400
    strata list
    patiently was_renewed 1
    pass_time 400
    on b
    try 5 next --agent bob
}

@test "evident skew refuses what depends on the date, and nothing else" {
    person 0 budget set daily 10 USD --per day
    person 0 budget set fixed 10 USD
    on b
    a_day_ahead effect 116 brief --per day
    has "$stderr" clock
    a_day_ahead effect 116 keyed --class keyed --valid-for 1h
    run ! a_day_ahead strata spend daily 1 --key pay -- true
    has "$output" clock
    a_day_ahead try 0 spend fixed 1 --key pay -- true
    effect 0 brief --per day
    ran 1
}
