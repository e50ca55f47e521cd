#!/usr/bin/env bats
# reviews.bats - reviews and take-overs: who gets them, and which commands come with them.

load ../../../support/helpers
load ../../../support/plans

setup() {
    program_alone
    in_repository
    git worktree add -q -b side ../side
}

field() { # field TASK NAME
    strata show "$1" --json | jq -r ".data.$2"
}

@test "one agent gets a review, until it decides, gives it back or is freed" {
    strata add a --review; strata done 1
    has "$(strata wait --agent bob)" "strata accept 1"
    same "$(field 1 reviewer)" bob
    has "$(strata wait --agent bob)" "strata accept 1"
    try 5 wait --wait 0s --agent cy
    hasnt "$stderr$(strata prime --agent cy)" "task 1"
    try 5 claim 1 --review --agent cy
    has "$stderr" "bob is already reviewing 1"

    strata release 1 --agent bob
    strata claim 1 --review --agent cy
    try 5 wait --wait 0s --no-reviews --agent cy
    strata claim 1 --review --agent bob
    strata free bob
    strata claim 1 --review --agent cy
    strata claim 1 --review --take-over --agent bob

    strata reject 1 "no test" --agent cy
    try 3 claim 1 --review --agent bob
    strata done 1
    same "$(field 1 reviewer)" ""
    run strata claim 1 --review
    has "$output" "your own work"
}

@test "of agents that wait at once, each gets another review" {
    for id in 1 2 3; do strata add "t$id" --review; strata done $id; done
    for agent in b c d; do strata wait -q --agent $agent >../got-$agent & done
    wait
    same "$(cat ../got-* | sort | xargs)" "1 2 3"
}

@test "MCP claims a review, and shows its diff" {
    strata add a --review; commit a.c; strata done 1
    tools next '{"agent":"bob","id":"1","how":"review"}' next '{"agent":"cy","how":"or_message"}' \
        update '{"agent":"bob","id":"1","action":"release"}' next '{"agent":"dee","how":"or_message"}'
    has "$output" "to see the work: git diff"
    has "$output" "reviewer   bob"
    hasnt "$output" "reviewer   cy"
    has "$output" "reviewer   dee"
}

@test "the diff of a review has all commits of the work, and none of the main branch" {
    strata add a --review
    cd ../side
    strata next; commit one.c; commit two.c; strata done 1
    cd -
    commit other.c
    same "$(eval "$(field 1 diff_command) --name-only" | xargs)" "one.c two.c"
}

@test "on a shared branch, the diff begins where the task was claimed" {
    strata add a --review; strata next
    GIT_COMMITTER_DATE="@$(($(date +%s) + 60))" commit one.c
    GIT_COMMITTER_DATE="@$(($(date +%s) + 61))" commit two.c
    strata done 1
    same "$(eval "$(field 1 diff_command) --name-only" | xargs)" "one.c two.c"
}

@test "a busy agent hears once of a review that blocks all other work" {
    strata add a --review; strata add b; strata add c --after 1; strata add spare
    strata claim 2 --agent bob; strata done 1
    try 0 checkpoint 2 --data x --agent bob
    same "$stderr" ""
    try 5 wait --wait 0s --agent bob

    strata claim 4 --agent cy
    try 0 checkpoint 2 --data y --agent bob
    has "$stderr" "strata claim 1 --review"
    try 0 checkpoint 2 --data z --agent bob
    same "$stderr" ""
    tools fact_set '{"agent":"cy","entity":"a","attribute":"b","value":"c"}'
    has "$output" "waits for the review of task 1"
    has "$(strata wait --wait 0s --agent bob)" "strata accept 1"
}

@test "a checkpoint has its author and age, and stands below a newer result" {
    strata add a --review; strata next
    strata checkpoint 1 --data "half done"
    has "$(strata show 1)" "checkpoint half done  (ann, "
    same "$(field 1 checkpoint_by)" ann
    strata done 1 --result "all done"
    has "$(strata wait --agent bob)" $'result     all done\ncheckpoint half done'
    tools next '{"agent":"bob","how":"or_message"}'
    has "$output" $'Result: all done\nCheckpoint before that result: half done\nSaved by: ann, '
}

@test "a take-over says that it told the holder, and one command brings all its work along" {
    strata add a
    git worktree add -q -b third "../it's mine"
    cd "../it's mine"
    strata next --agent bob
    commit kept.c
    echo more >>kept.c; git rm -q first; printf '\0\1' >"new file"
    before=$(git status --porcelain)

    mkdir ../side/sub
    cd ../side/sub
    try 0 claim 1 --take-over
    has "$stderr" "has sent bob a message"
    eval "${output##*into this worktree: }"
    rmdir ../sub; cd ..
    diff -r -x .git . "../it's mine"
    same "$(git -C "../it's mine" status --porcelain)" "$before"
}

is_waiting() {
    [ "$(strata agent list --json | jq -r ".data.agents[] | select(.agent == \"$1\") | .presence")" = waiting ]
}

@test "wait ends with the last open task, and its agent stays alive" {
    strata add a; strata next
    strata wait --wait 10m --agent bob 2>../said &
    eventually is_waiting bob
    strata done 1
    status=0
    wait $! || status=$?
    same $status 5
    has "$(cat ../said)" "no work is left"
    strata agent list --json | jq -e '.data.agents[] | select(.agent == "bob") | .state == "alive"'
}

@test "a wait through MCP ends with the last open task" {
    strata add a; strata next
    mkfifo ../in
    strata mcp <../in >../out &
    exec 8>../in
    echo '{"jsonrpc":"2.0","id":0,"method":"initialize","params":{"protocolVersion":"2025-06-18",' \
        '"capabilities":{},"clientInfo":{"name":"test","version":"1"}}}' >&8
    echo '{"jsonrpc":"2.0","id":1,"method":"tools/call","params":{"name":"next",' \
        '"arguments":{"agent":"bob","how":"or_message","wait_ms":50000}}}' >&8
    eventually is_waiting bob
    strata done 1
    SECONDS=0
    until grep -q "no work is left" ../out || ((SECONDS > 30)); do sleep 0.05; done
    exec 8>&-
    ((SECONDS <= 30))
}
