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

# Late in the evening, Tokyo has the next date.
at_22_utc() {
    [ -f /usr/share/zoneinfo/Asia/Tokyo ] || skip "needs tzdata"
    pass_time $((86400 - $(date +%s) % 86400 + 22 * 3600))
}

@test "without --tz, the first machine's zone counts, also if both begin at once" {
    at_22_utc
    TZ=Asia/Tokyo effect 0 brief --per day
    (on b && TZ=UTC effect 0 brief --per day)
    ran 1

    on_next_pushes "(cd '$TOP/b' && TZ=UTC '$STRATA' once --key race --per day -- sh -c \"echo race >>'$EFFECTS'; echo result of race\" >/dev/null); push"
    TZ=Asia/Tokyo effect 0 race --per day
    ran 2
}

@test "a key that 0.11.0 has used goes on in the zone of its last run" {
    at_22_utc
    strata fact set strata:replicas "$(strata status --json | jq -r .data.replica).zone" Asia/Tokyo
    try 0 once --key "brief@$(date -u -d '+2 days' +%F)" -- sh -c "echo brief >>'$EFFECTS'; echo result of brief"
    on b
    TZ=UTC effect 0 brief --per day
    ran 1
    pass_time 86400
    TZ=UTC effect 0 brief --per day
    ran 2
}

@test "--wait outlasts an outage, and --per does so by default, in the period of the call" {
    pass_time $((86400 - $(date +%s) % 86400 + 86400 - 60))
    through_outage() {
        mv "$TOP/hub" "$TOP/away"
        "$STRATA" once --key "$@" -- sh -c 'echo "$STRATA_OP_KEY" >>"$EFFECTS"' 2>said 3>&- &
        patiently grep -q "keeps trying" said
        pass_time 120
        mv "$TOP/away" "$TOP/hub"
        wait $!
        rm said
    }
    through_outage brief --per day --tz UTC
    through_outage mail --wait 10m
    same "$(xargs <"$EFFECTS")" "brief@$(date -u -d '+1 day' +%F) mail"
    try 0 pending --json
    json '.data.total == 0'
}

@test "a missed period is pending on all machines, until it has run or is dismissed" {
    pass_time $((86400 - $(date +%s) % 86400 + 43200))
    missed() { strata pending --json | jq -r '[.data.cases[] | select(.evidence.missed).subject | sub("@.*"; "")] | sort | join(" ")'; }
    mv "$TOP/hub" "$TOP/away"
    effect 116 brief --per day --tz UTC --wait 100ms
    effect 116 backup --per day --tz UTC --wait 100ms
    effect 116 plain
    try 6 op begin --key program --per day --tz UTC --wait 100ms
    same "$(missed)" "backup brief program"

    mv "$TOP/away" "$TOP/hub"
    strata sync
    on b
    effect 0 brief --per day --tz UTC
    same "$(missed)" "backup program"
    try 0 pending --json
    mapfile -t answer < <(jq -r '.data.cases[] | select(.subject | startswith("backup")) | .answers[0].argv[]' <<<"$output")
    person 0 "${answer[@]}"
    same "$(missed)" program
}

@test "a long output is replayed whole on the other machine" {
    strata once --key export -- seq 50000 >first
    (on b && strata once --key export -- seq 50000) | cmp - first
    same "$(wc -l <first)" 50000
}
