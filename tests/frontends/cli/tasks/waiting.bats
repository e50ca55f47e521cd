#!/usr/bin/env bats
# waiting.bats - wait, working ahead, what `next` says, and messages.

load ../../../support/helpers
load ../../../support/plans

setup() {
    program_alone
    in_workspace
}

bob_waits() {
    strata agent list | grep -q 'bob.*waiting in wait'
}

@test "wait returns a task, a message, a question and an answer, each once" {
    strata wait --agent bob >got 3>&- &
    eventually bob_waits
    strata add a
    wait $!
    has "$(cat got)" "yours for 10 min"
    strata send bob hello; strata send bob "which port?" --question
    try 0 wait --agent bob --json
    json '.data | .kind == "message" and .text == "hello"'
    has "$(strata wait --agent bob)" "strata reply 3"
    strata reply 3 9090 --agent bob
    try 0 wait --json
    json '.data | .kind == "answer" and .answers == 3 and .from == "bob"'
    try 5 wait --wait 0s
    try 1 reply 1 "not a message"
}

@test "wait, next and prime offer a review to the other agents" {
    strata add a --review --for ann
    has "$(strata done 1)" "offers the review to other agents"
    try 5 wait --wait 0s
    hasnt "$stderr$(strata prime)" "task 1"
    try 5 wait --wait 0s --agent bob --no-reviews
    try 5 wait --wait 0s --agent bob --channel other
    has "$(strata wait --agent bob)" "strata accept 1"
    has "$(strata prime --agent bob)" "## Review"
    try 5 next --agent bob
    has "$stderr" "strata accept 1"
    tools next '{"agent":"bob"}'
    has "$output" "you can review task 1"
    has "$(strata show 1)" "must accept it"
    strata add b
    has "$(strata wait --agent bob)" "2  P2  b"
    try 5 wait --wait 0s --agent bob
}

@test "texts say what happened to a task, and leave out its internal attributes" {
    strata add a; strata next --agent bob; strata reserve parser.c --agent bob
    strata claim 1 --take-over
    try 0 done 1
    has "$stderr" "released 1 reservation of yours"
    has "$(strata list 2>&1)" "no task is unfinished"
    try 5 next
    same "$stderr" "strata: nothing ready: there is no open task, so no work is left"
    hasnt "$(strata show 1)" "copied ="
    hasnt "$(strata show 1; strata search parser)" "left ="
    has "$(strata search parser --json)" '"left"'
    strata add b
    tools next '{}' reserve '{"path":"b.c"}' update '{"id":"3","action":"done"}'
    has "$output" "released 1 reservation of yours"
}

@test "next --wait returns only tasks, and mentions messages" {
    strata send bob hello --create
    try 5 next --agent bob --wait 200ms
    has "$stderr" "1 message waits for you"
    strata add a
    try 0 next --agent bob --wait 10s
    has "$stderr" "1 message waits for you"
    hasnt "$output" hello
}

@test "work ahead is handed in only after what it waits for" {
    strata add a; strata add b --after 1
    try 3 claim 2
    has "$stderr" --ahead
    strata claim 2 --ahead; strata checkpoint 2 --data written
    try 3 done 2
    has "$stderr" "strata wait"
    has "$(strata next)" "1  P2  a"
    strata done 1
    try 5 next --agent bob
    has "$(strata wait)" "submit it"
    strata done 2
    states done done
}

@test "work ahead leaves a place for the task that it waits for" {
    strata rules --at-once 2; strata add a; strata add b --after 1; strata add c --after 1
    strata claim 2 --ahead
    try 5 claim 3 --ahead --agent bob
    try 0 claim 1 --agent bob
}

@test "next gives one task at a time; scripts get one with each call" {
    for title in a b c; do strata add $title; done
    strata next
    try 5 next
    has "$stderr" "one task at a time"
    has "$stderr" "strata done 1"
    try 5 next --json --one
    try 0 next --more
    same "$(strata next -q)" 3
}

@test "if nothing is ready, next names what blocks the most" {
    strata add a; strata add b; strata add c --after 1; strata add d --after 2; strata add e --after 4
    strata claim 1 --agent bob; strata claim 2 --agent cid
    try 5 next
    has "$stderr" "Task 2 blocks the most (2 tasks): it is claimed by cid (last seen"
    has "$stderr" "it is free in"
    strata fail 2 --agent cid
    try 5 next
    has "$stderr" "(2 tasks): it is failed"
}

@test "send knows an agent that has only reserved, and says what its number is" {
    strata reserve a.c --agent bob
    try 0 send bob "I need a.c"
    same "$output" 1
    has "$stderr" "message 1 waits for bob"
}

@test "send --all reaches each other agent once" {
    try 1 send --all alone
    strata reserve a.c --agent bob; strata inbox --agent cid
    try 0 send --all "main is broken" --json
    json '[.data[].to] | sort == ["bob", "cid"]'
    has "$(strata inbox --agent bob)" "main is broken"
    try 2 send --all bob text
    try 2 send bob
}

@test "next says that a ready task is for another agent" {
    strata add a --for bob
    try 5 next
    has "$stderr" "1 ready for other agents"
}
