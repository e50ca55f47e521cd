#!/usr/bin/env bats
# run_transcripts.bats - each attempt is kept: `output --attempts`, and `--attempt`.
# tests/runner/clients/transcripts/ has what the real clients printed; real_transcripts.py renews that.
# shellcheck disable=SC2016,SC2030,SC2031,SC2154

load ../../support/helpers
load ../../support/run

setup() {
    in_landing_repository
    STATE=$("$STRATA" status --json | jq -r .data.state_dir)
}

teardown() {
    end_night
}

outcomes_of() { # outcomes_of TASK
    "$STRATA" output --attempts "$1" --json | jq -r '.data.attempts | map("\(.outcome):\(.counts)") | join(" ")'
}

@test "an attempt keeps its brief, its output and its check, and a plain output is as before" {
    person 0 rules --check 'echo checked; test ! -e broken'
    add_tasks 1
    agent 'echo "step $N" >&2; echo x >work; if [ "$N" = 1 ]; then touch broken; else rm broken; fi'
    night 0
    same "$(outcomes_of 1)" "sent_back:true landed:true"

    try 0 output 1 --attempt 1
    [[ $output == *"# Task 1: task 1"*"| step 1"*"The check:"*"| checked"* ]]
    hasnt "$output" "step 2"
    same "$("$STRATA" output 1 --attempt 2 --raw)" "step 2"
    hasnt "$("$STRATA" output 1 --attempt 2 --check)" "Task 1"
    hasnt "$("$STRATA" output 1)" "Task 1"

    try 1 output 1 --attempt 3
    has "$stderr" "strata output 1 --attempts"
    try 2 output 1 --raw
}

@test "the events of each real client become steps" {
    local client task=0
    for client in claude codex gemini opencode copilot; do
        "$STRATA" add -q "$client" >/dev/null
    done
    agent "cat '$BATS_TEST_DIRNAME'/../clients/transcripts/\$STRATA_TASK_TITLE.txt; touch \$T"
    night 0

    for client in claude codex gemini opencode copilot; do
        try 0 output $((++task)) --attempt 1
        [[ $output == *$'\nruns  '*part.txt*$'\nruns  '*"sh check.sh"*"| check-42"*$'\nsays  All is done.\n      Good night.\n'* ]]
        [[ ${lines[${#lines[@]} - 1]} == "To resume the conversation: "*" && $client "* ]]
        same "$(grep -c 'All is done' <<<"$output")" 1
        hasnt "$output" '{"'
        "$STRATA" output $task --attempt 1 --raw | cmp - "$BATS_TEST_DIRNAME/../clients/transcripts/$client.txt"
    done
    same "$("$STRATA" output --attempts 1 --json | jq -r '.data.attempts[0].cost.unit')" USD
}

@test "reviews, and attempts that do not count, are kept too" {
    "$STRATA" add -q one --review >/dev/null
    agent 'case $N in 1) exit 75 ;; 2 | 4) echo "$N" >work ;; 3) "$S" reject "$T" no ;; 5) "$S" accept "$T" ;; esac'
    night 0 --retry-in 10ms
    same "$(outcomes_of 1)" "not_now:false handed_in:true rejected:false landed:true accepted:false"
}

@test "a running attempt tells what it does, and a killed one stays" {
    add_tasks 1
    agent 'echo "$PPID" >"$TOP/job"; echo "reads the manual"; while [ -d "$TOP" ]; do sleep 0.05; done'
    start_night
    eventually sh -c '"$STRATA" output --attempts --json | jq -e ".data.attempts[0].doing == \"reads the manual\""'

    kill -9 "$NIGHT" "$(cat "$TOP/job")"
    night_ends_with 137
    eventually sh -c '"$STRATA" output --attempts 1 | grep -q interrupted'
    has "$("$STRATA" output 1 --attempt 1)" "reads the manual"
    same "$("$STRATA" output --attempts --json | jq -c .data.attempts)" "[]"
}

@test "escape sequences stay text, and no id becomes a command" {
    add_tasks 1
    agent 'printf "\033[2J\377\n"; touch work
        printf "%s\n" "{\"type\":\"thread.started\",\"thread_id\":\"x; touch hit\"}" "{\"own\":1}"'
    night 0
    try 0 output 1 --attempt 1
    has "$output" '\x1b[2J?'
    has "$output" '{"own":1}'
    hasnt "$output" "To resume"
    person 0 output 1 --attempt 1 --raw
    hasnt "$output" $'\033[2J'
}

@test "of 100 MB, the beginning and the end stay, and come in small pages" {
    add_tasks 1
    agent 'echo FIRST; yes "$(printf "%0999d" 0)" | head -c 50000000; head -c 50000000 /dev/zero | tr "\0" x; echo; echo LAST; touch work'
    night 0
    [ "$(du -sk "$STATE/attempts" | cut -f1)" -lt 30000 ]

    "$STRATA" output 1 --attempt 1 | cut -c1-60 | grep -E 'FIRST|LAST|middle' >"$TOP/seen"
    same "$(tr -d ' |\n' <"$TOP/seen")" "FIRSTnotetheoutputwastoolong,soitsmiddlewasnotkeptLAST"

    "$STRATA" output 1 --attempt 1 --json >"$TOP/page"
    [ "$(wc -c <"$TOP/page")" -lt 200000 ]
    try 0 output 1 --attempt 1 --json --from "$(jq .data.next "$TOP/page")"
    json '.data.more and .data.steps[0].continues and .data.steps[0].kind == "output"'
}

@test "old attempts go, and the oldest if all are too large" {
    add_tasks 3
    agent 'touch "$T"'
    night 0
    truncate -s 2G "$STATE/attempts/2/1/raw/0"
    touch -t 202001010000 "$STATE/attempts/1/1" "$STATE/attempts/.pruned"
    touch "$STATE/attempts/3/1"

    add_tasks 1
    night 0
    same "$(cd "$STATE/attempts" && echo *)" "3 4"
}

@test "redact reaches a transcript, also where a client has escaped or split the value" {
    add_tasks 2
    cat >"$TOP/1" <<'END'
{"type":"init","session_id":"s","timestamp":"t"}
{"type":"message","timestamp":"t","role":"assistant","content":"it is hunter2\"half","delta":true}
{"type":"message","timestamp":"t","role":"assistant","content":"other-half","delta":true}
END
    cat >"$TOP/2" <<'END'
{"type":"init","session_id":"s","timestamp":"t"}
{"type":"tool_use","timestamp":"t","tool_name":"write","parameters":{"path":"a","content":"hunter2\"halfother-half"}}
END
    agent 'cat "$TOP/$T"; touch "$T"'
    night 0
    printf 'hunter2"halfother-half' >"$TOP/value"
    person 0 redact --yes "@$TOP/value"

    run grep -r hunter2 "$STATE/attempts"
    same "$status" 1
    has "$("$STRATA" output 1 --attempt 1)" "it is "
    has "$("$STRATA" output 1 --attempt 1 --raw 2>&1)" "has removed it"
}

@test "the live lines show what an agent does now" {
    add_tasks 1
    agent 'echo "reads the manual"; until [ -e "$TOP/go" ]; do sleep 0.05; done; touch work'
    TERM=xterm script -qefc "'$STRATA' run -- '$TOP/agent'" /dev/null </dev/null >"$TOP/log" 3>&- &
    NIGHT=$!
    eventually grep -q 'task 1  task 1  > reads the manual' "$TOP/log"
    touch "$TOP/go"
    night_ends_with 0
}
