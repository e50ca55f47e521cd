#!/usr/bin/env bats
# recurring_copies.bats - a rule on two copies that sync through Git. The copy `desk` decides.

load ../../support/pending
load ../../support/recurring
load ../../support/sync_helpers

begin() {
    with_mishaps
    at 06 06:30
    clones desk pi
    strata -C pi add brief --every '0 7 * * *' --tz UTC "$@"
    exchange
    rule=$(strata -C desk list --json | jq -r '.data[0].seq')
    tail=${rule#*@}
}

exchange() {
    sync pi
    sync desk
    sync pi
}

@test "both copies derive the same task, and a late copy does not undo the work" {
    begin
    at 06 07:00
    try_in 0 desk next --quiet
    strata -C desk 'done' "$output"
    occurrences -C pi "1@06T0700.$tail ready"
    at 08 07:00
    occurrences -C pi "1@06T0700.$tail ready"
    exchange
    occurrences -C desk "1@06T0700.$tail done, 1@08T0700.$tail ready"
    exchange
    occurrences -C pi "1@06T0700.$tail done, 1@08T0700.$tail ready"
    exchange
    same "$(digest desk)" "$(digest pi)"
    try_in 0 pi pending --json
    json '.data.total == 0'
    try_in 0 desk show 1@pi
}

@test "a time that was skipped does not run because another copy has written it" {
    begin
    at 06 07:00
    try_in 0 desk next --quiet
    at 07 07:00
    strata -C desk 'done' "$output"
    occurrences -C pi "1@07T0700.$tail ready"
    exchange
    try_in 5 desk next
    occurrences -C desk "1@06T0700.$tail done, 1@07T0700.$tail cancelled"
}

@test "a copy whose clock is ahead makes nothing run early or twice" {
    begin
    at 08 07:00
    occurrences -C pi "1@08T0700.$tail ready"
    at 06 06:40
    exchange
    try_in 5 desk next
    for day in 06 07 08; do
        at $day 07:00
        try_in 0 desk next --quiet
        same "$output" "1@203101${day}T070000Z.$tail"
        strata -C desk 'done' "$output"
    done
}

@test "a rule for one copy runs there without the ledger" {
    begin --for ann@pi
    at 06 07:00
    occurrences -C pi "1@06T0700.$tail ready"
    at 07 07:00
    try_in 0 pi next --quiet
    same "$output" "1@20310107T070000Z.$tail"
    has "$(skips -C pi)" "no agent asked for it"
}
