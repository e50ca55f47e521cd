#!/usr/bin/env bats
# once.bats - each event is announced once, and only if it needs an operator.
# shellcheck disable=SC2154

load ../../support/helpers
load ../../support/remote_ledger
load ../../support/shared_folders
load ../../support/announcements
load ../../support/clock

setup_file() {
    make_hub
}

setup() {
    begin_folders
}

teardown() {
    end_folders
}

failures() { # failures FOLDER: as its timeline has them
    strata -C "$1" log --all --json | jq -r '.data.entries[] | select(.text | contains("no network")) | .replica' | xargs
}

@test "a failure has one ID on both machines, one message and one entry; the next one is new" {
    echo '- [ ] renew the domain' >a/QUEUE.md
    share_folders a b
    listen b
    fail_on_both
    id=$(pending_id a)
    same "$(pending_id b)" "$id"
    same "$(failures b)" laptop
    announced b 1

    syncs a b a
    try 0 -C a log --json --limit 0
    json '[.data.events[] | select(.value == "failed") | .replica] == ["laptop", "pi"]'
    same "$(pending_id a) $(pending_id b)" "$id $id"
    announced b 1
    json '.[0] | has("aliases") | not'

    person 0 -C a reopen 1 --case "$id"
    fail_on_both
    syncs a b a
    announced b 2
    same "$(failures a), $(failures b)" "laptop laptop, laptop laptop"
    person 3 -C a cancel 1 --case "$id"
    has "$output" reopened

    id=$(pending_id a)
    person 0 -C b archive --older-than 0s
    same "$(pending_id b)" "$id"
    person 0 -C a cancel 1 --case "$id"
    has "$(strata -C a pending "$id")" cancelled
}

@test "the timeline names the machine of a claim, and the exit code of a command" {
    echo '- [ ] renew the domain' >a/QUEUE.md
    share_folders a b
    strata -C b claim 1 --agent claw
    try 1 -C b once --key mail --agent claw -- false
    syncs b a
    try 0 -C a log --all
    has "$output" "claimed by claw on pi"
    has "$output" "committed by claw on pi: its command failed with exit code 1"
}

@test "a file that is back has one ID, and the ID of a settled deletion says so" {
    seq 5 >a/plan.md
    seq 100 130 >a/long.md
    share_folders a b
    rm a/plan.md
    echo 6 >>b/plan.md
    syncs a b a
    id=$(pending_id a)
    echo 7 >>b/plan.md
    syncs b a
    same "$(pending_id a) $(pending_id b)" "$id $id"
    person 0 -C b track plan.md --case "$id"

    rm b/long.md
    syncs b a
    id=$(pending_id a)
    person 0 -C a resolve "$id" --accept
    syncs a b
    try 1 -C b pending "$id"
    has "$stderr" "it was settled on laptop"
}

alone() {
    git init -q a
    strata -C a init --new
    listen a
}

@test "a lapse of the last attempt and the failure that follows are one event" {
    use_fake_clock
    share_folders a
    listen a
    strata -C a add chore --attempts 1
    for round in 1 2; do
        strata -C a claim 1 --agent claw
        pass_time 4000
        announced a $round
        id=$(pending_id a)
        run ! strata -C a claim 1 --agent other
        announced a $round
        has "$(strata -C a pending "$id")" "task 1 failed"
        person 0 -C a reopen 1
    done
}

@test "another machine announces a lapsed last attempt too" {
    use_fake_clock
    share_folders a b
    listen b
    strata -C a add chore --attempts 1
    strata -C a claim 1 --agent claw
    syncs a b
    pass_time 4000
    syncs b
    announced b 1
    same "$(pending_id b)" "$(pending_id a)"
}

@test "an expired lease needs an operator only in a task's last attempt" {
    use_fake_clock
    share_folders a
    listen a
    for attempts in 1 1 1 2; do
        task=$(strata -C a add "chore" --attempts $attempts)
        strata -C a claim "$task" --agent "claw$task"
    done
    pass_time 700
    announced a 0
    pass_time 3600
    announced a 3
    json 'all(.kind == "stranded") and (map(.subject) | sort) == ["1", "2", "3"]'
    cancelled=$(jq -r '.[] | select(.subject == "3") | .id' <<<"$output")
    pass_time 700
    announced a 3

    has "$(strata -C a pending)" "strata update 1 --attempts 2"
    person 0 -C a update 1 --attempts 2
    strata -C a "done" 2 --agent claw2
    person 0 -C a cancel 3 --case "$cancelled"
    has "$(strata -C a pending)" "nothing is pending"
    strata -C a claim 1 --agent other
}

@test "a silent agent needs an operator only if a lease lasts over an hour" {
    use_fake_clock
    alone
    listen a silent --on silent
    strata -C a add one
    strata -C a next --agent claw
    pass_time 180
    strata -C a fail "$(strata -C a add two)" --reason broken
    announced a 1
    json '.[0].kind == "failed"'
    same "$(jq -r .kind ~/silent)" silent

    has "$(strata -C a pending --limit 1)" "task 2 failed"
    try 0 -C a pending --json
    json '.data.cases | map([.kind, .can_wait]) == [["silent", true], ["failed", null]]'

    strata -C a lock acquire deploy --ttl 2h --agent claw
    pass_time 180
    announced a 2
}

@test "a further failed command is news, but an answer to it is not" {
    alone
    try 1 -C a once --key first -- false
    announced a 1
    id=$(pending_id a)
    try 1 -C a once --key second -- false
    announced a 2
    has "$(strata -C a pending "$id")" first
    second=$(pending_id a)
    person 0 -C a op accept second
    has "$(strata -C a pending "$second")" first
    same "$(pending_id a)" "$id"
    announced a 2
}

copy_of_a() { # copy_of_a FOLDER
    git init -q "$1"
    strata -C "$1" init --new --name "$1"
    strata -C "$1" merge-state "$TOP/a"
}

@test "a third value in a conflict is no news, but the next conflict is" {
    alone
    strata -C a set plan day open
    copy_of_a b
    copy_of_a c
    for folder in a b c; do strata -C $folder set plan day "of $folder"; done
    strata -C a merge-state "$TOP/b"
    announced a 1
    strata -C a merge-state "$TOP/c"
    announced a 1

    strata -C a resolve "$(pending_id a)" --take 1
    strata -C b set plan day later
    strata -C a merge-state "$TOP/b"
    announced a 2
}

@test "neither a comment nor other work makes a new cycle" {
    alone
    for title in one two; do strata -C a add $title; done
    copy_of_a b
    strata -C a dep add 1 2
    strata -C b dep add 2 1
    strata -C a merge-state "$TOP/b"
    id=$(pending_id a)
    for task in 1 2; do strata -C a comment $task "who is first?"; done
    same "$(pending_id a)" "$id"

    announced a 1
    strata -C a add other
    announced a 1
    strata -C a cancel 3
    announced a 1

    strata -C a dep remove 2 1
    announced a 1
    strata -C b dep remove 2 1
    strata -C b dep add 2 1
    strata -C a merge-state "$TOP/b"
    announced a 2
}

@test "an unclear dependency keeps its ID when a further task fits" {
    alone
    printf '%s\n' '[seq:1] api' '[seq:2] [depends:7] deploy' >a/QUEUE.md
    strata -C a view add queue --adopt
    id=$(pending_id a)
    printf '%s\n' '[seq:7] ui' '[seq:7] docs' >>a/QUEUE.md
    has "$(strata -C a pending)" ambiguous
    same "$(pending_id a)" "$id"
}

@test "an answer for the first file of an item is no news" {
    mkdir a/.tools
    for name in one two; do echo $name >a/.tools/$name.md; done
    share_folders a b
    listen b
    person 0 -C a track .tools/
    syncs a b
    announced b 1
    id=$(pending_id b)
    person 0 -C b track .tools/one.md
    has "$(strata -C b pending "$id")" two.md
    has "$(pending_id b)" two.md
    announced b 1
    person 0 -C b track .tools/two.md
    try 1 -C b pending "$id"
}

@test "further spending is no news about a low budget" {
    alone
    person 0 -C a budget set models 10 EUR
    strata -C a spend models 9 --key first -- true
    announced a 1
    strata -C a spend models 0.5 --key second -- true
    announced a 1
}

@test "new values are ordinary edits, and a lost entry is counted" {
    mkdir a/state
    echo 41 >a/number.txt
    echo "working on it" | tee a/state/ann >a/state/bob
    echo '{"runs": 1}' >a/runs.json
    share_folders a b
    cat b/number.txt b/state/* b/runs.json
    echo 42 >b/number.txt
    echo idle | tee b/state/ann >b/state/bob
    echo '{"runs": 2, "owner": "bob"}' >b/runs.json
    try 0 -C b status
    hasnt "$output$stderr" unseen
    has "$(strata -C b pending)" "nothing is pending"
    try 0 -C b status --json
    json '.data.unseen >= 3'

    syncs b a
    cat a/runs.json
    echo '{"runs": 3}' >a/runs.json
    syncs a b
    has "$(strata -C b status)" "unseen     1 "
    person 0 -C b archive --older-than 0s
    has "$(strata -C b status)" "unseen     1 "
}

@test "a conflict in a file of one line is not also counted as unseen" {
    echo 1 >a/value.md
    share_folders a b
    echo 2 >a/value.md
    echo 3 >b/value.md
    syncs a b a
    try 0 -C a status --json
    json '.data | .pending == 1 and .unseen == 1'
    try 0 -C a status
    hasnt "$output" unseen
}

@test "progress that cannot be stored stays in memory, and is stored later" {
    alone
    progress=$(echo ~/.local/state/strata/serve/*/notify/1.progress)
    mkdir "$progress.new"
    start "$STRATA" --notify "$TOP/a" "$TOP/a/.git/strata"
    for title in one two; do
        strata -C a fail "$(strata -C a add $title)" --reason broken
        patiently grep -q "failed: $title" ~/a.events
        announced a "$(strata -C a pending --json | jq .data.total)"
    done
    rmdir "$progress.new"
    patiently grep -q failed:2 "$progress"
    stop_all
    announced a 2
}

# From here on, the folder `b` and its home are on one small disk, which only `in_b` sees.
mount_small_disk() {
    unshare -rm mount -t tmpfs none b || skip "it cannot mount a small disk"
    start unshare -rm sh -c 'mount -t tmpfs -o size=12m none b && mkdir b/notes && touch mounted && exec sleep 600'
    patiently test -e mounted
    printf '#!/bin/sh\nexec nsenter -t %s -U -m --preserve-credentials env -C "$TOP/b/notes" HOME="$TOP/b" "$@"\n' \
        "${started[-1]}" >fakes/in_b
    chmod +x fakes/in_b
}

each_has_heard() { # each_has_heard COUNT: the command and the four webhooks
    [ "$(wc -l <events) $(wc -l <posts)" = "$1 $((4 * $1))" ]
}

@test "a full disk is announced once to each kind of destination, also across restarts" {
    echo '- first note' >a/MEMORY.md
    share_folders a
    mount_small_disk
    touch events posts
    start python3 "$BATS_TEST_DIRNAME/receiver.py" 2>/dev/null
    patiently test -s port
    STRATA=in_b person 0 strata share "$TOP/hub" --yes --name pi
    STRATA=in_b person 0 strata notify add -- tee -a "$TOP/events"
    for format in json ntfy slack discord; do
        STRATA=in_b person 0 strata notify add --url "http://127.0.0.1:$(cat port)/hook" --format $format
    done
    echo '- second note' >>a/MEMORY.md
    syncs a

    run ! in_b cp /dev/zero ../filler
    start in_b strata sync --watch auto
    patiently each_has_heard 1
    kill "${started[-1]}"
    patiently senders_have_ended

    # The disk hovers around its limit.
    for change in -0 -512K; do
        in_b truncate -s $change ../filler
        in_b strata --notify-last "$TOP/b/notes" "$TOP/b/notes/.git/strata"
    done
    run ! in_b cp /dev/zero ../more
    in_b strata --notify-last "$TOP/b/notes" "$TOP/b/notes/.git/strata"
    each_has_heard 1

    start in_b strata sync --watch 1s
    in_b rm ../filler
    strata -C a fail "$(strata -C a add last)" --reason broken
    syncs a
    patiently each_has_heard 2
    run ! in_b cp /dev/zero ../filler
    patiently each_has_heard 3
    same "$(jq -r .subject events | xargs)" "disk-full 1 disk-full"
    output=$(jq -s . events)
    json '.[0].id != .[2].id and .[1].since < .[2].since'
    has "$(in_b strata pending storage:disk-full:0)" "is full"
}
