#!/usr/bin/env bats
# recurring_fields.bats - the options, fields and stored forms of recurring tasks.

load ../../support/helpers

setup() {
    program_alone
    in_workspace
}

@test "add, list and update" {
    try 0 add brief --every '0 7 29 2 *' --tz UTC --late 2h --key brief --not-before 2090-01-01 --json
    json '.data.recurring.next == ["2092-02-29T07:00:00.000Z", "2096-02-29T07:00:00.000Z", "2104-02-29T07:00:00.000Z"]'
    try 0 list --recurring --json
    json '.data[0] | [.seq, .state, .every, .tz, .late_ms] == [1, "recurring", "0 7 29 2 *", "UTC", 7200000]'
    json '.data[0].recurring | del(.next) == {rule: 1, time: null, previous: null, last: null, skips: 0, fault: ""}'
    try 0 pending --json
    json '.data.counts.recurring == 0'
}

@test "all versions have to derive the same name and key for an occurrence" {
    strata add brief --every yearly --tz UTC --key brief
    try 0 update 1 --start-now --json
    json '.data | (.recurring.time | gsub("[-:]|\\.000"; "")) as $time |
        [.seq, .key, .recurring.rule, .not_before] == ["1@" + $time, "brief@" + $time, 1, .recurring.time]'
}

@test "a stored rule is on hold, waits for what never settles, and is listed" {
    strata add brief --every 1d --tz UTC
    same "$(strata fact get '#1' state)" recurring
    has "$(strata fact get '#1' depends)" strata:schedule
    has "$(strata fact get strata:schedule rules)" '#1'
}
