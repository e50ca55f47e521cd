#!/usr/bin/env bats
# v6-schedules.bats - a schedule that 0.5.0 has stored, and that a new task cannot get.

load ../support/pending
load ../support/recurring

@test "a stored schedule that cron reads differently keeps its times, and takes other changes" {
    program_alone
    with_mishaps
    cd "$BATS_TEST_TMPDIR"
    tar xzf "$BATS_TEST_DIRNAME/schedule-v5.tar.gz" # add old --every '0 8 1-7 * */7' --tz UTC
    at 06 06:30

    try 0 update 1 --title renamed --tz Etc/UTC --late 1h
    try 0 show 1 --json
    json '.data.recurring.next == ["2031-01-06T08:00:00.000Z", "2031-01-07T08:00:00.000Z", "2031-01-12T08:00:00.000Z"]'
    try 2 add new --every '0 8 1-7 * */7'
    try 0 update 1 --every '0 8 * * SUN#1'
}
