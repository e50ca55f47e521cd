#!/usr/bin/env bats
# guard_fields.bats - the pending items `bypass` and `guarded`, and exemptions from a guard: fields and stored forms.
# shellcheck disable=SC2016

load ../../support/helpers
load ../../support/run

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

@test "the fields and the stored forms of guarded work" {
    in_landing_repository
    person 0 rules --guard Makefile --check 'true || make test'
    add_tasks 1
    agent 'echo all: >Makefile'
    night 1

    try 0 pending --json
    json '.data.counts.guarded == 1 and .data.total == 1'
    json '.data.cases[0] | [.kind, .subject, .evidence.files, .answers[].name] == ["guarded", "1", "Makefile", "accept", "reject"]'
    json '.data.cases[0].evidence | has("task") and (.diff | contains("+all:"))'

    local none content
    none=$(git rev-parse HEAD | tr -c '\n' 0)
    content=$(printf ':000000 100644 %s %s A\tMakefile\0' "$none" "$(echo all: | git hash-object --stdin)" | git hash-object --stdin)
    json ".data.cases[0].evidence.content == \"$content\""

    person 0 accept 1 --guarded --by ann
    same "$(strata fact get strata:landing 'allowed 1')" "$content ann"
    night 0
    try 0 report --json
    json '.data.remarks == {count: 1, tasks: [{seq: 1, kind: "check", text: "changed what the check runs: Makefile"}]}'
    same "$(strata fact get strata:remarks 'check 1')" "changed what the check runs: Makefile"
}

@test "a file below .github is exempt only if the rule says so, also in the rules file" {
    in_landing_repository
    add_tasks 3
    person 0 rules --guard .github --guard '!.github/FUNDING.yml'
    person 0 rules --save
    git add -A && git commit -qm rules
    person 0 rules --task 1 --guard .github
    agent 'mkdir -p .github; if [ "$T" = 3 ]; then touch .github/ci.sh; else touch .github/FUNDING.yml; fi'
    night 1 --task 1
    night 1 --task 2,3
    states_are landing,done,landing
}
