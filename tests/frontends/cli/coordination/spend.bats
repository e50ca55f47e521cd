#!/usr/bin/env bats
# spend.bats - `strata budget` and `strata spend`, as users see them.

load ../../../support/budgets

@test "a spend is set aside while it runs, and then spent once" {
    try 0 spend ads 12.50 -k a -- "$STRATA" budget
    has "$output" "87.50 of 100 EUR left per year"
    has "$output" "0 spent, 12.50 set aside"
    try 0 spend ads 87.5 -k b -- "${pay[@]}"
    try 0 spend ads 87.50 -k b -- "${pay[@]}"
    try 113 spend ads 1 -k b -- "${pay[@]}"
    try 113 once -k b -- "${pay[@]}"
    try 114 spend ads 0.000001 -k c -- "${pay[@]}"
    has "$stderr" "has 0 of 100 EUR left, not 0.000001; it is renewed on"
    try 1 op show c
    same "$(cat "$EFFECTS")" 87.50
    stands 100 0
}

@test "it returns if nothing happened, and stays in doubt or after another failure" {
    try 75 spend ads 60 -k a --nothing-happened-on 75 --retry 1 --retry-in 1ms -- sh -c 'exit 75'
    stands 0 0
    try 117 spend ads 60 -k b -- sh -c 'kill -9 $$'
    stands 0 60
    try 114 spend ads 60 -k c -- true
    answer doubt failed "not on the statement"
    try 1 spend ads 60 -k c -- false
    has "$stderr" "strata spend settle c COST"
    stands 0 60
    answer cost cost 0.35
    stands 0.35 0
}

@test "--up-to stays until it is settled, and only a person corrects a cost" {
    try 0 spend ads --up-to 30 -k a -- true
    stands 0 30
    try 0 spend settle a 7.20
    try 0 spend settle a 7.2
    try 4 spend settle a 0
    person 0 spend settle a 31
    has "$output" "more than the 30 EUR"
    try 0 spend ads --up-to 30 -k b -- "$STRATA" spend settle b 2
    stands 33 0
    hasnt "$(strata log --ops)" "newer version"
    try 1 spend settle unknown 1
}

@test "a person approves above an amount, and sees it" {
    strata budget set ads 100 --ask-above 10
    try 0 spend ads 10 -k a -- true
    try 115 spend ads 10.01 -k b --private -- "${pay[@]}"
    has "$(strata pending)" "10.01 EUR of budget ads"
    ran 0
    answer approval approve
    try 0 spend ads 10.01 -k b --private -- "${pay[@]}"
    stands 20.01 0
}

@test "only a person allows more" {
    strata budget set ads 50 --ask-above 10
    for change in "set ads 51" "set ads 50 --per day" "set ads 50 --ask-above never" "set ads 50 --reset-time" "remove ads"; do
        try 4 budget $change
    done
    strata spend ads 5 -k a -- true
    person 3 budget set ads 50 USD
    person 0 budget remove ads
    try 111 spend ads 5 -k b -- true
    try 4 budget set ads 1000 EUR
    person 0 budget set ads 60
    stands 5 0
}

@test "wrong input says what to type" {
    try 2 budget set new 5
    has "$stderr" "needs a unit"
    try 112 spend ads 12,50 -k a -- true
    has "$stderr" "like 1200 or 12.50"
    try 112 spend ads -5 -k a -- true
    try 2 budget set ads 5 --per fortnight
    try 2 budget set ads 5 --agent a --task 1
    try 1 budget set new 5 EUR --agent a
    try 1 budget show new --csv
    same "$output" ""
}

@test "limits for agents and tasks count earlier spends too" {
    strata spend ads 8 -k a --agent claude-1 -- true
    strata budget set ads 10 --agent 'claude-*'
    try 114 spend ads 3 -k b --agent claude-2 -- true
    has "$stderr" "2 of 10 EUR left for agent claude-*"
    has "$(strata prime --agent claude-2)" '2 of 10 "EUR" left for you'
    answer budget raise 11
    try 0 spend ads 3 -k b --agent claude-2 -- true
    strata budget set ads 5 --task '*' --each
    strata add one && strata claim 1
    try 0 spend ads 5 -k c -- true
    person 0 budget remove ads --agent 'claude-*'
    try 114 spend ads 1 -k d -- true
    STRATA_TASK=2 try 0 spend ads 5 -k d -- true
    stands 21 0
}

@test "at 80 %, pending and prime warn" {
    strata spend ads 79.99 -k a -- true
    hasnt "$(strata pending)$(strata prime)" "budget ads"
    hasnt "$(strata prime)" nearly
    strata spend ads 0.01 -k b -- true
    has "$(strata pending)" "budget ads: 20 of 100 EUR left"
    has "$(strata prime)" "Budgets nearly used up"
    hasnt "$(strata status)" null
    answer budget seen
    hasnt "$(strata pending)" ads
    strata spend ads 20 -k c -- true
    has "$(strata pending)" "budget ads: 0 of 100"
}

teardown() {
    [ -z "${server:-}" ] || { kill "$server" && flock -w 30 ~/state/strata/serve/*/notify/sender true; }
}

@test "the warning is a notification" {
    [ -x "$STRATA-serve" ] || skip "it was built without the server"
    export HOME=$BATS_TEST_TMPDIR XDG_STATE_HOME=$BATS_TEST_TMPDIR/state
    person 0 notify add -- sh -c 'cat >>events'
    strata spend ads 80 -k a -- true
    "$STRATA" serve --port 0 3>&- &
    server=$!
    eventually grep -q "budget ads: 20 of 100" ~/events
}

@test "the lines of the CSV add up to the total, also after the history is dropped" {
    STRATA_TASK=7 strata spend ads 0.1 -k '=1+1, "ü"' -- true
    strata spend ads 0.2 -k b --agent bob -- true
    strata spend ads 4 --up-to -k c -- true
    strata archive --older-than 0s --drop --yes
    try 1 op show b
    run ! grep -rq set-aside .strata/strong/log
    strata budget show ads --csv | python3 -c '
import csv, decimal, sys
rows = list(csv.DictReader(sys.stdin))
assert [(r["agent"], r["task"]) for r in rows] == [("ann", "7"), ("bob", ""), ("ann", "")]
assert rows[0]["key"] == "\x27=1+1, \"ü\""
print(*(sum(decimal.Decimal(r[c]) for r in rows) for c in ("spent", "set_aside")))' >sums
    same "$(cat sums)" "0.30 4"
    stands 0.30 4
    strata budget show ads | grep -E '^total +0.30 +4 +EUR'
    try 0 budget show ads --until 2020-01-01 --json
    json '.data.spends == []'
}

@test "a budget holds across a planned move, and is frozen after a forced one" {
    strata spend ads 50 -k a -- true
    cp -a . ../other
    try 116 --dir ../other spend ads 1 -k b -- true
    person 0 coordinator move --to ../other --reason test
    try 114 --dir ../other spend ads 51 -k b -- true
    try 0 --dir ../other spend ads 30 -k b -- true
    person 0 coordinator move --force --reason lost
    person 0 coordinator clear --evidence "b is not asked again"
    try 114 spend ads 30 -k c -- true
    has "$stderr" frozen
    try 4 budget confirm ads --lost 0
    answer budget confirm 30
    person 3 budget confirm ads --lost 30
    try 114 spend ads 30 -k c -- true
    try 0 spend ads 20 -k c -- true
}

@test "a restored backup cannot spend the same money again" {
    strata spend ads 10 -k a -- true
    strata backup ../saved
    strata spend ads 90 -k b -- "${pay[@]}"
    rm -r .strata
    person 0 restore ../saved
    run ! "$STRATA" spend ads 90 -k c -- "${pay[@]}"
    [ "$status" -ne 116 ] || person 0 coordinator move --force --reason restored
    try 114 spend ads 90 -k c -- "${pay[@]}"
    has "$stderr" frozen
    stands 10 0
    ran 1
}

@test "the books outlive a drop, a redaction, a backup and a restore; a worker waits for a person" {
    strata spend ads 10 -k paid -- "${pay[@]}"
    strata spend ads --up-to 30 -k open -- true
    try 117 spend ads 5 -k doubt -- sh -c 'kill -9 $$' hunter2
    strata add task
    strata archive --older-than 0s --drop --yes
    strata redact hunter2 --yes
    strata backup ../saved
    strata spend ads 50 -k lost -- "${pay[@]}"
    rm -r .strata
    person 0 restore ../saved --decide
    has "$output" frozen
    "$BATS_TEST_DIRNAME/../../../support/find_secret.py" hunter2 .strata
    stands 10 35
    answer budget confirm 50
    strata spend settle open 7.20
    person 0 op settle doubt --outcome failed --evidence "no bill"
    try 113 spend ads 10 -k paid -- "${pay[@]}"
    try 114 work --budget ads --up-to 1 --wait 0s -- "${pay[@]}"
    has "$stderr" "coordinator clear"
    hasnt "$(strata pending)" work-1
    stands 67.20 0
    ran 2
}
