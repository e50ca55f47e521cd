#!/usr/bin/env bats
# v5-task-lists.bats - what version 0.5.0 promises about plans in Markdown.

load ../support/helpers

setup() {
    program_alone
    in_workspace
}

@test "a step that has its title as its key, as before 0.5.0, is found again" {
    strata add 'T001 Dig' --key 'T001 Dig'
    strata add 'JOB-2 — Sow' --key 'JOB-2 — Sow'
    printf '## Phase 1\n- [ ] T001 Dig\n- [ ] JOB-2 — Sow\n- [ ] T003 Reap\n' >plan.md
    try 0 import plan.md --json
    json '.data.added == 1'
    try 0 show 3 --json
    json '.data.key == "T003"'
}

@test "plain lines are tasks, a doubt is the state held, and a mark overrules it" {
    printf '[seq:57] a (needs approval)\n[seq:58] [state:open] b (needs approval)\n' >plan.md
    try 0 import plan.md
    try 0 list --json
    json '[.data | sort_by(.seq)[] | [.key, .state]] == [["57", "held"], ["58", "ready"]]'
}
