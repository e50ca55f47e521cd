#!/usr/bin/env bats
# `once --per`: once in each period.

load ../../../support/pending

setup() {
    program_alone
    in_workspace
    with_mishaps
}

# at TIME OPTION...: the call of a crontab, with the clock at this time in UTC. $output is the key that ran.
at() {
    local shift_s=$(($(date -u -d "$1" +%s) - $(date +%s)))
    shift
    # shellcheck disable=SC2016 # the command's shell expands it
    SOAK_CLOCK_S=$shift_s try 0 once --key brief "$@" -- sh -c 'echo "$STRATA_OP_KEY" | tee -a ran'
}

ran() { same "$(xargs <ran)" "$*"; }

needs_zones() { [ -f /usr/share/zoneinfo/Europe/Berlin ] || skip "needs tzdata"; }

@test "a day begins at midnight in the zone, and a later call gets the output" {
    needs_zones
    at "2031-03-04 07:00" --per day --tz Europe/Berlin
    at "2031-03-04 22:50" --per day --tz Europe/Berlin
    same "$output" brief@2031-03-04
    TZ=Europe/Berlin at "2031-03-04 23:10" --per day
    ran brief@2031-03-04 brief@2031-03-05
}

@test "an hour is one of the zone, and the repeated hour of autumn is two" {
    needs_zones
    at "2031-10-26 00:30" --per hour --tz Europe/Berlin
    at "2031-10-26 01:30" --per hour --tz Europe/Berlin
    at "2031-10-27 01:40" --per hour --tz Asia/Kolkata
    at "2031-10-27 02:20" --per hour --tz Asia/Kolkata
    ran brief@2031-10-26T00:00Z brief@2031-10-26T01:00Z brief@2031-10-27T01:30Z
}

@test "weeks begin on Monday, also across the new year; months" {
    for day in 2032-12-26 2032-12-27 2033-01-02 2033-01-03; do at "$day 12:00" --per week --tz UTC; done
    for day in 2033-01-31 2033-02-01 2033-02-28; do at "$day 12:00" --per month --tz UTC; done
    ran brief@2032-W52 brief@2032-W53 brief@2033-W01 brief@2033-01 brief@2033-02
}

@test "a duration counts from midnight or Monday, and means the same as the word for it" {
    for time in 07:01 07:14 07:16; do at "2031-03-04 $time" --per 15m --tz UTC; done
    at "2031-03-04 07:40" --per 1h --tz UTC
    for per in day 24h week 7d; do at "2031-03-04 12:00" --per $per --tz UTC; done
    at "2031-03-20 12:00" --per 2w --tz UTC
    at "2031-03-04 09:01:40" --per 90s --tz UTC
    ran brief@2031-03-04T07:{00,15}Z brief@2031-03-04 brief@2031-W10 brief@2031-03-17T00:00Z brief@2031-03-04T09:01:30Z
    try 0 op begin --key other --per 15m
    has "$output" other@
}

@test "a change of the clocks splits no period of several hours" {
    needs_zones
    for time in "10-25 23:00" "10-26 00:30" "10-26 01:30" "10-26 04:30" "10-26 05:30"; do
        at "2031-$time" --per 6h --tz Europe/Berlin
    done
    ran brief@2031-10-25T22:00Z brief@2031-10-26T05:00Z
}

@test "a key keeps the zone of its first use, also after pruning" {
    needs_zones
    TZ=Asia/Tokyo at "2031-03-04 22:00" --per day
    TZ=UTC at "2031-03-04 22:10" --per day
    SOAK_CLOCK_S=$((10 * 365 * 86400)) person 0 op prune --older-than 1d
    TZ=UTC at "2031-03-05 22:00" --per day
    at "2031-03-07 22:00" --per day --tz UTC
    ran brief@2031-03-05 brief@2031-03-06 brief@2031-03-07
}

@test "a clock that was ahead uses up neither the days between nor the day that it showed" {
    for day in 10 01 02 10 10; do at "2031-03-$day 07:00" --per day --tz UTC; done
    ran brief@2031-03-10 brief@2031-03-01 brief@2031-03-02 brief@2031-03-10.2
}

@test "a clock that was behind does not make today run again" {
    for day in 10 09 10; do at "2031-03-$day 07:00" --per day --tz UTC; done
    ran brief@2031-03-10 brief@2031-03-09
}

@test "a wrong period, zone or key is refused, and nothing runs" {
    for per in year 15 0m 1500ms 367d; do
        try 112 once --key k --per $per -- touch ran
        try 2 op begin --key k --per $per
    done
    try 112 once --key k --tz UTC -- touch ran
    try 112 once --key k --per day --tz Mars/Olympus -- touch ran
    has "$stderr" Mars/Olympus
    try 2 op begin --key k --tz UTC
    run ! "$STRATA" once --key "$(printf 'k%.0s' {1..250})" --per day -- touch ran
    [ ! -e ran ]
}

@test "spend pays once in each period" {
    strata budget set ads 10 EUR
    noon_s=$(($(date -u -d "2031-03-04 12:00" +%s) - $(date +%s)))
    for days in 0 0 1; do
        SOAK_CLOCK_S=$((noon_s + days * 86400)) try 0 spend ads 4 --key ad --per day --tz UTC -- sh -c 'echo paid >>ran'
    done
    ran paid paid
    SOAK_CLOCK_S=$((noon_s + 2 * 86400)) try 114 spend ads 4 --key ad --per day --tz UTC -- true
}
