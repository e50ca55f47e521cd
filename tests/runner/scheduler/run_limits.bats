#!/usr/bin/env bats
# run_limits.bats - what keeps a run from costing more than its operator meant: options, rules and stored forms.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/run

setup() {
    in_landing_repository
}

@test "--task runs only those tasks, and the subtasks of a group" {
    add_tasks 2
    strata add group --group
    strata add subtask --parent 3
    strata add later --after 1
    agent 'echo work >"task-$T"'
    night 1 --task 99
    night 1 --task 5
    has "$stderr" "task 5 waits for task 1"
    has_run 0

    night 0 --task 2,3 --jobs 2
    same "$(sort "$EFFECTS" | xargs)" "2 4"
}

@test "a bare task number and an option of rules are refused with the right command" {
    try 2 run claude -j2 2 '#5'
    has "$stderr" "strata run claude --task 2,5"
    try 2 run claude --tasks 1
    has "$stderr" "did you mean --task?"
    try 2 run claude --check 'make test' --try
    has "$stderr" "strata rules --check 'make test'"
    try 2 run --confine -- true
    has "$stderr" "strata rules --confine"
    try 2 run claude --sandbox --dry-run
    has "$stderr" "strata rules --sandbox"
    try 2 run codex --sandbox-read /opt --dry-run
    has "$stderr" "strata rules --sandbox-read /opt"

    try 0 run gemini --sandbox --dry-run
    try 0 run codex --sandbox read-only --dry-run
    has "$output" "--sandbox read-only"
    try 0 run claude --max-turns 2 --dry-run -- --check
    has "$output" "--max-turns 2 --check"
    try 0 run claude --dry-run -- 2
}

@test "a run names a budget that it ignores, and uses run-CLIENT" {
    paid_client 4
    add_tasks 2
    person 0 budget set llm 5 tokens
    try 0 run claude --task 1
    has "$stderr" "ignores the budget llm, and has no spending limit"

    person 0 budget set run-claude 9 USD
    try 0 run claude
    has "$stderr" "ignores the budget llm;"
    has "$(strata budget)" "5 of 9 USD left"
}

@test "run-CLIENT bounds a client that reports no cost, and takes --up-to" {
    paid_client null
    add_tasks 4
    try 2 run claude --up-to 15
    try 2 run claude --up-to 15 --dry-run
    person 0 budget set run-claude 20 USD
    try 0 run claude --task 1,2
    has "$stderr" "counts as 0.20 of 20"
    has "$(strata budget)" "19.60 of 20 USD left"

    try 4 run claude --up-to 15
    has "$stderr" "strata budget set run-claude AMOUNT"
    has_run 3
}

@test "a second client is advised a budget in its own unit" {
    person 0 budget set run-claude 20 USD
    try 0 run codex --dry-run
    has "$stderr" "strata budget set run-codex 20000000 tokens --per day"
}

@test "the report marks a task that an agent has added" {
    add_tasks 1
    agent 'echo work >"task-$T"; [ "$T" = 2 ] || "$S" add more'
    night 0
    try 0 report --json
    json '.data.remarks.tasks == [{seq: 2, kind: "added", text: "was added by the agent of task 1"}]'
}

@test "under --hold-added, an agent cannot take a task off hold" {
    person 0 rules --hold-added
    add_tasks 2
    person 0 update 2 --state blocked
    agent 'touch "work-$T"; "$S" update 2 --state open; true'
    night 1
    states_are done,blocked
}

@test "--hold-added holds such a task until an operator approves it" {
    person 0 rules --hold-added
    same "$(strata fact get strata:landing hold_added)" yes
    rm "$HOME"/.local/state/strata/landing/*/*.hold_added # as on a second machine
    add_tasks 1
    agent 'echo "- [ ] step" >"plan-$T.md"; [ "$T" = 1 ] || exit 0
        "$S" add more --channel other; "$S" update 2 --state open; "$S" reply 2 yes; "$S" reopen 2
        "$S" add again --every 1h; "$S" update 2 --every 1h; "$S" import plan-1.md; true'
    night 1
    states_are done,asking
    has "$(strata pending)" "Approve: strata reply 2"

    person 2 reply 2 no
    has "$output" "strata cancel 2"
    person 2 reply 2 "yesterday's task did that"
    states_are done,asking

    person 0 reply 2 --text Approved.
    night 0
    has_run 2
}

@test "--hold-added holds the line that an agent adds to the queue's file, and not the operator's" {
    echo '- [ ] first' >QUEUE.md
    strata view add queue --adopt
    git add QUEUE.md && git commit -qm queue
    person 0 rules --hold-added
    agent 'touch "work-$T"; [ "$T" = 1 ] || exit 0
        echo "- [ ] more" >>QUEUE.md; "$S" list; sed -i "s/.* more/- [ ] [seq:2] more/" QUEUE.md; "$S" list
        echo "- [ ] again" >>QUEUE.md; git commit -qam again'
    night 1
    echo '- [ ] mine' >>QUEUE.md
    states_are done,asking,asking,ready
    has "$(strata pending)" "Approve: strata reply 2"
}

@test "--hold-added holds such a line of an agent without a worktree" {
    mkdir "$TOP/plain" && cd "$TOP/plain"
    strata init --new
    strata add first
    strata view add queue
    person 0 rules --hold-added
    agent '[ "$T" != 1 ] || sed -i "/first/a - [ ] more" QUEUE.md'
    night 1
    states_are done,asking
    has "$(strata pending)" "Approve: strata reply 2"
}

@test "--hold-added keeps an agent from reopening a task" {
    person 0 rules --hold-added
    add_tasks 1
    agent 'echo work >"task-$T"; [ "$T" = 1 ] || exit 0
        "$S" add more; "$S" cancel 2; "$S" reopen 2; "$S" update 2 --state open; true'
    night 0
    states_are done,cancelled
}

@test "hold-added in the rules file" {
    person 0 rules --hold-added --save
    grep -x 'hold-added: true' .strata.yaml
    try 4 rules --no-hold-added
    person 0 rules --no-hold-added
    try 0 rules --json
    json '.data[0].landing.hold_added == false'
}

@test "--land is refused outside Git, and --check is not" {
    mkdir "$TOP/plain"
    cd "$TOP/plain"
    strata init --new
    person 2 rules --land main
    has "$output" "needs a Git repository"
    person 0 rules --check true --land 0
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
    without_sandbox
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
