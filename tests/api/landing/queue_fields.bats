#!/usr/bin/env bats
# queue_fields.bats - the options, fields and stored forms of the rules and the queue of landing.

load ../../support/pending
load ../../support/plans
load ../../support/landing_rules

setup() {
    program_alone
    in_own_tree
}

@test "rules, and where they are stored" {
    strata add one
    person 0 rules --land main --check true --check-timeout 1m --method merge --attempts 2
    person 0 rules --channel docs --land none
    person 0 rules --task 1 --check false
    try 0 rules --json
    json '.data[0] | .attempts == 2 and .landing == {lands: true, checks: true, known: true,
        target: "main", check: "true", method: "merge", check_timeout_ms: 60000}'
    json '[.data[1:][] | [.task, .channel, .landing.target, .landing.check]] ==
        [[1, "", null, "false"], [null, "docs", "none", null]]'

    same "$(strata fact get strata:landing target) $(strata fact get strata:landing 'check #1')" "yes yes"
    same "$(strata fact get strata:landing 'target channel docs')" no
    same "$(cat "$XDG_STATE_HOME"/strata/landing/*/2d06800538d394c2.target)" main
}

@test "a landing task" {
    person 0 rules --land main
    strata add one; strata add two
    hand_in 1 file
    try 0 show 1 --json
    json '.data | [.state, .landing, .landing_rule.target, .in_queue.seq] == ["landing", true, "main", 1]'
    try 0 landing list --json
    json '.data | keys == ["holds", "lander_runs", "queue"]'
    json '.data.queue[0] | keys == ["agent", "commit", "id", "output", "priority", "progress", "rule",
        "seq", "since", "step", "step_since_ms", "title"]'

    strata claim 2
    tools update '{"id":"2","action":"done","no_code":true}'
    is_state 2 'done'
}
