#!/usr/bin/env bats
# crontab.bats - the same `once` on two machines runs once, despite outages, signals, clocks and time zones.
# shellcheck disable=SC2016,SC2154

load ../../../../support/helpers
load ../../../../support/remote_ledger
load ../../../../support/clock

setup_file() {
    make_hub
}

setup() {
    use_fake_clock
    two_clones
}

teardown() {
    end_clones
}

# The hub takes the next push, and is away until the command has given up.
unanswered() { # unanswered COMMAND...
    on_next_pushes 'push &>/dev/null; mv "$TOP/hub" "$TOP/away"; pass_time 6; exit 128'
    "$@"
    mv "$TOP/away" "$TOP/hub"
}

# The signal comes after a push, before its sender has read the answer.
signalled() { # signalled SIGNAL NUMBER_OF_PUSH COMMAND...
    STRATA_DIE_AT=git.pushed:$2 STRATA_THERE="kill -$1 \$PPID" "${@:3}"
}

@test "a key whose grant was never answered is free for the next call" {
    unanswered effect 117 brief --wait 100ms
    has "$stderr" "it did not run"
    effect 0 brief
    ran 1
}

@test "a sync frees such a key for the other machine, also if that has it in doubt" {
    unanswered effect 117 brief --wait 100ms
    on b
    strata sync
    pass_time 301
    effect 117 brief
    (on a && strata sync)
    effect 0 brief
    ran 1
}

@test "a signal between the grant and the start frees the key, but kill -9 does not" {
    signalled TERM 1 effect 143 brief
    (on b && effect 0 brief)

    signalled TERM 1 effect 143 report
    STRATA_DIE_AT=git.pushed effect 137 report
    effect 117 report
    ran 1
}

@test "a spend that never started returns its amount" {
    person 0 budget set ads 10 USD
    signalled TERM 2 try 143 spend ads 10 --key first -- touch paid
    unanswered try 117 spend ads 10 --key second --wait 100ms -- touch paid
    [ ! -e paid ]
    strata sync
    on b
    try 0 spend ads 10 --key first -- touch paid
}

@test "a slow clock stops neither machine at noon, and is pending after an hour" {
    local noon_s=$((($(date +%s) / 86400 + 1) * 86400 + 43200))
    pass_time $((noon_s - $(date +%s)))
    echo -180 >"$TOP/slow"
    exchange() {
        (on a && strata sync)
        (on b && strata fact set b time "$1" && STRATA_CLOCK_AHEAD=$TOP/slow strata sync)
        (on a && strata sync)
    }

    exchange 1
    effect 116 keyed --class keyed --valid-for 1h
    effect 0 brief --per day --tz UTC
    (on b && STRATA_CLOCK_AHEAD=$TOP/slow effect 0 brief --per day --tz UTC)
    ran 1
    hasnt "$(strata pending)" clock

    pass_time 3700
    exchange 2
    try 0 pending --json
    json '.data.cases | map([.kind, .subject, .evidence.ahead_ms > 0]) == [["replica", "clock", true]]'

    echo 0 >"$TOP/slow"
    exchange 3
    hasnt "$(strata pending)" clock
}

@test "without --tz, different time zones cause a warning" {
    [ -f /usr/share/zoneinfo/Asia/Tokyo ] || skip "needs tzdata"
    TZ=Asia/Tokyo effect 0 brief --per day
    same "$stderr" ""

    on b
    TZ=UTC effect 0 brief --per day
    has "$stderr" "time zone UTC, and another has Asia/Tokyo"
    has "$stderr" --tz
    TZ=UTC effect 0 brief --per day --tz Asia/Tokyo
    hasnt "$stderr" --tz
    TZ=Asia/Seoul effect 0 brief --per day
    hasnt "$stderr" --tz
}
