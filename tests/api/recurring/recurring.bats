#!/usr/bin/env bats
# recurring.bats - rules and their occurrences on one copy, with a clock that the tests set.

load ../../support/pending
load ../../support/recurring
load ../../support/clock

setup() {
    program_alone
    with_mishaps
    export TZ=UTC
    at 06 06:30
    in_workspace
}

daily() {
    strata add brief --every '0 7 * * *' "$@" >/dev/null 2>&1
}

work_once() {
    strata next >/dev/null
    strata 'done' "$1" --result "$2" >/dev/null
}

@test "add prints the number, and the next three times in the rule's zone" {
    try 0 add brief --every '0 7 * * mon-fri' --tz Europe/Berlin --late 2h --for scout
    same "$output" 1
    has "$stderr" "Tue 2031-01-07 07:00, Wed 2031-01-08 07:00, Thu 2031-01-09 07:00 (Europe/Berlin)"
    TZ=Asia/Tokyo try 0 add other --every 90m --json
    json '.data.recurring.next == ["2031-01-06T07:30:00.000Z", "2031-01-06T09:00:00.000Z", "2031-01-06T10:30:00.000Z"]'
    try 0 list --recurring --json
    json '.data | map([.state, .tz, .depends, .waits]) == [["recurring", "Europe/Berlin", [], 0], ["recurring", "Asia/Tokyo", [], 0]]'
}

@test "a wrong schedule or zone is refused with its cause, and nothing is recorded" {
    refused() {
        run strata add bad "${@:2}"
        [ "$status" -ne 0 ]
        has "$output" "$1"
    }
    refused "'61' is not a valid schedule: a minute is 0 to 59" --every '61 * * * *'
    refused "never fires" --every '0 0 30 2 *'
    refused "five fields" --every '0 0 7 * * *'
    refused "a step (after /) must be at least 1" --every '*/0 * * * *'
    refused "must begin with its lower value" --every '0 22-3 * * *'
    refused "SUN#1" --every '0 8 1-7 * */7'
    refused "cron would want a day to match both" --every '0 8 */2 * MON'
    refused "with the unit" --every 5
    refused "not know the time zone 'Mars/Base'" --every 1h --tz Mars/Base
    refused "not know the time zone" --every 1h --tz ../../../etc/hostname
    TZDIR=$PWD/none refused "install tzdata" --every 1h --tz Europe/Berlin
    refused "apply only to recurring tasks" --late 1h
    try 0 list --all --json
    json '.data == []'
    TZDIR=$PWD/none try 0 add fine --every 1h
    try 0 add steps --every '0 8 */2 * *'
    try 0 add either --every '0 8 1-31/2 * MON'
    try 0 add plain --every '' --tz '' --late 0
}

@test "each time is handed out once, with its key and the last result" {
    daily --key brief --data "read the news" --priority 1
    try 5 next
    at 06 07:00
    try 0 next --json
    json '.data | [.seq, .key, .data, .priority, .recurring.rule, .recurring.previous] ==
        ["1@20310106T070000Z", "brief@20310106T070000Z", "read the news", 1, 1, null]'
    strata 'done' key:brief@20310106T070000Z --result "three items"
    rm "$(find . -name schedule)"
    try 5 next

    at 07 07:05
    try 0 next
    has "$output" 'strata once --key brief@20310107T070000Z -- COMMAND'
    has "$output" '1@20310106T070000Z, done: "three items"'
    try 0 prime
    has "$output" 'use the key "brief@20310107T070000Z"; last time done "three items"'
    try 0 list
    has "$output" "[every 0 7 * * * in UTC; last Tue 2031-01-07 07:00, claimed; next Wed 2031-01-08 07:00]"
    hasnt "$output" 20310106
    nothing_waits
}

@test "eight agents at once get one occurrence" {
    daily
    at 06 07:00
    for i in 1 2 3 4 5 6 7 8; do
        STRATA_AGENT=a$i strata next --quiet >"got$i" 2>&1 3>&- &
    done
    wait || true
    same "$(cat got* | grep -c '^1@20310106T070000Z')" 1
    same "$(strata history '#1@20310106T070000Z' title | wc -l)" 1
}

@test "after a week off there is one task, and one case" {
    daily
    at 13 09:00
    occurrences "1@13T0700 ready"
    has "$(skips)" "task 1 skipped: 7 times, 2031-01-06T07:00:00Z to 2031-01-12T07:00:00Z: no agent asked for it"
    waits recurring "7 occurrences in a row were skipped"
    work_once 1@20310113T070000Z fine
    nothing_waits
}

@test "a recurring task whose agents always die is one case, until an occurrence has run" {
    use_fake_clock
    is_free() { strata list --json | jq -e 'all(.data[]; .holder == "")' >/dev/null; }
    dies() {
        try 0 next --term 1m --agent mortal
        pass_time 61
        is_free
    }
    daily
    for day in 06 07 08; do
        at $day 07:01
        nothing_waits
        dies
    done
    at 09 07:01
    waits recurring "started it at least three times, and never finished it"
    id=$(strata pending --json | jq -r '.data.cases[0].id')

    dies
    at 10 07:01
    try 0 pending --json
    json --arg id "$id" '[.data.cases[].id] == [$id]'
    work_once 1@20310110T070000Z fine
    nothing_waits
}

@test "unfinished occurrences are a case also with skips between them, until a person goes on" {
    daily
    for day in 06 08 10; do
        at $day 07:01
        try 0 next
        try 0 release "1@203101${day}T070000Z"
    done
    at 11 07:01
    waits recurring "never finished it"
    answer go-on
    nothing_waits
}

@test "a new occurrence replaces one that no agent has started" {
    daily
    at 06 07:00
    occurrences "1@06T0700 ready"
    nothing_waits
    at 06 08:01
    waits recurring "no agent has asked for 1@20310106T070000Z"
    at 07 07:00
    occurrences "1@06T0700 cancelled, 1@07T0700 ready"
    has "$(skips)" "2031-01-06T07:00:00Z: no agent asked for it"
}

@test "a time is skipped while the last occurrence is in work, also after it ends" {
    daily --review
    at 06 07:00
    strata next
    at 07 07:00
    STRATA_AGENT=bob try 5 next
    strata 'done' 1@20310106T070000Z
    at 08 07:00
    STRATA_AGENT=bob try 5 next
    STRATA_AGENT=bob strata accept 1@20310106T070000Z
    occurrences "1@06T0700 done"
    same "$(skips | grep -c '1@20310106T070000Z was still in progress')" 2
    at 09 07:00
    occurrences "1@06T0700 done, 1@09T0700 ready"
}

@test "an occurrence that was given back does not stop its rule" {
    daily
    at 06 07:00
    strata next
    strata release 1@20310106T070000Z
    at 07 07:00
    occurrences "1@06T0700 cancelled, 1@07T0700 ready"
}

@test "after --late an occurrence expires, unless an agent has started it" {
    daily --late 2h
    at 06 08:59
    occurrences "1@06T0700 ready"
    at 06 09:01
    try 5 next
    occurrences "1@06T0700 cancelled"
    waits recurring "expired before an agent asked for it"
    answer go-on
    nothing_waits

    at 07 18:00
    try 5 next
    has "$(skips)" "2031-01-07T07:00:00Z: it expired"
    at 08 07:00
    strata next
    at 08 12:00
    occurrences "1@06T0700 cancelled, 1@08T0700 claimed"
}

@test "a repeated hour fires once, and a skipped hour when it ends" {
    at_time 2031-03-29T12:00Z
    try 0 add spring --every '30 2 * * *' --tz Europe/Berlin --json
    json '.data.recurring.next[:2] == ["2031-03-30T01:00:00.000Z", "2031-03-31T00:30:00.000Z"]'
    at_time 2031-10-25T12:00Z
    try 0 show 1 --json
    json '.data.recurring.next[:2] == ["2031-10-26T00:30:00.000Z", "2031-10-27T01:30:00.000Z"]'
}

@test "a wrong clock does not use up future times" {
    daily --late 2h
    at 06 07:00
    occurrences "1@06T0700 ready"
    for day in 07 08; do
        at $day 07:30
        strata list
    done
    at_time 2041-01-01T12:00Z
    strata list

    for day in 06 07 08 09; do
        at $day 07:10
        work_once "1@203101${day}T070000Z" fine
        try 5 next
    done
    at_time 2021-01-01T07:10Z
    try 5 next
}

@test "a group recurs with its parts and their dependencies" {
    strata add keys
    strata add release --group --every '0 7 * * *' --at-once 1
    strata add build --parent 2 --after 1
    strata add ship --parent 2 --group --after 3
    strata add upload --parent 4
    strata add dropped --parent 2
    strata cancel 6
    work_once 1 ok
    try 5 next

    at 06 07:00
    occurrences "2@06T0700 waiting, 3@06T0700 ready, 4@06T0700 waiting, 5@06T0700 waiting"
    try 0 show 4@20310106T070000Z --json
    json '.data | [.parent, .depends, .rules.at_once] == ["2@20310106T070000Z", ["3@20310106T070000Z"], 1]'
    work_once 3@20310106T070000Z built
    at 07 07:00
    work_once 5@20310106T070000Z sent
    occurrences "2@06T0700 done, 3@06T0700 done, 4@06T0700 done, 5@06T0700 done"

    at 08 07:00
    try 0 next --json
    json '.data | [.seq, .recurring.previous.result] == ["3@20310108T070000Z", "built"]'
    strata fail 3@20310108T070000Z --reason broken
    at 09 07:00
    try 0 next --json
    json '.data.seq == "3@20310109T070000Z"'
}

@test "a person changes, pauses, resumes and ends a rule" {
    daily
    try 0 update 1 --every '0 8 * * *' --title news
    has "$stderr" "next times: Mon 2031-01-06 08:00"
    strata update 1 --state paused
    at 09 08:30
    try 0 update 1 --state open
    has "$output" "1 is recurring"
    occurrences ""
    same "$(skips)" ""

    at 10 08:00
    try 0 ready
    has "$output" "1@20310110T080000Z  P2  ready  news"
    strata cancel 1
    at 11 08:00
    occurrences "1@10T0800 cancelled"
    strata reopen 1
    at 12 08:00
    occurrences "1@10T0800 cancelled, 1@12T0800 ready"
}

@test "--start-now starts one occurrence, also of a paused rule" {
    daily
    strata update 1 --state paused
    try 0 update 1 --start-now --quiet
    local first=$output
    try 0 update 1 --start-now --quiet
    same "$output" "$first"
    work_once "$first" fine
    try 0 update 1 --start-now --quiet
    [ "$output" != "$first" ]
    strata add plain
    try 3 update 2 --start-now
}

@test "no agent claims or finishes the rule itself" {
    daily
    try 3 claim 1
    try 3 'done' 1
    has "$stderr" "agents work on its occurrences"
    try 2 update 1 --every ''
}

@test "a waiting worker wakes for an occurrence, and its command gets the key and the last result" {
    daily --key brief
    at 06 07:00
    work_once 1@20310106T070000Z "three items"
    at 07 06:59:58
    # shellcheck disable=SC2016 # for the worker's shell
    strata work -- sh -c 'echo "$STRATA_TASK_KEY/$STRATA_LAST_RESULT" >seen' >/dev/null 2>&1 3>&- &
    local worker=$!
    local came=0
    eventually test -s seen || came=$?
    kill $worker
    same $came 0
    wait $worker || true
    same "$(cat seen)" "brief@20310107T070000Z/three items"
}

@test "a rule whose zone is missing here is a case, and stops no other work" {
    daily --tz Europe/Berlin
    strata add plain
    export TZDIR=$PWD/none
    at 07 07:00
    try 0 next
    has "$output" plain
    has "$stderr" "install tzdata"
    waits recurring "install tzdata"
}

@test "the queue view and the board show the rule, and no finished occurrence" {
    daily
    strata view add queue
    at 06 07:00
    work_once 1@20310106T070000Z fine
    has "$(cat QUEUE.md)" "[state:recurring] [recurs:0 7 * * * in UTC; last Mon 2031-01-06 07:00, done; next Tue 2031-01-07 07:00] brief"
    hasnt "$(cat QUEUE.md)" "seq:1@"
    try 0 board --json
    json '.data.closed.count == 0'

    sed -i 's/ brief$/ news/; s/\[~\]/[ ]/; s/\[state:recurring\] //' QUEUE.md
    try 5 next
    at 07 07:00
    try 0 next
    has "$output" "1@20310107T070000Z  P2  news"
}

@test "an archive takes old occurrences, and none comes back" {
    daily
    for day in 06 07 08; do
        at $day 07:00
        work_once "1@203101${day}T070000Z" "result $day"
    done
    strata archive --older-than 0
    occurrences "1@08T0700 done"
    has "$(strata history '#1@20310106T070000Z' result)" "result 06"
    at 07 07:30
    try 5 next
    at 09 07:00
    try 0 next
    has "$output" '"result 08"'
}
