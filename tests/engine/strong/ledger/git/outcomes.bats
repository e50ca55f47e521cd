#!/usr/bin/env bats
# outcomes.bats - a `done` or `fail` that is saved while the remote with the ledger is away.
# shellcheck disable=SC2016,SC2154

load ../../../../support/helpers
load ../../../../support/remote_ledger

setup_file() {
    make_hub
}

# Ann has claimed task 1 in `a`, where the test goes on.
setup() {
    begin_clones
    strata add -q one
    person 0 coordinator move --to-remote origin --yes
    strata claim 1
    clone b
    on a
}

teardown() {
    end_clones
}

offline() { # offline COMMAND...
    mv "$TOP/hub" "$TOP/away"
    "$@" --wait 100ms
    mv "$TOP/away" "$TOP/hub"
}

in_b() { # in_b ARGUMENT...
    (on b && strata "$@" --agent bob && strata sync)
}

state_of() { # state_of TASK
    strata show "$1" --json | jq -r .data.state
}

@test "a saved done does not undo a cancellation" {
    offline strata "done" 1 --result "three hours of work"
    in_b cancel 1

    strata list # nothing has fetched the cancellation yet
    strata sync
    same "$(state_of 1)" cancelled
    has "$(strata inbox)" "1 is cancelled already"
    try 0 pending --json
    json '.data.cases | map([.kind, .evidence.result]) == [["late", "three hours of work"]]'
}

@test "a done that crosses a cancellation does not skip the review" {
    person 0 rules --review
    in_b cancel 1

    strata "done" 1 --result "three hours of work" # its push is the first to hear of the cancellation
    try 0 show 1 --json
    json '.data | .state == "cancelled" and .result == "three hours of work"'
    strata reopen 1
    try 0 claim 1
}

@test "a saved fail that is refused reaches its author and the operator" {
    strata add -q two
    strata claim 2
    offline strata fail 1 --reason "it corrupts data"
    offline strata fail 2 --reason "no database" --retry-in 1m
    in_b claim 1 --take-over
    in_b cancel 2

    strata sync
    has "$(strata inbox)" 'Your `fail` of task 1 was saved offline, and then refused'
    try 0 pending --json
    json '.data.cases | map(.evidence | [.agent, .failed, .result]) | sort ==
        [["ann", true, "it corrupts data"], ["ann", true, "no database"]]'
}

@test "nothing tells an agent to go on with a task whose outcome is saved" {
    local saved="is saved, and waits for the remote"
    mv "$TOP/hub" "$TOP/away"
    strata "done" 1 --wait 100ms

    try 5 next --wait 100ms
    has "$stderr" "$saved"
    try 3 "done" 1 --result again --wait 100ms
    has "$stderr" "$saved"
    has "$(strata show 1)" "$saved"
    try 0 prime
    has "$output" "$saved"
    hasnt "$output" "Continue your task"
    hasnt "$(strata hook stop <<<'{"session_id":"s"}' 2>&1)" "claimed by you"

    try 0 mcp <<'END'
{"jsonrpc":"2.0","id":1,"method":"initialize","params":{"protocolVersion":"2025-06-18","capabilities":{},"clientInfo":{"name":"test","version":"1"}}}
{"jsonrpc":"2.0","id":2,"method":"tools/call","params":{"name":"next","arguments":{}}}
END
    has "$output" "$saved"
}

@test "a refusal says what has happened to the task, and sync counts it" {
    strata add -q two
    strata claim 2
    offline strata "done" 1
    offline strata "done" 2
    in_b release 1 --force --hold
    in_b claim 2 --take-over
    in_b release 2

    has "$(strata sync)" "3 pending" # two refusals, and the task on hold
    try 0 inbox
    has "$output" "ann lost task 1 meanwhile: freed by bob"
    has "$output" "ann lost task 2 meanwhile: bob took it over"
    try 0 inbox --json
    json '[.. | objects | select(.text? // "" | contains("refused")) | .from] == ["strata", "strata"]'
    hasnt "$(strata agent list --json)" '"strata"'
}

@test "a cancellation that arrives with the push of a saved done is a refusal too" {
    person 0 rules --review
    offline strata "done" 1 --result "three hours of work"
    on_next_pushes 'cd "$TOP/b" && "$STRATA" cancel 1 && "$STRATA" sync; cd "$TOP/a"; push'

    try 5 next --agent cid
    same "$(state_of 1)" cancelled
    has "$(strata inbox)" "1 is cancelled already"
}
