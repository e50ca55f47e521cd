#!/usr/bin/env bats
# v6-bypass.bats - the case `bypass`, and what `landing waive` does: fields and stored forms.
# shellcheck disable=SC2016

load ../support/helpers
load ../support/run

@test "the fields and the stored form of a bypass, and its waivers" {
    in_landing_repository
    git switch -q --detach
    add_tasks 1
    agent 'touch broken; git add -A; git commit -qm work; git branch -f main'
    night 1

    try 0 pending --json
    json '.data.counts.bypass == 1 and .data.total == 1'
    json '.data.cases[0] | [.kind, .subject, .evidence.check, .answers[].name] == ["bypass", "1", "fails", "waive"]'
    json '.data.cases[0].evidence | has("agent") and has("target") and has("commit") and has("meaning") and has("text")'
    json '.data.cases[0].evidence.commits[0] | keys == ["commit", "subject"]'
    tip=$(git rev-parse main)
    same "$(strata fact get strata:landing 'bypass 1' | head -2)" "agent-job-1 fails $tip main
$tip work"

    person 0 landing waive 1
    states_are landing
    person 0 landing waive 1
    states_are 'done'
    same "$(strata fact get '#1' landed)" waived
}
