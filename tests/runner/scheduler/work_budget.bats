#!/usr/bin/env bats
# work_budget.bats - `strata work --budget`.

load ../../support/budgets

tasks() {
    for i in $(seq "$1"); do strata add "task $i"; done
}

costs() { # costs UNIT AMOUNT OUTPUT [OPTION...]
    local name=b$((++budgets))
    strata budget set $name 100000 "$1"
    tasks 1
    printf %s "$3" >printed
    try 0 work --budget $name --wait 0s "${@:4}" -- cat printed
    stands "$2" 0 $name
}

@test "the costs that headless agents print" {
    claude='{"type":"result","result":"{\"strata_cost\":0}","total_cost_usd":0.30000000000000004,"usage":{"input_tokens":1,"cache_read_input_tokens":20,"output_tokens":300}}'
    step='{"type":"step_finish","part":{"cost":1e-7,"tokens":{"total":15,"input":1,"output":2,"cache":{"read":4,"write":8}}}}'
    costs USD 0.30 "$(seq 20000)"$'\n'"$claude"
    costs EUR 0.276 "[{\"type\":\"system\"},$claude]" --rate 0.92
    costs tokens 321 "$claude"
    costs tokens 110 '{"type":"turn.completed","usage":{"input_tokens":100,"cached_input_tokens":90,"output_tokens":10}}'
    costs tokens 12 "$(echo loading; jq -n '{stats: {models: {a: {tokens: {total: 5}}, b: {tokens: {total: 7}}}}}')"
    costs USD 0.000002 "$step"$'\r\n'"$step"
    costs tokens 15 "$step"
    costs requests 2 '{"type":"result","usage":{"premiumRequests":2}}'
    costs minutes 1.25 $'{\nno JSON\n{"strata_cost": "1.25"}\n'
}

@test "a fleet stops at its limit" {
    tasks 8
    for worker in a b c; do
        ("$STRATA" work --agent $worker --budget ads --up-to 30 -- \
            sh -c 'echo >>"$EFFECTS"; echo "{\"strata_cost\": $STRATA_AMOUNT}"' || echo $? >>statuses) &
    done
    wait
    same "$(xargs <statuses)" "114 114 114"
    ran 3
    stands 90 0
    try 0 ready --json
    json '.data | length == 5'
}

@test "without --up-to, it expects the highest cost so far; a failure costs too" {
    tasks 3
    try 114 work --budget ads -- sh -c 'echo "{\"strata_cost\": 40}"; exit 1'
    stands 80 0
}

@test "a worker that finds no cost keeps --up-to set aside, or stops" {
    tasks 3
    try 112 work --budget ads -- echo '{"type":"result","total_cost_usd":1}'
    has "$stderr" --rate
    try 114 work --budget ads --up-to 60 -- true
    stands 0 60
}

@test "a task at its own limit fails, and the worker goes on" {
    tasks 2
    strata budget set ads 1 --task 1
    try 0 work --budget ads --up-to 2 --wait 0s -- echo '{"strata_cost":2}'
    has "$(strata show 1)" "1 of 1 EUR left for task 1"
    stands 2 0
}

@test "a worker takes no task whose cost would need an approval" {
    strata budget set ads 100 --ask-above 10
    tasks 1
    run ! strata work --budget ads --up-to 20 --wait 0s -- "${pay[@]}"
    has "$output" "a spend above 10 needs an operator's approval"
    ran 0
    strata claim 1 --agent bob
}

# claude SESSION DOLLARS TOKENS_OF_THE_TURN TOKENS_OF_ALL_AGENTS: a result of Claude Code
claude() {
    printf '{"type":"result","session_id":"%s","total_cost_usd":%s,"usage":{"input_tokens":%s},' "$1" "$2" "$3"
    printf '"modelUsage":{"a":{"inputTokens":%s,"thinkingTokens":1},"b":{"cacheReadInputTokens":100}}}\n' $(($4 - 100))
}

codex() { # codex THREAD TOTAL...
    printf '{"type":"thread.started","thread_id":"%s"}\n' "$1"
    printf '{"type":"turn.completed","usage":{"input_tokens":%s}}\n' "${@:2}"
}

@test "sub-agents count, and the running totals of one run count once" {
    costs tokens 7700 "$(claude a 0.042 1100 7700)"
    costs USD 0.042 "$(claude b 0.042 2200 7700; claude b 0.042 1100 7700)"
    costs USD 0.05 "$(claude c 0.042 1100 7700; claude d 0.008 1100 1100)"
    costs USD 0.042 "$(claude e 0.042 1100 7700; claude e 0 0 100)"
    costs tokens 2500 "$(codex f 1100 2200; codex g 300)"
}

@test "a resumed conversation books only what is new" {
    costs USD 0.006 "$(claude a 0.006 1100 1100)"
    costs tokens 1100 "$(codex b 1100)"
    costs USD 0.006 "$(claude a 0.012 1100 2200)"
    costs tokens 3300 "$(claude a 0.03 1100 5500)"
    costs USD 0 "$(claude a 0.03 0 5500)"
    costs tokens 900 "$(codex b 2000)"
}

@test "totals that start anew count in full" {
    costs USD 0.006 "$(claude a 0.006 1100 1100)"
    costs USD 0.006 "$(claude a 0.006 1100 1100)"
    costs USD 0.009 "$(claude a 0.009 1500 1500)"
    costs tokens 1100 "$(codex b 1100)"
    costs tokens 1100 "$(codex b 1100)"
    costs tokens 700 "$(codex b 700)"
}
