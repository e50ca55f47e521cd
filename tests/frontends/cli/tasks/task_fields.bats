#!/usr/bin/env bats
# task_fields.bats - the fields, records and MCP arguments of groups, rules, reviews and messages.

load ../../../support/helpers
load ../../../support/plans

setup() {
    program_alone
    in_repository
}

stored() { # stored ENTITY ATTRIBUTE VALUE
    grep -rqF "\"e\":\"$1\",\"a\":\"$2\",\"v\":\"$3" .git/strata/log
}

@test "groups, rules, reviews and comments: fields and records" {
    try 0 rules -c web --no-review --term 1m --timeout 1h --attempts 2 --at-once 3 --json
    json '.data[0] | [.channel, .review, .term_ms, .timeout_ms, .attempts, .at_once] == ["web", false, 60000, 3600000, 2, 3]'
    strata add epic --group --at-once 2; strata add a --parent 1 --review --for ann; strata add b --after 1
    try 0 done 2 --commit HEAD --json
    json '.data | .state == "review" and .in_review and (.group | not) and .ready_now == []'
    try 0 accept 2 good --agent bob --json
    json '.data.ready_now == [3]'
    try 0 show 2 --json
    json '.data | [.submitted_by, .accepted_by, .rules.review, .retries, .parts, .open_parts, .left, .missing_commits,
        .comments[0].author, .comments[0].text, .branch] == ["ann", "bob", true, 0, 0, 0, null, [], "bob", "good", ""]'
    stored strata:rules "at_once web" 3
    stored "#1" group yes
    stored "#1" complete yes
    stored "#2" submitted ann
    stored "#2" comment good
    stored "#2" commit "$(git rev-parse HEAD)"
}

@test "passing tasks on, and waiting: fields and records" {
    strata add a; strata add b --after 1; strata add c
    strata claim 2 --ahead; strata next --more; strata reserve a.c; strata move 3 --behind 1
    try 0 free ann --reason "it hangs" --json
    json '.data | [.agent, .tasks, .reservations, .locks] == ["ann", 2, 1, 0]'
    try 0 wait --agent bob --json
    json '.data | .kind == "task" and .token > 0 and (.left | .by == "ann" and .why == "it hangs" and .uncommitted == [])'
    try 0 done 1 --next --agent bob --json
    json '.data | .ended == 1 and .seq == 3'
    try 0 send --all "why?" --question --json
    json '.data[0] | .seq == 4 and .to == "bob"'
    try 0 reply 4 because --agent bob --json
    json '.data | .seq == 5 and .answers == 4'
    stored "#1" left 'ann\nit hangs\n/'
    stored "#2" ahead yes
    stored "#4" question yes
}

@test "the arguments of the MCP tools" {
    tools add '{"title":"epic","group":true,"at_once":2,"attempts":3,"timeout_ms":600000}' \
        add '{"title":"a","parent":"1","review":true}' plan '{"id":"2","action":"comment","text":"mind the gap"}' \
        plan '{"id":"2","action":"assign","for":"ann"}' next '{"how":"more"}' update '{"id":"2","action":"done"}' \
        plan '{"agent":"bob","id":"2","action":"reject","text":"again"}' update '{"id":"2","action":"done"}' \
        plan '{"agent":"bob","id":"2","action":"accept"}' plan '{"id":"2","action":"reopen"}' \
        plan '{"id":"1","action":"cancel"}' message '{"to":"*","text":"why?","question":true}' \
        message '{"agent":"bob","answers":"4","text":"because"}' next '{"how":"or_message"}'
    for text in "timeout: 10 min, attempts: 3, at once: 2" "mind the gap" "group 1 is done" because; do
        has "$output" "$text"
    done
    states cancelled cancelled
}
