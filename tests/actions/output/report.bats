#!/usr/bin/env bats
# `strata report`, and the screens of `strata run`. tests/frontends/serve/report.js checks spans of hours.

load ../../support/helpers
load ../../support/clock

setup() {
    program_alone
    in_workspace
    export HOME=$BATS_TEST_TMPDIR
}

# The second task fails, and each attempt costs half a dollar.
write_agent() {
    cat >agent <<'END'
#!/bin/sh
echo '{"type":"result","is_error":false,"result":"fine","total_cost_usd":0.5}'
[ "$STRATA_TASK" != 2 ]
END
    chmod +x agent
    strata add $'good \xe2\x80\xaeone' && strata add bad --attempts 1 && strata add later --after 2
}

@test "an empty workspace has an empty report, and a period cannot run backwards" {
    try 0 report --json
    json '.data | .done.count == 0 and .time.wait_ms == 0 and (.chart.jobs | length) == 96'
    try 2 report --since 1h --until 2h
}

@test "the parts of the time add up to the age of a new workspace, and a task that was reopened is not done" {
    strata add one && strata add two && strata add three
    strata next && strata done 1 && strata next && strata done 2 && strata reopen 2
    strata pause && strata status && strata resume
    strata claim 3

    try 0 report --since 1h --json
    json '.data | [.done.tasks[].seq] == [1] and .attempts == 3 and .unfinished == 2'
    json '.data.time | .work_ms > 0 and .pause_ms > 0 and .check_ms == 0'
    local first ms='def ms: (.[:19] + "Z" | fromdate) * 1000 + (.[20:23] | tonumber);'
    first=$(cat .strata/log/*/*.jsonl | jq -s 'map(.t[0]) | min')
    json "$ms"' .data | (.until | ms) - (.time | .work_ms + .pause_ms + .wait_ms) == '"$first"
    json "$ms"' .data | (.until | ms) - (.since | ms) > 3500000'
    strata report --since 7d | grep -E 'Period: +[0-9.]+ (s|min)'
    strata report --since 7d --markdown | grep -E 'Period: [0-9.]+ (s|min)'
}

@test "an older workspace has waited for the whole period, also if its history is dropped" {
    use_fake_clock
    strata add one
    pass_time 7200
    try 0 report --since 1h --json
    json '.data.time.wait_ms / 3600000 | round == 1'
    try 0 report --until 3h --json
    json '.data.time.wait_ms == 0'

    person 0 archive --older-than 1h --drop --yes
    try 0 report --since 1h --json
    json '.data.time.wait_ms / 3600000 | round == 1'
    try 0 report --since 24h --json
    json '.data.time.wait_ms / 3600000 | round == 2'
}

@test "a recurring rule is not unfinished, and a failure shows only the first line of its reason" {
    strata add digest --every yearly
    strata add one
    strata fail 2 --reason $'it broke\nlong output'
    try 0 report --json
    json '.data | .unfinished == 0 and .failed.tasks[0].reason == "it broke"'
}

@test "a cancelled task is in the report, with its reason" {
    strata add hard && strata cancel 1 --reason "too hard" --agent ann
    try 0 report
    has "$output" "0 tasks done, 1 cancelled"
    has "$output" "1  hard: too hard"
}

@test "the last screen is the report, which has the cost without a budget too" {
    write_agent
    try 1 run -- ./agent
    has "$output" "task 1 started"
    has "$output" "task 2 failed"
    has "$output" "1 task done, 1 failed, 1 unfinished; 1 item needs you; cost 1 USD"
    hasnt "$output" $'\e'
    hasnt "$output" $'\xe2\x80\xae'
    has "$output" "$(strata report)"
}

@test "with a budget, the cost counts once" {
    write_agent
    person 0 budget set llm 10 USD
    try 1 run --budget llm -- ./agent
    try 0 report --json
    json '.data.costs == [{"budget": "llm", "unit": "USD", "amount": "1"}]'
}

@test "with --json, each line is an event, and the last is the report" {
    write_agent
    try 1 run --json -- ./agent
    json -s 'map(select(.task) | "\(.task) \(.event)") == ["1 started", "1 done", "2 started", "2 failed"]'
    json -s 'last.data.failed.tasks[0].seq == 2'
}

@test "at a terminal, live lines show each job, and no title steers the terminal" {
    strata add $'slow \xe2\x80\xaeone'
    # The agent ends once the terminal has shown its job.
    local agent='for _ in $(seq 500); do grep -q "task 1  slow" screen && exit; sleep 0.02; done; exit 1'
    TERM=xterm AGENT=$agent script -qefc "'$STRATA' run -- sh -c \"\$AGENT\"" screen </dev/null

    output=$(cat screen)
    has "$output" "0 of 1 done"
    has "$output" "1 task done"
    hasnt "$output" $'\xe2\x80\xae'
}

@test "a review shows in the live lines, and a landing in them, in the report and in its time" {
    git_alone "$PWD"
    git init -q -b main . && git commit -q --allow-empty -m begin
    export SCREEN=$BATS_TEST_TMPDIR/screen SHOWN=$BATS_TEST_TMPDIR/shown STRATA
    echo 'for _ in $(seq 500); do grep -q "$1" "$SCREEN" && exit; sleep 0.02; done; exit 1' >"$SHOWN"
    person 0 rules --review --land main --check 'sh "$SHOWN" "to land: 1"'
    strata add one

    local agent='if grep -q "The work to review"; then sh "$SHOWN" "its review" && "$STRATA" accept 1; else echo x >x; fi'
    TERM=xterm AGENT=$agent script -qefc "'$STRATA' run -- sh -c \"\$AGENT\"" "$SCREEN" </dev/null
    try 0 report --json
    json '.data | .done.tasks[0].landed == "on main" and .attempts == 1 and .time.check_ms > 0'
}
