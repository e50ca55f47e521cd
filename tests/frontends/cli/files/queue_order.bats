#!/usr/bin/env bats
# queue_order.bats - QUEUE.md keeps its order when it is written line by line: src/engine/markdown/queue_names.h.
# The replica a is the coordinator. The tasks of b have ids such as 142@b-3f9a2c.

load ../../../support/helpers
load ../../../support/sync_helpers
load ../../../support/clock

on() { "$STRATA" -C "$@"; }

exchange() { sync a && sync b && sync a; }

adopt() { # adopt REPLICA LINE...
    printf '%s\n' "${@:2}" >"$1/QUEUE.md"
    try_in 0 "$1" view add queue --adopt
}

append() { # append REPLICA LINE...: each line is recorded by itself
    for line in "${@:2}"; do
        echo "$line" >>"$1/QUEUE.md"
        on "$1" list >/dev/null
    done
}

one_replica() {
    clones a
    adopt a '[seq:141] plan'
}

two_replicas() {
    clones a b
    adopt a '[seq:141] plan'
    exchange
    adopt b '[seq:141] plan'
}

# Each task by its title, with what it depends on: "build deploy<build".
graph_is() { # graph_is REPLICA GRAPH
    same "$(on "$1" list --all --json | jq -r '.data | (map({key: "\(.seq)", value: .title}) | from_entries) as $titles |
        map([.title] + (.depends | map($titles["\(.)"] // .) | sort) | join("<")) | sort | join(" ")')" "$2"
}

both_have() {
    exchange
    graph_is a "$1"
    graph_is b "$1"
}

ready_are() { same "$(on "$1" ready --json | jq -r '[.data[].title] | sort | join(" ")')" "$2"; }

pending_are() { same "$(on "$1" pending --json | jq -r '[.data.cases[].kind] | join(" ")')" "$2"; }

@test "a chain keeps its order on a second replica" {
    two_replicas
    append b '[seq:142] build' '[seq:143] [depends:141,142] deploy'
    both_have "build deploy<build<plan plan"
    append a '[seq:144] [depends:143] announce'
    both_have "announce<deploy build deploy<build<plan plan"
    pending_are a ""
}

@test "a renumbered line is still waited for" {
    one_replica
    on a add typo
    append a '[seq:142] build' '[seq:143] [depends:142] deploy'
    on a done 142
    ready_are a "build plan"
    has "$(on a show key:142)" build
    has "$(on a show 144)" "is ambiguous"
    pending_are a dependency
    on a done 143
    ready_are a "deploy plan"
    pending_are a ""
}

@test "deleting a number from the mark settles an ambiguous dependency" {
    one_replica
    on a add typo
    append a '[seq:142] build' '[seq:150] [depends:142] deploy'
    sed -i 's/depends:142,143/depends:143/' a/QUEUE.md
    graph_is a "build deploy<build plan typo"
    pending_are a ""
}

@test "a task that the saved text does not show is not meant" {
    one_replica
    cp a/QUEUE.md old
    on a add typo
    for line in '[seq:142] build' '[seq:143] [depends:142] deploy'; do
        echo "$line" >>old
        cat old >a/QUEUE.md
        on a list
    done
    graph_is a "build deploy<build plan typo"
}

@test "a message that took the number is not meant" {
    one_replica
    on a send bob hello --create
    append a '[seq:150] [depends:142] early' '[seq:142] build' '[seq:160] [depends:142] deploy'
    graph_is a "build deploy<build early<build plan"
}

@test "an unknown dependency stays in the file, is shown, and ends when its line is done" {
    one_replica
    append a '[seq:143] [depends:141,142,lint] deploy'
    on a done 141
    ready_are a ""
    grep -qF '[depends:141,142,lint] deploy' a/QUEUE.md
    for command in list blocked "show 143"; do
        has "$(on a $command)" "waits for unknown 142"
    done
    has "$(on a pending)" "waits for 142, which is unknown"

    append a '[seq:142] build'
    on a add style --key lint
    graph_is a "build deploy<build<plan<style plan style"
    pending_are a ""
    on a done key:142
    on a done key:lint
    ready_are a deploy
}

@test "a task that gets the awaited number by chance releases nothing" {
    one_replica
    append a '[seq:142] [depends:143] deploy'
    on a add typo
    on a done 143
    ready_are a plan
    append a '[seq:143] build'
    graph_is a "build deploy<build plan typo"
}

@test "the predecessor may come from the other replica" {
    two_replicas
    on a add review
    append a '[seq:151] [depends:150] deploy'
    append b '[seq:150] [depends:142] build'
    both_have "build<review deploy<build plan review"
    exchange
    same "$(digest a)" "$(digest b)"
    pending_are b ""
}

@test "both replicas write one number: each author means its own, and a later one both" {
    two_replicas
    append a '[seq:142] api' '[seq:143] [depends:142] serve'
    append b '[seq:142] ui' '[seq:143] [depends:142] ship'
    exchange
    append b '[seq:144] [depends:142] late'
    both_have "api late<api<ui plan serve<api ship<ui ui"
}

@test "a number that both replicas have counted is ambiguous" {
    two_replicas
    on a add api
    on b add ui
    exchange
    append b '[depends:142] deploy' '[depends:142@b] ship'
    both_have "api deploy<api<ui plan ship<ui ui"
}

@test "an awaited number that both replicas write is ambiguous" {
    two_replicas
    append a '[seq:143] [depends:150] deploy' '[seq:150] api'
    append b '[seq:150] ui'
    both_have "api deploy<api<ui plan ui"
}

@test "two lines of one save have one number" {
    clones a
    adopt a '[seq:1] api' '[seq:1] ui' '[seq:2] [depends:1] deploy' '[seq:1] [depends:2] announce'
    graph_is a "announce<deploy api deploy<api<ui ui"
}

@test "both replicas adopt one file before they sync" {
    clones a b
    for replica in a b; do
        adopt $replica '[seq:141] plan' '[seq:142] [depends:141,99] build'
    done
    exchange
    append b '[seq:143] [depends:142] deploy'
    both_have "build<missing:99<plan deploy<build plan"
    pending_are b dependency
    on a dep remove 142 99
    on a done 141
    exchange
    ready_are b build
    same "$(grep -c ' plan$' b/QUEUE.md) $(grep -c '\[x\].* plan$' b/QUEUE.md)" "1 1"
}

@test "a further replica adopts the lines as they were written, or no file" {
    clones a b c
    adopt a '[seq:141] plan'
    on a send bob hello --create
    append a '[seq:142] build' '[seq:150] [depends:142] deploy'
    exchange
    adopt b '[seq:141] plan' '[seq:142] build'
    both_have "build deploy<build plan"
    sync c
    try_in 0 c view add queue --adopt
    append c '[seq:151] [depends:142] test'
    graph_is c "build deploy<build plan test<build"
}

@test "an author rewrites the file with the numbers that it wrote" {
    two_replicas
    append b '[seq:142] build' '[seq:143] [depends:142] deploy'
    printf '%s\n' '[seq:141] plan' '[seq:142] build' '[seq:143] [depends:142] deploy' '[seq:144] [depends:143] tell' >b/QUEUE.md
    graph_is b "build deploy<build plan tell<deploy"
    sed -i 's/@b-[0-9a-f]*//g' b/QUEUE.md
    graph_is b "build deploy<build plan tell<deploy"
    ready_are b "build plan"
    pending_are b ""
}

@test "an author writes the whole file from memory, and a finished task has its number" {
    clones a
    written=('[seq:138] w' '[seq:139] x' '[seq:140] y' '[seq:141] z')
    adopt a "${written[@]}"
    on a add typo
    on a done 142
    for line in '[seq:142] build' '[seq:143] [depends:142] deploy' '[seq:144] [depends:143] tell' ''; do
        written+=("$line")
        printf '%s\n' "${written[@]}" >a/QUEUE.md
        ready_are a "build w x y z"
    done
    graph_is a "build deploy<build tell<deploy typo w x y z"
}

@test "a mark that is added to a line follows the same rules" {
    two_replicas
    append b '[seq:142] build' '[seq:143] deploy'
    sed -i 's/ deploy$/ [depends:142,99] deploy/' b/QUEUE.md
    graph_is b "build deploy<build<missing:99 plan"
    sed -i 's/\[depends:[^]]*\]/[depends:142]/' b/QUEUE.md
    graph_is b "build deploy<build plan"
    pending_are b ""
}

@test "a cycle that is written line by line starts nothing, and is shown" {
    one_replica
    on a done 141
    append a '[seq:142] [depends:143] hen' '[seq:143] [depends:142] egg'
    ready_are a ""
    has "$(on a blocked)" "a cycle"
    pending_are a cycle
}

@test "a queue in a block keeps the order too" {
    clones a
    on a view add queue
    for line in '[seq:143] [depends:142] deploy' '[seq:142] build' '[depends:143] tell'; do
        sed -i "\$ i $line" a/QUEUE.md
        hasnt "$(on a ready)" deploy
    done
    graph_is a "build deploy<build tell<deploy"
}

cut_and_paste() { # cut_and_paste TITLE: in two saves, to the place after `deploy`
    local line
    line=$(grep " $1$" a/QUEUE.md)
    sed -i "/ $1$/d" a/QUEUE.md
    has "$(on a list --all)" cancelled
    run ! grep deploy <<<"$(on a ready)"
    sed -i "/ deploy$/a $line" a/QUEUE.md
}

@test "a line that is cut and pasted back is waited for again" {
    one_replica
    append a '[seq:142] build' '[seq:143] [depends:142] deploy'
    for _ in 1 2; do
        cut_and_paste build
        ready_are a "build plan"
    done
    graph_is a "build deploy<build plan"
    pending_are a ""
}

@test "a line that is cut and pasted back in a block is waited for again" {
    clones a
    on a add build
    on a add deploy --after 1
    on a view add queue
    cut_and_paste build
    ready_are a build
    graph_is a "build deploy<build"
}

@test "a deleted line frees no dependent, not even one that the other replica has added meanwhile" {
    two_replicas
    append a '[seq:142] [depends:141] build'
    append b '[depends:141] test'
    sed -i '/ plan$/d' a/QUEUE.md
    exchange
    ready_are a ""
    ready_are b ""
    has "$(on b pending)" "task 142 waits for 141, which is deleted"

    on a dep remove 142 141
    ready_are a build
    on a reopen 141
    on a cancel 141
    exchange
    ready_are b "build test"
    pending_are b ""
}

@test "a line that comes back with other words is waited for" {
    one_replica
    append a '[seq:142] [depends:141] build'
    sed -i '/ plan$/d' a/QUEUE.md
    ready_are a ""
    append a '- [ ] [seq:141] draft it all'
    ready_are a "draft it all"
    graph_is a "build<draft it all draft it all plan"
}

@test "begun work is not handed out, and is pending only once another task has waited for two days" {
    use_fake_clock
    clones a
    adopt a '## Ready' '- [ ] [depends:2] paint' '## In Progress' '- [ ] [seq:2] build' '- [ ] [seq:3] tidy'
    ready_are a ""
    pass_time $((47 * 3600))
    run ! grep task <<<"$(on a pending)"

    pass_time $((2 * 3600))
    on a add sweep --after 3
    same "$(on a pending | grep '^task')" 'task 2 "build" (in_progress): another task has waited for it for two days'
}

@test "a line that gets a remark 'Blocked:' is put on hold" {
    one_replica
    sed -i 's/ plan$/ plan, blocked: no paper/' a/QUEUE.md
    ready_are a ""
}

@test "an older text with the line of a cancelled task reopens nothing" {
    one_replica
    echo '[seq:142] build' >>a/QUEUE.md
    cp a/QUEUE.md old
    on a cancel 142
    cp old a/QUEUE.md
    ready_are a plan
}

@test "a block that refuses a line for its number starts no dependant of the same save" {
    clones a
    on a add typo
    on a done 1
    on a view add queue
    sed -i '$ i [seq:1] build\n[seq:2] [depends:1] deploy\n[seq:3] [depends:2] tell' a/QUEUE.md
    graph_is a "tell<missing:2 typo"
    ready_are a ""
    has "$(cat a/.git/strata/views/aside/*)" deploy
}
