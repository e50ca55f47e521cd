#!/usr/bin/env bats
# `once --per`: once in each hour, day, week or month.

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

@test "a clock that was ahead uses up neither the days between nor the day that it showed" {
    for day in 10 01 02 10 10; do at "2031-03-$day 07:00" --per day --tz UTC; done
    ran brief@2031-03-10 brief@2031-03-01 brief@2031-03-02 brief@2031-03-10.2
}

@test "a clock that was behind does not make today run again" {
    for day in 10 09 10; do at "2031-03-$day 07:00" --per day --tz UTC; done
    ran brief@2031-03-10 brief@2031-03-09
}

@test "a wrong period, zone or key is refused, and nothing runs" {
    try 112 once --key k --per year -- touch ran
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
