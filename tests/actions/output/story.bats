#!/usr/bin/env bats
# story.bats - `show` as a person reads it, the names in it, and `report --markdown`.
# shellcheck disable=SC2016,SC2030,SC2031,SC2154

load ../../support/helpers
load ../../support/run

setup() {
    in_landing_repository
    unset STRATA_AGENT
}

@test "a failure gives a person the cause, the tree and the choices, and an agent its steps" {
    person 0 rules --check 'if [ -e broken ]; then echo first; echo second; exit 1; fi'
    "$STRATA" add -q one --attempts 2 >/dev/null
    agent '[ "$N" = 2 ] || { echo "Cannot find module sharp" >&2; exit 3; }; touch broken'
    night 1 --retry-in 10ms

    try 0 show 1
    [[ ${lines[1]} == "outcome    failed: the check failed with this change, but passes on main without it"* ]]
    [[ $output == *"attempt 1 "*"failed: exit status 3"*"last words: Cannot find module sharp"*"attempt 2 "*"sent back by the merge queue"* ]]
    same "$(grep -c '|   second$' <<<"$output")" 1
    [ -e "$(sed -n 's/^worktree *//p' <<<"$output")/broken" ]
    has "$output" "strata reopen 1"
    hasnt "$output" "git merge"
    hasnt "$output" "history"
    hasnt "$output" '\n'

    has "$("$STRATA" show 1 --all)" "history, newest first"
    has "$("$STRATA" log)" ", not merged"
    hasnt "$("$STRATA" log)" "without result"
    hasnt "$("$STRATA" log)" "on hold: landing"
    has "$(STRATA_AGENT=bob "$STRATA" show 1)" "git merge"
    has "$("$STRATA" show 1 --json | jq -r .data.reason)" "git merge"
    hasnt "$("$STRATA" log --task 1)" '\n'
}

@test "a result is shown once, the lander has its name, and jobs end" {
    add_tasks 1
    agent 'touch work; printf "It works.\nTry it.\n"'
    night 0

    try 0 show 1
    same "${lines[1]}" "outcome    done; its work has landed on main"
    has "$output" $'It works.\n         | Try it.'
    same "$(grep -c 'Try it' <<<"$output")" 1
    has "$("$STRATA" log --task 1)" "done by lander"

    try 0 agent list --json
    json '.data.agents | map(select(.agent | test("-job-|lander"))) | length > 0 and all(.presence == "ended")'
}

@test "a task's timeline has the spends of its attempts only on request" {
    person 0 budget set night 10 USD
    add_tasks 1
    agent 'touch work; echo "{\"strata_cost\": \"1.25\"}"'
    night 0 --budget night --up-to 2
    has "$("$STRATA" show 1)" "1.25 USD: landed"
    hasnt "$("$STRATA" log --task 1)" "work-1-"
    has "$("$STRATA" log --task 1 --kind operation)" "work-1-"
}

@test "text that a message cuts ends at a whole character" {
    try 1 show "key:x$(printf 'ä%.0s' {1..60})"
    has "$stderr" "ää'"
    try 1 show $'key:caf\xe9'
    has "$stderr" 'caf\xe9'
}

@test "in Markdown, users' text stays text" {
    "$STRATA" add -q "Plain, and harmless" >/dev/null
    "$STRATA" add -q 'fixes #3 @all <b> `x` [a](http://b)' >/dev/null
    "$STRATA" add -q 'see www.example.org' --attempts 1 >/dev/null
    agent '[ "$T" != 3 ] && touch "$T"'
    night 1

    try 0 report --markdown
    has "$output" "## Report: 2 tasks done, 1 failed"
    has "$output" "- Task 1: Plain, and harmless (on main, "
    has "$output" '- Task 2: `` fixes #3 @all <b> `x` [a](http://b) `` (on main, '
    has "$output" $'- Task 3: `see www.example.org`\n  - Reason: exit status 1'
}
