#!/usr/bin/env bats
# Why a task is not done, and why a run has ended. report_property.py tries random mixtures.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/run

setup() {
    in_landing_repository
    agent 'echo work >"task-$T"'
}

cause_is() { # cause_is TASK CAUSE
    try 0 show "$1" --json
    json --arg cause "$2" '.data.diagnosis.cause == $cause'
}

@test "a task on hold, and the task behind it, are named everywhere" {
    add_tasks 1
    strata add "Get the merchant account" && strata update 2 --state held
    strata add "Take payments" --after 2 && strata add Ship --after 1 --after 3
    night 1
    has "$output" "2  held  Get the merchant account: it is on hold"
    has "$output" "4  waiting  Ship: it waits for task 2 (held)"
    has "$output" "1 task done, 3 unfinished; 1 item needs you"

    local command
    for command in report pending list "show 2"; do
        # shellcheck disable=SC2086
        has "$(strata $command 2>&1)" "strata update 2 --state open"
    done
    hasnt "$(strata pending)" "nothing is pending"
    has "$(strata top)" "Needs you: 1"
    has "$(strata status)" "pending    1 (strata pending): 1 task that only you can move"
}

@test "an agent hears why a task is on hold, but not how to lift the hold" {
    add_tasks 1 && strata update 1 --state held
    CLAUDECODE=1 try 0 show 1
    has "$output" "it is on hold"
    hasnt "$output" "--state open"
    CLAUDECODE=1 try 0 list
    hasnt "$stderr" "--state open"

    strata add hard && strata fail 2
    CLAUDECODE=1 try 3 done 2
    hasnt "$stderr" "--reopen"
}

@test "status counts tasks under the names that list shows" {
    add_tasks 3
    strata update 1 --state blocked && strata update 2 --state held
    git switch -qc side && echo x >x && git add x && git commit -qm x && strata done 3
    has "$(strata status)" "tasks      1 blocked, 1 held, 1 landing"
    has "$(strata board)" "on hold, review, landing or failed: 3 tasks"
}

@test "an undo that has not landed says that the code is still there" {
    add_tasks 1
    night 0
    person 0 undo 1 --drop
    local command
    for command in report pending; do
        has "$(strata $command)" "the code is still on the target branch"
        has "$(strata $command)" "strata land"
    done
}

@test "a pause, an empty group and a group behind a failure have their own causes" {
    strata add empty --group && strata add first
    has "$(strata pending)" "it is a group without subtasks"

    strata fail 2
    strata add group --group --after 2 && strata add one --parent 3 && strata add two --parent 3
    try 0 report --json
    json '[.data.causes[] | select(.cause == "blocked") | .tasks[] | [.seq, .blocker]] == [[3, 2], [4, 2], [5, 2]]'

    strata add later --channel docs && strata add now
    person 0 pause --channel docs
    cause_is 6 paused
    cause_is 7 ready
    has "$(strata pending)" "strata resume --channel docs"
}

@test "the blocker of a long chain is at its far end, whatever the order of the numbers" {
    jq -n '[range(1; 301) | {id: "t\(.)", title: "step \(.)", depends_on: (if . < 300 then ["t\(. + 1)"] else [] end)}]' >"$TOP/plan.json"
    strata import "$TOP/plan.json"
    local last
    last=$(strata ready --json | jq '.data[0].seq')
    strata fail "$last"
    try 0 report --json --limit 2
    json --argjson last "$last" '.data.causes[0] | .count == 299 and .tasks[0].blocker == $last and (.rest | test("^[0-9]+-[0-9]+$"))'
}

@test "a done task shows its agent's summary; no code, no check and new packages are pointed out" {
    person 0 rules --check none
    add_tasks 3
    agent 'case $T in
        1) echo TODO >login; printf "## Summary\n\nI could not finish.\nLogin does not work.\n" ;;
        2) $S done 2 --no-code --result "I was unable to" ;;
        3) echo {} >package-lock.json ;;
    esac'
    night 0 --try
    has "$output$stderr" "there is no check"
    night 0
    has "$output" "| I could not finish. Login does not work."
    has "$output" $'2  task 2 (no code)\n     | I was unable to'
    has "$output" "1, 3  landed without a check"
    has "$output" "2  changed no code"
    has "$output" "3  changed dependency files, so install the packages again in your checkout: package-lock.json"
    has "$(strata report --markdown)" "Summary: I could not finish."

    person 0 rules --check true
    add_tasks 1
    agent 'echo work >"task-$T"'
    night 0
    hasnt "$output" "without a check"
}

@test "costs with and without a budget add up" {
    paid_client 4
    add_tasks 1 && try 0 run claude
    person 0 budget set llm 20 USD
    add_tasks 1 && try 0 run claude --budget llm
    try 0 report --since 1h
    has "$output" "2 tasks done; cost 8 USD"
    has "$output" "4 USD without a budget, 4 USD from the budget llm"
}

@test "runs that start nothing do not hide the previous one" {
    add_tasks 1
    night 0
    night 0
    night 0
    has "$stderr" "\`strata report\` shows the previous run"
    try 0 report
    has "${lines[0]}" "The last run started no task"
    has "$output" "1  task 1 (on main"
    has "$(strata diff --stat)" "task-1"
    same "$(find .git/strata/runs -type f | wc -l | xargs)" 2
}

@test "a task that lands after the run is in its report, but one that is added later is not" {
    person 0 rules --guard 'task-*'
    add_tasks 1
    night 1
    has "$output" "it changes guarded files: task-1"
    person 0 accept 1 --guarded
    person 0 land
    strata add other && strata done 2 --no-code
    try 0 report --json
    json '[.data.done.tasks[] | [.seq, .after_run]] == [[1, true]]'
}

@test "the report says why a budget has ended the run" {
    paid_client 4
    add_tasks 2
    person 0 budget set llm 5 USD
    try 4 run claude --budget llm
    try 0 report --json
    json '.data.run | .cause == "budget" and (.text | contains("llm"))'
    cause_is 2 over_budget
    has "$(strata pending)" "strata budget set llm AMOUNT"
    person 0 budget set llm 20
    cause_is 2 ready
}

@test "runs that overlap share a report, so a short one hides no crash" {
    strata add first -c a && strata add slow -c a && strata add other -c b
    agent '[ "$T" != 2 ] || { touch "$TOP/began"; sleep 60; }; echo work >"task-$T"'
    start_night -c a
    eventually test -e "$TOP/began"
    eventually grep -q "task 1 landed" "$TOP/log"
    night 0 -c b
    kill -9 "$NIGHT" && wait "$NIGHT" || true

    try 0 report --json
    json '.data | .run.cause == "crashed" and [.done.tasks[].seq] == [1, 3]'
}

@test "the times of a killed run stand still" {
    add_tasks 1
    agent 'touch "$TOP/began"; sleep 60'
    start_night
    eventually test -e "$TOP/began"
    kill -9 "$NIGHT" && wait "$NIGHT" || true
    has_ended() { ! strata output 1 --attempts --json | grep -q '"running"'; }
    eventually has_ended

    times() {
        strata report --lanes --json | jq -c '.data | [.since, .until, .run, .attempts, .time, .chart]'
        strata status --json | jq -c .data.run
        strata output 1 --attempts
    }
    before=$(times)
    sleep 1.1
    same "$(times)" "$before"
    same "$(strata report --json | jq .data.attempts)" 1
}

@test "the cost of an attempt that was cut off is in doubt, but blocks no task" {
    add_tasks 1
    person 0 budget set llm 5 USD
    agent 'kill -9 "$PPID"'
    night 1 --budget llm --up-to 1 --limit 1
    try 0 pending --json
    json '.data.cases[] | select(.kind == "doubt") | (.title | contains("an attempt at task 1 was cut off")) and .holds_up.count == 0'
}

@test "a review without a verdict is named, and a run of only such reviews hides nothing" {
    add_tasks 1 && strata add checked --review
    agent '[ -n "$STRATA_REVIEW" ] || echo work >"task-$T"'
    night 1
    night 1
    try 0 report
    has "$output" "1  task 1 (on main"
    has "$output" "the reviewing agent gave no verdict"
}

@test "a replica that is not the coordinator does not suggest a run" {
    add_tasks 2 && strata update 2 --state held
    git init -q --bare "$TOP/hub" && git remote add origin "$TOP/hub" && git push -q origin main && strata sync origin --yes
    git clone -q -b main "$TOP/hub" "$TOP/other" && cd "$TOP/other" && strata init --name other
    try 0 report
    has "$output" "only agents on the coordinator can take it"
    hasnt "$output" "strata run"
    strata done 2 --no-code
    cause_is 2 not_synced
}

@test "whoever fixes a failed task by hand is told how to submit it, and that works" {
    add_tasks 1
    agent 'echo work >one; touch broken; echo "The fixture needs a database."'
    night 1 --attempts 1
    has "$output" "last words: The fixture needs a database."
    has "$output" "strata done 1 --reopen"

    local project=$PWD
    cd "$(strata show 1 | sed -n 's/^worktree *//p')"
    git rm -q broken && git commit -qm fix
    person 3 done 1
    has "$output" "strata done 1 --reopen"

    local before
    before=$(strata history '#1' --json)
    person 2 done 1 --reopen --commit nowhere
    [ "$(strata history '#1' --json)" = "$before" ]

    echo uncommitted >>one
    person 3 done 1 --reopen
    states_are failed
    git checkout -q one
    CLAUDECODE=1 try 4 done 1 --reopen
    person 0 done 1 --reopen
    try 0 show 1 --json
    json '.data.not_before != null' # that kept the jobs of an active run away

    cd "$project"
    cause_is 1 not_merged
    person 0 land
    same "$(git show main:one)" work
}

@test "pending shows a check's output once, with the test that failed" {
    person 0 rules --check 'test ! -e broken || { echo FAILED test_login; seq 101 120; exit 1; }'
    add_tasks 1
    agent 'touch broken'
    night 1 --attempts 1
    try 0 pending
    has "$output" "FAILED test_login"
    same "$(grep -c '| *120$' <<<"$output")" 1
}
