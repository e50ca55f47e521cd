#!/usr/bin/env bats
# import_options.bats - the formats, options and fields of `import`, and the keys that it gives.

load ../../support/helpers

@test "import --skip-broken, and unread lines of facts" {
    program_alone
    in_workspace
    try 0 import - --skip-broken --json <<<$'entity,attribute,value\na\na,b,c'
    json '.data.written == 1 and (.data.unread[0] | .from == 2 and .to == 2 and .why != "")'
}

@test "a wrapped title has its first line as its key" {
    program_alone
    in_workspace
    printf -- '- [ ] write the\n  report\n' >plan.md
    try 0 import plan.md
    try 0 show 1 --json
    json '.data | .key == "write the" and .title == "write the report"'
}

@test "the formats of other trackers" {
    program_alone
    in_workspace
    for sample in taskmaster:taskmaster.json prd:prd.json backlog:backlog.md github:github.json table:jira.csv tasks:prd.json; do
        try 0 import "$BATS_TEST_DIRNAME/../../../fuzz/corpus/import_trackers/${sample#*:}" --format "${sample%:*}" --dry-run --json
        json ".data.format == \"${sample%:*}\" and .data.added > 0"
    done
}

@test "import --plan and --in-order, and the tasks of a dry run" {
    program_alone
    in_workspace
    try 0 import - --plan one <<<$'- [ ] a\n- [ ] b'
    try 0 import - --plan two --in-order --dry-run --json <<<$'- [ ] a\n- [ ] b'
    json '.data.tasks[1] | .effect == "add" and .key == "b~2" and .title == "b" and .state == "open" and
        .priority == null and .depends == ["a"] and .parent == null and .group == false and .line == 2'
}

@test "a step that has its title as its key is found again" {
    program_alone
    in_workspace
    strata add 'T001 Dig' --key 'T001 Dig'
    strata add 'JOB-2 — Sow' --key 'JOB-2 — Sow'
    printf '## Phase 1\n- [ ] T001 Dig\n- [ ] JOB-2 — Sow\n- [ ] T003 Reap\n' >plan.md
    try 0 import plan.md --json
    json '.data.added == 1'
    try 0 show 3 --json
    json '.data.key == "T003"'
}

@test "plain lines are tasks, a doubt is the state held, and a mark overrules it" {
    program_alone
    in_workspace
    printf '[seq:57] a (needs approval)\n[seq:58] [state:open] b (needs approval)\n' >plan.md
    try 0 import plan.md
    try 0 list --json
    json '[.data | sort_by(.seq)[] | [.key, .state]] == [["57", "held"], ["58", "ready"]]'
}

@test "a guarded file is imported as its texts were, and export --raw adds no guard" {
    program_alone
    in_workspace
    printf '%s\r\n' entity,attribute,value,kind,link "e,a,'=1+1,value," "e,b,''=1,value," "e,c,'- item,value," >saved.csv
    strata import saved.csv
    strata export --format csv | cmp - saved.csv
    strata export --format csv --raw |
        cmp - <(printf '%s\r\n' entity,attribute,value,kind,link e,a,=1+1,value, "e,b,'=1,value," "e,c,'- item,value,")
}
