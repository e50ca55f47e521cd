#!/usr/bin/env bats
# timeline.bats - `log --all`: the log and the ledger in one order.

load ../../../support/helpers

setup() {
    program_alone
    in_workspace
}

teardown() {
    [ -z "${follower:-}" ] || kill "$follower"
}

told() { # the lines without their times
    strata log --all "$@" 2>/dev/null | cut -c22-
}

a_day() {
    mkdir src
    strata add build
    strata claim 1 --agent bob
    strata reserve 'src/*.c' --agent bob
    strata fact set api port 8080
    strata once --key deploy --agent bob -- true
    strata lock git -- true
    strata send bob hello
    strata done 1 --result "it is up" --agent bob
}

many_facts() { # COUNT
    seq "$1" | jq -c '{entity: "e\(.)", attribute: "a", value: "value-\(.)-"}' >../facts.jsonl
    strata import ../facts.jsonl
}

@test "everything in order, in words" {
    a_day
    same "$(told | grep -v 'reservation.*released')" "task 1 added by ann: build
task 1 claimed by bob
reservation src/*.c made by bob
fact api port set by ann: 8080
operation deploy started by bob
operation deploy committed by bob
lock git taken by ann
lock git released by ann
message 2 sent by ann: to bob, hello
task 1 done by bob: it is up"
}

@test "a task's way is told once, without refused requests" {
    strata add build
    strata claim 1
    run strata claim 1 --agent bob
    strata checkpoint 1 --data half
    strata fail 1 --reason stuck
    strata reopen 1 --agent eve
    strata claim 1 --agent bob
    strata checkpoint 1 --data most --agent bob
    strata cancel 1 --agent eve
    same "$(told | cut -d: -f1 | grep -v released)" "task 1 added by ann
task 1 claimed by ann
task 1 checkpointed by ann
task 1 failed by ann
task 1 reopened by eve
task 1 claimed by bob
task 1 checkpointed by bob
task 1 cancelled by eve"
}

@test "filters, and local time" {
    a_day
    echo one >src/NOTES.md
    strata track src/NOTES.md
    same "$(told --by bob)" "$(told | grep 'by bob')"
    same "$(told --task '#1')" "$(told | grep '^task\|^operation')"
    same "$(told --key git)" "$(told --kind lock)"
    same "$(cd src && told --file ./main.c)" "$(told | grep ^reservation)"
    same "$(told --file src/NOTES.md)" "$(told | grep ^file)"
    same "$(told --file src/)" "$(told | grep '^reservation\|^file')"
    same "$(strata log --since 1h)" "$(strata log --all)"
    same "$(told --until 1h)" ""
    time=$(strata log --kind message --json | jq -r '.data.entries[0].time')
    same "$(told --since "$time")" "$(told | sed -n '/^message/,$p')"
    has "$(TZ=EAST-3 strata log --kind message)" \
        "$(jq -rn "\"${time%.*}Z\" | fromdate + 3 * 3600 | strftime(\"%F %T\")")"
    try 1 log --task 99
    for wrong in --kind=tasks --since=5 --since=soon --before=1h --before=1_ --ops; do
        try 2 log --all $wrong
    done
}

@test "pages join without a gap or a repeat" {
    a_day
    strata add wide --priority 1 --channel c --data d --key k
    many_facts 253 # the first window ends within the record above
    strata lock git -- true
    same "$(told --limit 0 | grep -c '^task 3')" 1
    cursor=999999_999999 pages=
    for limit in 1 250 3 2 2 2 100; do
        try 0 log --before "$cursor" --limit $limit --json
        pages=$(jq -r '.data.entries[].text' <<<"$output")$'\n'$pages
        cursor=$(jq -r .data.older <<<"$output")
    done
    json '.data.more == false'
    same "$pages" "$(told --limit 0)"$'\n'
}

@test "the newest page does not read old records" {
    strata fact set api port ancient
    many_facts 1500
    strata add build
    strata status
    python3 -c 'import sys
with open(sys.argv[1], "r+b") as f:
    f.seek(f.read().index(b"ancient")); f.write(b"\"")' "$(grep -rl ancient .strata/log)"
    try 0 log --all
    try 0 log --task 1
    try 0 log --since 0s
    try 1 log --all --limit 0
}

@test "--hide-internal leaves out locks, and Strata's own messages and bookkeeping" {
    strata add build
    strata claim 1 --agent crew-job-1
    strata --agent crew-job-1 update 1 --attempts 3
    strata comment 1 "mind the gap"
    strata send crew-job-1 "Task 1 did not land, and is open again" --agent lander
    strata send crew-job-1 "On task 1, I disagree"
    strata inbox --agent crew-job-1
    strata reserve 'src/*.c'
    strata lock git -- true
    strata once --key work-1-2a -- true
    strata once --key deploy -- true
    strata count strata:cost:USD +1
    strata pause
    same "$(told --hide-internal | cut -d: -f1)" "task 1 added by ann
task 1 claimed by crew-job-1
task 1 commented on by ann
message 4 sent by ann
operation deploy started by ann
operation deploy committed by ann
workspace paused by ann until resumed"
    has "$(told)" "lock git taken"
    has "$(told)" "did not land"
    same "$(told --hide-internal --limit 5 | wc -l | xargs)" 5
}

@test "the layout of a queue appears only on request" {
    printf '%s\n' '## Ready' '- [ ] rent' >QUEUE.md
    strata view add queue --adopt --file QUEUE.md
    strata pause
    for options in "" "--since 1h"; do
        # shellcheck disable=SC2086
        try 0 log $options
        has "$output" rent
        has "$output" paused
        hasnt "$output" strata:layout
    done
    for options in --all "--kind fact" --json "--since 1h --json"; do
        # shellcheck disable=SC2086
        has "$(strata log $options)" strata:layout
    done
}

@test "a hold has the usual words, and keeps its released action" {
    strata add build
    strata update 1 --state held
    has "$(told)" "task 1 put on hold by ann"
    try 0 log --all --json
    json '.data.entries[-1].action == "held"'
}

@test "records of another replica stand at their time" {
    mkdir ../other
    strata -C ../other init --new
    strata -C ../other merge-state "$PWD"
    strata -C ../other fact set early a 1
    strata fact set mine a 1
    strata lock git -- true
    strata merge-state ../other
    same "$(told | grep -v ^replica | cut -d' ' -f2 | xargs)" "early mine git git"
    has "$(told -C ../other)" early
}

@test "late records take their places across pages, and each entry is on one page" {
    mkdir ../other
    strata -C ../other init --new
    strata -C ../other merge-state "$PWD"
    for n in 1 2 3 4 5 6; do
        strata -C ../other fact set "there$n" a 1
        strata fact set "here$n" a 1
        [ "$n" != 2 ] || strata merge-state ../other
    done
    next=$(strata log --all --json | jq -r .data.next)
    strata merge-state ../other
    same "$(told --kind fact | cut -d' ' -f2 | xargs)" "$(for n in 1 2 3 4 5 6; do echo "there$n here$n"; done | xargs)"
    same "$(told --kind fact --since "$next" | cut -d' ' -f2 | xargs)" "there3 there4 there5 there6"

    for limit in 1 2 5; do
        paged="" before=()
        while
            page=$(strata log --kind fact --limit "$limit" "${before[@]}" --json)
            paged="$(jq -r '.data.entries[].entity' <<<"$page" | xargs) $paged"
            before=(--before "$(jq -r .data.older <<<"$page")")
            [ "$(jq .data.more <<<"$page")" = true ]
        do :; done
        same "$(xargs <<<"$paged")" "$(told --kind fact | cut -d' ' -f2 | xargs)"
    done
}

@test "--follow and the cursor give what is new, from both sources" {
    strata add build
    next=$(strata log --all --json | jq -r .data.next)
    "$STRATA" log --all --follow >../followed 3>&- &
    follower=$!
    eventually grep -q added ../followed
    strata claim 1
    eventually grep -q claimed ../followed
    strata done 1
    eventually grep -q "1 done" ../followed
    same "$(cat ../followed)" "$(strata log --all)"
    same "$(told --since "$next")" "$(told | tail -n 2)"
}
