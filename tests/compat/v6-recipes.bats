#!/usr/bin/env bats
# v6-recipes.bats - `uninit --clean`, `run --model-for`, `release --hold`, and what the report has set aside.
# shellcheck disable=SC2016

load ../support/helpers
load ../support/run

setup() {
    in_landing_repository
}

@test "the leftovers of uninit" {
    try 0 uninit --json
    json '.data.leftovers | length > 0 and all(keys == ["name", "state", "what", "why"] and .state == "spare")'
    try 0 uninit --clean --json
    json '.data | .data_kept and (.leftovers | all(.state == "removed"))'
    try 0 uninit --json
    json '.data | has("leftovers") | not'
}

@test "--model-for replaces the model for the work of one channel, and not for its review" {
    mkdir "$TOP/bin"
    cat >"$TOP/bin/claude" <<'END'
#!/bin/sh
echo "$STRATA_TASK${STRATA_REVIEW:+ review} $(echo "$*" | grep -o -e '--model[ =][a-z]*' | xargs)" >>"$EFFECTS"
if [ -n "$STRATA_REVIEW" ]; then "$STRATA" accept "$STRATA_TASK" >&2; else touch "$STRATA_TASK"; fi
END
    chmod +x "$TOP/bin/claude"
    PATH=$TOP/bin:$PATH
    strata add one -c a --review
    strata add two -c b
    strata add three -c c
    strata add four -c d

    try 0 run claude -c a --model-for a=small -c b --model=large --model-for b=tiny -c c
    same "$(sort "$EFFECTS" | paste -sd,)" "1 --model small,1 review --model=large,2 --model tiny,3 --model=large"
    try 0 run claude --dry-run --model large --model-for d=small
    has "$output" "--model small"
    hasnt "$output" large

    try 2 run claude --model-for small
    try 2 run --model-for a=small -- true
}

@test "release --force --hold ends a claim, and no agent gets the task" {
    add_tasks 2
    strata claim 1 --agent bob
    try 2 release 1 --hold
    try 0 release 1 --force --hold
    hasnt "$(strata list)" bob

    try 0 release 2 --force --hold
    states_are blocked,blocked

    strata cancel 2
    run strata release 2 --force --hold
    [ "$status" -ne 0 ]
    states_are blocked,cancelled
}

@test "the report has what is still set aside" {
    add_tasks 1
    strata budget set llm 20 USD
    try 0 report --json
    json '.data | has("set_aside") | not'

    agent 'touch work'
    night 0 --budget llm --up-to 2.5
    try 0 report --json
    json '.data | .costs == [] and .set_aside == [{budget: "llm", unit: "USD", amount: "2.50"}]'
    json '.data.summary | endswith("; still set aside: 2.50 USD")'
}
