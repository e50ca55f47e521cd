#!/usr/bin/env bats
# One key is one task, although two copies have added it: src/engine/causal/task_same_key.h.
# The copy a decides. Its tasks are 1, 2, ...; those of b are 1@b-..., which 1@b abbreviates.

load ../../../support/helpers
load ../../../support/sync_helpers

on() { "$STRATA" -C "$@"; }

exchange() { sync a && sync b && sync a; }

# Two copies, which have each added the task `water` with one key.
twins() {
    clones a b
    on a add water --key w >/dev/null
    on b add water --key w >/dev/null
}

listed() { # listed CLONE: "title:state ..."
    on "$1" list --all --limit 0 --json | jq -r '[.data[] | "\(.title):\(.state)"] | sort | join(" ")'
}

both_list() {
    [ "$(listed a)" = "$1" ] || { echo "a: $(listed a)"; return 1; }
    [ "$(listed b)" = "$1" ] || { echo "b: $(listed b)"; return 1; }
}

field() { on "$1" show "$2" --json | jq -r ".data.$3"; }

cases() { on "$1" pending --json | jq -r '[.data.cases[].kind] | join(" ")'; }

@test "both copies show one task, under both numbers and the key, and it is handed out once" {
    twins
    exchange
    both_list water:ready
    [ "$(digest a)" = "$(digest b)" ]
    [ "$(field b 1@b seq)" = 1 ]
    [ "$(field b key:w seq)" = 1 ]
    [ "$(on b add water --key w)" = 1 ]
    [ "$(cases a)" = "" ]

    try_in 0 a next
    try_in 5 a next --agent bob
    try_in 5 a claim 1@b --agent bob
    try_in 0 a checkpoint 1@b --data half
    try_in 0 a done 1@b --result wet
    try_in 5 a next
    exchange
    both_list water:done
    [ "$(field b 1@b result)" = wet ]
}

@test "what waits for either waits for the one task, and that waits for what either waits for" {
    clones a b
    on b add hose
    on a add water --key w
    on b add water --key w --after 1@b
    on b add weed --after 2@b
    on a add rest --after 1
    exchange
    both_list "hose:ready rest:waiting water:waiting weed:waiting"
    [ "$(field a 3@b 'depends[0]')" = 1 ]
    try_in 0 a blocked
    has "$output" "waits for 1@b"

    on a done 1@b
    [ "$(listed a)" = "hose:done rest:waiting water:ready weed:waiting" ]
    on a done 1
    exchange
    both_list "hose:done rest:ready water:done weed:ready"
}

@test "a plan that both copies made is worked through once" {
    clones a b
    for c in a b; do
        on $c add plan --key plan --group
        on $c add dig --key dig --parent key:plan
        on $c add sow --key sow --parent key:plan --after key:dig
    done
    on b add rake --parent key:plan
    exchange
    both_list "dig:ready plan:waiting rake:ready sow:waiting"
    [ "$(on a list --parent 1@b --json | jq '.data | length')" = 3 ]
    [ "$(field a key:sow waits)" = 1 ]

    on a done key:dig
    on a done key:sow
    [ "$(field a key:plan state)" = waiting ]
    on a done 4@b
    exchange
    both_list "dig:done plan:done rake:done sow:done"
    [ "$(cases a)" = "" ]
}

@test "if the later twin is held, it is the task, and the other is not handed out" {
    clones a b c
    on b add water --key w
    on c add water --key w
    sync c
    sync a
    on a claim 1@c --agent bob
    exchange

    try_in 5 a next
    [ "$(listed a)" = water:claimed ]
    [ "$(field a 1@b holder)" = bob ]
    try_in 0 a done 1@b --agent bob --result wet
    exchange
    both_list water:done
    [ "$(cases a)" = "" ]
}

@test "if one twin is done, the other is not handed out" {
    twins
    on b done 1@b --result wet
    exchange
    try_in 5 a next
    exchange
    both_list water:done
    [ "$(field a 1 result)" = wet ]
}

@test "if both had started, both results stay, with one case" {
    twins
    on a claim 1
    on b done 1@b --result by-b --agent bob
    exchange
    [ "$(cases a)" = key ]
    try_in 0 a done 1 --result by-a
    exchange
    both_list water:done
    [ "$(field b 1 result)" = by-a ]
    [ "$(field b 1@b result)" = by-b ]
    [ "$(cases b)" = key ]
    try_in 0 b pending
    has "$output" "began twice"
    has "$output" by-a
    has "$output" by-b

    try_in 0 b keep 1@b
    exchange
    [ "$(cases a)" = "" ]
    [ "$(field a key:w result)" = by-b ]
    [ "$(field a 1 result)" = by-a ]

    try_in 0 a reopen key:w
    try_in 0 a next
    try_in 5 a next --agent bob
}

@test "if the titles differ, both tasks stay, with one case" {
    clones a b
    on a add water --key w
    on b add weed --key w
    exchange
    both_list "water:ready weed:ready"
    [ "$(cases a)" = key ]
    [ "$(on a pending --json | jq -r '.data.cases[0].id')" = "$(on b pending --json | jq -r '.data.cases[0].id')" ]
    try_in 2 a show key:w

    try_in 0 a keep 1@b
    exchange
    both_list "water:ready weed:ready"
    [ "$(cases b)" = "" ]
    [ "$(field b key:w title)" = weed ]
}

@test "renaming, holding, cancelling and reopening the task never bring its twin back" {
    twins
    on b update 1@b --title "water well"
    exchange
    both_list water:ready

    on a update 1@b --title soak
    on a update 1 --state later
    [ "$(listed a)" = soak:later ]
    on a cancel 1
    exchange
    both_list soak:cancelled
    on b reopen 1@b
    exchange
    both_list soak:ready
    [ "$(cases a)" = "" ]
}

@test "a twin that was cancelled before the copies met does not end the work" {
    twins
    on a cancel 1
    exchange
    both_list water:ready
}

@test "a queue view has one line, and an edit of it changes the one task" {
    twins
    exchange
    on a view add queue
    [ "$(grep -c water a/QUEUE.md)" = 1 ]
    sed -i s/water/soak/ a/QUEUE.md
    on a view render
    [ "$(listed a)" = soak:ready ]
}

@test "the task has the comments of both, and no cycle can be closed through its other number" {
    twins
    on b comment 1@b "use rain"
    on b add weed --after 1@b
    exchange
    [ "$(field a 1 'comments[0].text')" = "use rain" ]
    try_in 3 a dep add 1 2@b
}

@test "a rebuilt index shows the same" {
    twins
    on b add weed --after 1@b
    on a done 1
    exchange
    both_list "water:done weed:ready"
    rm a/.git/strata/index-*
    both_list "water:done weed:ready"
}
