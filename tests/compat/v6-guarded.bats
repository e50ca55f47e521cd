#!/usr/bin/env bats
# v6-guarded.bats - the case `guarded`, its answers, and the report's remarks: fields and stored forms.

load ../support/helpers
load ../support/run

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
