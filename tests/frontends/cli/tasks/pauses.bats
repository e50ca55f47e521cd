#!/usr/bin/env bats
# pauses.bats - pause and resume, questions to a person, loops that end, and several channels.

load ../../../support/helpers

setup() {
    program_alone
    in_workspace
    export STRATA_AGENT=ann
}

add() {
    strata add "$@" >/dev/null
}

state_is() { # state_is TASK STATE RETRIES
    try 0 show "$1" --json
    json ".data | [.state, .retries] == [\"$2\", $3]"
}

mcp_next() { # mcp_next ARGUMENTS
    printf '%s\n' \
        '{"jsonrpc":"2.0","id":1,"method":"initialize","params":{"protocolVersion":"2025-06-18","capabilities":{},"clientInfo":{"name":"test","version":"1"}}}' \
        "{\"jsonrpc\":\"2.0\",\"id\":2,\"method\":\"tools/call\",\"params\":{\"name\":\"next\",\"arguments\":$1}}" |
        strata mcp
}

@test "pause: no way gives a new task, and held tasks finish" {
    add one
    add two
    add three --for ann@"$(strata status --json | jq -r .data.name)"
    add four --review
    try 0 claim 4 --agent cy
    try 0 "done" 4 --agent cy
    try 0 claim 1
    person 0 pause --reason "main is broken"

    try 5 next --agent bob
    has "$output$stderr" "the workspace is paused"
    has "$output$stderr" "main is broken"
    try 5 wait --agent bob --wait 0s
    try 5 claim 2 --agent bob
    try 5 claim 1 --agent bob --take-over
    try 5 claim 3
    try 0 work --agent bob --wait 0s -- touch ran
    [ ! -e ran ]
    has "$(mcp_next '{"agent":"bob"}')" "is paused"
    has "$(mcp_next '{"agent":"bob","id":"2"}')" "is paused"

    try 0 checkpoint 1 --data half
    try 5 "done" 1 --next
    state_is 1 "done" 0
    state_is 2 ready 0

    person 0 resume
    try 0 next --agent bob -q
    same "$output" 2
}

@test "pause: status, prime and ready say so, and it is no rule" {
    add one
    try 0 pause --reason "the \"backup\" runs" --until 2h
    try 0 status
    has "$output" "the workspace is paused by ann until"
    try 0 prime
    has "$output" '- all tasks, paused by "ann" for '
    has "$output" '"the \"backup\" runs"'
    hasnt "$output" "Ready tasks"
    try 0 ready
    has "$output$stderr" "is paused"
    try 0 log --all
    has "$output" "workspace paused by ann until"
    try 0 top
    has "$output" "the workspace is paused"
    try 0 rules --json
    json '.data == []'
}

@test "pause: of a channel, it leaves the others alone" {
    for i in $(seq 70); do echo "- [ ] deploy $i"; done >plan.md
    strata import plan.md >/dev/null
    add build -c build
    try 0 pause -c default
    try 0 next -q
    same "$output" 71
    try 5 next -q
    has "$output$stderr" "channel default is paused"
    try 0 resume
    has "$output" "still: channel default is paused"
    try 2 pause -c a -c b
    try 0 resume -c default
    try 0 next -q
}

@test "pause: a waiter wakes when it is resumed, or has run out" {
    add one
    add two
    try 0 pause
    strata next --agent bob --wait 30s -q >got &
    eventually sh -c '"$STRATA" agent list | grep -q "waiting in next"'
    [ ! -s got ]
    try 0 resume
    wait $!
    same "$(cat got)" 1

    try 0 pause --until 700ms
    try 0 wait --wait 30s
    try 0 status --json
    json '.data.pauses == []'
    try 2 pause --until 2001-01-01
}

@test "pause: an agent cannot change a person's" {
    add one
    person 0 pause
    run strata resume
    has "$output" "only an operator at a terminal"
    run strata pause --until 1s
    has "$output" "only an operator at a terminal"
    try 5 next
}

@test "pause: it reaches another copy, and outlasts a resume that did not see it" {
    add one
    try 0 pause
    cp -a . ../copy
    (cd ../copy && strata pause --reason "still broken" >/dev/null 2>&1)
    try 0 resume
    try 0 merge-state ../copy
    try 5 next
    has "$output$stderr" "still broken"
    try 0 resume
    try 0 next
}

@test "ask: the task waits, and the answer reaches the next attempt" {
    add "choose a database" --attempts 1
    add schema --after 1
    try 0 next
    try 3 release 1 --ask "mine?" --agent bob
    try 0 release 1 --ask "Postgres or SQLite?"
    state_is 1 asking 0
    try 3 release 1 --ask again
    try 5 next --agent bob

    try 0 pending --json
    json '.data.cases[0] | [.kind, .evidence.question, .holds_up.count] == ["question", "Postgres or SQLite?", 1]'
    id=$(jq -r '.data.cases[0].id' <<<"$output")
    run strata reply 1 Postgres
    has "$output" "only an operator can answer"
    person 0 reply 1 --text SQLite --case "$id"

    try 0 pending --json
    json '.data.total == 0'
    try 0 next --agent bob
    has "$output" "Postgres or SQLite?"
    has "$output" ": SQLite"
}

@test "ask: a question ends with its task's hold" {
    add one
    try 0 release 1 --ask "why?"
    try 0 cancel 1
    try 0 pending --json
    json '.data.total == 0'
}

@test "attempts: a release counts unless it has a new checkpoint" {
    add one --attempts 2
    for checkpoint in a b; do
        try 0 next
        try 0 checkpoint 1 --data $checkpoint
        try 0 release 1
        state_is 1 ready 0
    done
    try 0 next
    try 0 release 1 --force --agent bob
    state_is 1 ready 0

    try 0 next
    try 0 checkpoint 1 --data b
    try 0 release 1
    state_is 1 ready 1
    try 0 next
    try 0 release 1
    state_is 1 failed 1
    try 0 pending --json
    json '.data.counts.failed == 1'
}

@test "attempts: a release is free without a limit, and if the task has to wait" {
    add one
    add two --attempts 1
    try 0 claim 1
    try 0 release 1
    state_is 1 ready 0
    try 0 claim 2
    try 0 dep add 2 1
    try 0 release 2
    state_is 2 waiting 0
}

@test "attempts: a rejection counts, and a person can grant more" {
    add one --review --attempts 2
    for state in ready failed; do
        try 0 next
        try 0 "done" 1
        try 0 reject 1 "wrong green" --agent bob
        state_is 1 $state 1
    done
    json '.data.reason == "wrong green"'
    try 5 next
    try 0 reopen 1
    try 0 next
    try 0 "done" 1
    try 0 accept 1 --agent bob
    state_is 1 "done" 0
}

@test "channels: next, wait, done --next and list take several" {
    add describe -c docs
    add build -c build
    add test -c test --priority 1
    add link -c build
    try 0 list -c build -c test --json
    json '.data | map(.seq) == [2, 3, 4]'
    try 0 next -c build -c test -q
    same "$output" 3
    try 0 "done" 3 --next -c test -c build -q
    same "$output" 2
    try 0 wait -c test -c build --agent bob --json
    json '.data.seq == 4'
    try 5 next -c build -c test --agent cy
    has "$output$stderr" "nothing ready in build, test"
}

@test "send: says if the receiver is gone" {
    session() {
        printf '{"session_id":"one","cwd":"%s"}\n' "$PWD" |
            env -u STRATA_AGENT "$STRATA" hook "$1" --client claude >/dev/null
    }
    session session-start
    try 0 send claude-1 hello --json
    json '.data.gone == false'
    session session-end
    try 0 send claude-1 hello
    has "$output$stderr" "claude-1 is gone"
}
