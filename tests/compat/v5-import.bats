#!/usr/bin/env bats
# v5-import.bats - what 0.5.0 adds for importing tasks.

load ../support/helpers

setup() {
    program_alone
    in_workspace
}

@test "the formats of other trackers" {
    for sample in taskmaster:taskmaster.json prd:prd.json backlog:backlog.md github:github.json table:jira.csv tasks:prd.json; do
        try 0 import "$BATS_TEST_DIRNAME/../../fuzz/corpus/import_trackers/${sample#*:}" --format "${sample%:*}" --dry-run --json
        json ".data.format == \"${sample%:*}\" and .data.added > 0"
    done
}

@test "import --plan and --in-order, and the tasks of a dry run" {
    try 0 import - --plan one <<<$'- [ ] a\n- [ ] b'
    try 0 import - --plan two --in-order --dry-run --json <<<$'- [ ] a\n- [ ] b'
    json '.data.tasks[1] | .effect == "add" and .key == "b~2" and .title == "b" and .state == "open" and
        .priority == null and .depends == ["a"] and .parent == null and .group == false and .line == 2'
}
