#!/usr/bin/env bats
# handover.bats - a task comes back, or passes to another agent.

load ../../../support/helpers
load ../../../support/plans

setup() {
    program_alone
    in_repository
}

# ann is in the middle of task 1.
half_done() {
    strata add parser; strata next; strata reserve parser.c; strata checkpoint 1 --data "lexer works"
    echo draft >parser.c
}

holders() {
    same "$(strata reserve list --json | jq -r '[.. | objects | select(.pattern) | .pattern + ":" + .holder] | join(" ")')" "$*"
}

@test "if its client has ended, the task is free at once, with all that the agent left" {
    strata add parser
    env -u STRATA_AGENT CLAUDE_CODE_SESSION_ID=a bash -ec 'export CLAUDE_PID=$$
        "$0" next; "$0" reserve parser.c; "$0" checkpoint 1 --data "lexer works"; echo draft >parser.c' "$STRATA"
    states ready
    try 0 next
    has "$output" "lexer works"
    has "$output" "left by    claude-1"
    has "$output" "why        its client ended"
    has "$output" "?? parser.c"
    holders parser.c:ann
}

@test "after a take-over, the old holder learns what happened, and where its work can go" {
    half_done
    try 5 claim 1 --agent bob
    has "$stderr" "ann: last seen"
    has "$stderr" --take-over
    try 0 claim 1 --agent bob --take-over
    has "$output" "ann: last seen"
    has "$output" "?? parser.c"
    holders parser.c:bob
    has "$(strata inbox)" "taken over task 1"
    for command in "done 1" "done 1 --token 1" "checkpoint 1 --data x" "release 1" "handoff 1 cid"; do
        try 3 $command
        has "$stderr" "bob took it over"
        has "$stderr" "strata comment 1"
    done
    strata done 1 --agent bob
    try 3 done 1
}

@test "handoff gives the task to one agent" {
    half_done
    try 0 handoff 1 bob "tests are missing"
    has "$output" "?? parser.c"
    try 5 next --agent cid
    has "$(strata wait --agent bob)" "I hand task 1 over to you"
    try 0 wait --agent bob
    has "$output" "tests are missing"
    holders parser.c:bob
}

@test "one command frees all that an agent holds" {
    half_done
    strata add b; strata claim 2; strata lock acquire git
    try 0 free ann --agent boss
    has "$output" "2 tasks, 1 reservation, 1 lock"
    states ready ready
    holders
    try 0 lock acquire git --agent bob --wait 0s
    try 3 checkpoint 1 --data more
    has "$stderr" "freed by boss"
    strata claim 2; strata release 2 --force --agent boss
    try 3 release 2 --force --agent boss
}

@test "done releases the reservations that no other task of the agent may need" {
    half_done
    strata add b; strata claim 2; strata reserve b.c; strata reserve other.c --agent bob
    strata done 1
    holders b.c:ann other.c:bob
    strata done 2
    holders other.c:bob
}

@test "MCP: take over, work ahead, hand off" {
    half_done
    strata add later --after 1
    tools next '{"agent":"bob","id":"1","how":"take_over"}' next '{"agent":"bob"}' \
        next '{"agent":"cid","id":"2","how":"ahead"}' update '{"agent":"cid","id":"2","action":"done"}' \
        plan '{"agent":"bob","id":"1","action":"handoff","for":"dan"}' next '{"agent":"dan"}' \
        update '{"agent":"dan","id":"1","action":"done"}' next '{"agent":"cid","how":"or_message"}'
    for text in "?? parser.c" "one task at a time" "You work ahead" "2 still waits" "handed over to dan" \
        "2 is ready now" "It no longer waits"; do
        has "$output" "$text"
    done
}
