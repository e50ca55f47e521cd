#!/usr/bin/env bats
# run_shares.bats - a client that can stop itself gets a share of the budget, and a run uses the budget that is meant.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/run

setup() {
    in_landing_repository
    without_sandbox
}

# As Claude Code, it looks at its limit after each step. A step costs 1 USD, and adds a line to the task's file.
stepping_client() { # stepping_client STEPS [SCRIPT]
    fake_program claude '
        limit=$(echo "$*" | sed -n "s/.*--max-budget-usd[ =]\([0-9.]*\).*/\1/p")
        echo "$limit" >>"$EFFECTS"
        '"${2:-}"'
        touch "task-$STRATA_TASK"
        cost=0 end="\"is_error\":false"
        while [ "$(wc -l <"task-$STRATA_TASK")" -lt '"$1"' ]; do
            if awk "BEGIN { exit !($cost >= ${limit:-1000}) }"; then
                end="\"is_error\":true,\"subtype\":\"error_max_budget_usd\""
                break
            fi
            echo step >>"task-$STRATA_TASK"
            cost=$((cost + 1))
        done
        echo "{\"type\":\"result\",$end,\"total_cost_usd\":$cost}"'
}

limits_were() {
    same "$(xargs <"$EFFECTS")" "$1"
}

@test "a task that the budget stops keeps its work and its only attempt" {
    strata add cart --attempts 1
    stepping_client 5
    strata budget set llm 3 USD
    try 0 run claude --budget llm --dry-run
    has "$output" "--max-budget-usd 3"

    try 4 run claude --budget llm
    has "$(strata budget)" "3 spent"
    states_are ready

    person 0 budget set llm 5
    try 0 run claude --budget llm
    has "$(strata budget)" "5 spent"
    limits_were "3 2"
}

@test "parallel jobs divide the budget, and stay within it" {
    add_tasks 3
    stepping_client 12 'until [ "$(wc -l <"$EFFECTS")" -ge 3 ]; do sleep 0.1; done'
    strata budget set llm 6 USD
    try 4 run claude --budget llm --jobs 3
    limits_were "2 2 2"
    has "$(strata budget)" "6 spent"
}

@test "a run leaves a share for other runs, and a stopped task goes on with the rest" {
    add_tasks 2
    stepping_client 6
    strata budget set llm 10 USD
    try 0 run claude --budget llm --task 1
    limits_were "5 5"
}

@test "a run waits while another has all that is left" {
    add_tasks 1
    stepping_client 1 "[ \$STRATA_TASK = 2 ] || until [ -e '$TOP/go' ]; do sleep 0.1; done"
    strata budget set llm 10 USD
    "$STRATA" run claude --budget llm --task 1 >"$TOP/log" 2>&1 3>&- &
    NIGHT=$!
    eventually has_run 1
    strata add second
    (sleep 2 && touch "$TOP/go") 3>&- &
    try 0 run claude --agent other --budget llm --task 2
    night_ends_with 0
    same "$(head -n 1 "$EFFECTS")" 10
}

@test "a review waits for the money that another job has set aside" {
    strata add cart --review
    strata add search
    stepping_client 2 '
        [ -z "$STRATA_REVIEW" ] || "$STRATA" accept 1
        [ "$STRATA_TASK" = 1 ] || { sleep 2; seq 2 >task-2; }'
    strata budget set llm 4 USD
    try 0 run claude --budget llm --jobs 2
}

@test "the share follows --rate, --up-to and every limit that applies" {
    add_tasks 1
    stepping_client 1
    strata budget set llm 9 EUR
    limit_is() { # limit_is DOLLARS OPTION...
        try 0 run claude --budget llm --rate 0.5 --dry-run "${@:2}"
        same "$(grep -o -e '--max-budget-usd[ =][0-9.]*' <<<"$output" | cut -c 18-)" "$1"
    }
    limit_is 18
    limit_is 4 --up-to 2
    limit_is 18 -- --max-budget-usd=50
    limit_is 7 -- --max-budget-usd 7
    strata budget set llm 1 --agent 'codex-*'
    strata budget set llm 5 --task '*' --each
    strata add other
    limit_is 9
    person 0 budget set llm 90
    limit_is 10
    strata budget set llm 90 --ask-above 3
    limit_is 6
}

@test "the user's own lower limit ends an attempt" {
    strata add cart --attempts 1
    stepping_client 5
    strata budget set llm 10 USD
    try 1 run claude --budget llm -- --max-budget-usd 2
    states_are failed
}

@test "a client that crashes does not keep its share" {
    add_tasks 1
    stepping_client 1 "! mkdir '$TOP/crashed' || exit 1"
    strata budget set llm 10 USD
    try 0 run claude --budget llm
    limits_were "10 9.90"
}

@test "the steps of a client that reports no cost are booked at a high price, within its share" {
    add_tasks 1
    step() { # step ID MODEL
        echo "{\"type\":\"assistant\",\"message\":{\"id\":\"$1\",\"model\":\"$2\",\"usage\":{\"input_tokens\":100000}}}"
    }
    { step a sonnet && step a sonnet && step b opus; } >"$TOP/steps"
    stepping_client 1 "cat '$TOP/steps'; [ \$limit = 5 ] || sleep 60; exit 1"
    strata budget set llm 5 USD
    person 0 rules --timeout 2s --attempts 5
    try 4 run claude --budget llm --retry-in 1s
    limits_were "5 2.90 0.80"
    has "$(strata budget)" "5 spent"
}

@test "a review gets the last of the budget, although that is below the estimate" {
    strata add cart --review
    stepping_client 2 '[ -z "$STRATA_REVIEW" ] || "$STRATA" accept 1'
    strata budget set llm 3 USD
    try 0 run claude --budget llm
    limits_were "3 1"
}

@test "a plan is stopped at the budget too" {
    stepping_client 5
    strata budget set llm 2 USD
    echo 'Add a cart.' >PLAN.md
    try 4 plan claude PLAN.md --yes --budget llm
    has "$stderr" "its share of the budget"
    try 2 plan claude PLAN.md --yes
    has "$stderr" "pass --budget llm, or --budget none"
}

@test "a run asks before it ignores a budget in the tokens that its client reports" {
    add_tasks 1
    fake_program codex true
    person 0 budget set llm 5000 tokens
    try 2 run codex
    has "$stderr" "a budget in tokens"
    has "$stderr" "pass --budget llm, or --budget none"
}

@test "a run asks before it ignores a budget in USD" {
    add_tasks 2
    stepping_client 1
    strata budget set llm 5 USD
    try 2 run claude
    has "$stderr" "pass --budget llm, or --budget none"
    try 1 run claude --try --json
    json '.data.points | any(.point == "budget" and .result == "failed")'
    has_run 0

    try 0 run claude --budget llm --task 1
    try 2 run claude
    try 2 run claude --budget none --up-to 1
    strata budget set run-claude 5 USD
    try 0 run claude --budget none
    limits_were 2.50
    has "$(strata budget show run-claude --json)" '"spent":"0"'
}

@test "but not if the budget is for other commands, or the client reports no dollars" {
    add_tasks 2
    stepping_client 1
    strata budget set video 5 USD
    agent 'echo work >"task-$T"'
    night 0 --task 1
    strata spend video 1 --key intro -- true
    try 0 run claude
}

@test "a usage limit pauses only the account that has reached it" {
    add_tasks 4
    stepping_client 1 "if [ ! -e '$TOP/other' ]; then exit 75; fi"
    log_in() {
        echo "{\"oauthAccount\": {\"accountUuid\": \"$1\"}, \"numStartups\": $RANDOM}" >"$HOME/.claude.json"
    }
    pauses() { # pauses WORDS
        "$STRATA" run claude --retry-in 1h >"$TOP/log" 2>&1 3>&- &
        NIGHT=$!
        eventually grep -q "$1" "$TOP/log"
        kill "$NIGHT"
        night_ends_with 130
    }
    log_in ann
    pauses "paused until"

    touch "$TOP/other"
    CLAUDE_CONFIG_DIR=$TOP/second try 0 run claude --task 1
    log_in ben
    try 0 run claude --task 2
    log_in ann
    mkdir -p "$HOME/.claude"
    echo '{"env": {"ANTHROPIC_API_KEY": "other"}}' >"$HOME/.claude/settings.json"
    try 0 run claude --task 3
    rm "$HOME/.claude/settings.json"
    pauses "another run has paused"
}
