#!/usr/bin/env bats
# run_prompt_facts.bats - what a prompt says about failures and files is complete and true.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/run

setup() {
    in_landing_repository
    agent 'cat >"$TOP/prompt"; echo "$N" >broken'
}

NOISE='printf "\033[1;31mthe\033(B\033[m \033]8;;file:x\acause\n"; seq 50000; echo the  summary; false'

has_both_ends() {
    [[ $1 == *"the cause"*"[...]"*"the summary"* && $1 != *x1b* ]] || { echo "$1"; return 1; }
}

@test "a setup that the work has broken: both ends of its output, without colours" {
    add_tasks 1
    person 0 rules --setup "test ! -e broken || { $NOISE; }"
    night 1 --attempts 2
    has_both_ends "$(cat "$TOP/prompt")"
}

@test "the same for a setup in the task's worktree, and for the trial" {
    add_tasks 1
    person 0 rules --setup "echo a warning >&2; $NOISE"
    night 1 --attempts 1
    has_both_ends "$stderr"

    person 0 rules --setup "mkdir $TOP/once || { $NOISE; }"
    night 1 --attempts 1
    has_both_ends "$(fields reason)"
}

@test "the prompt says that the target fails its check, but only while it does" {
    add_tasks 2
    person 0 rules --check "test -e fixed || { $NOISE; }"
    agent 'cat >"$TOP/prompt"; touch fixed'
    night 0 --task 1
    grep "already fails on main" "$TOP/prompt"
    has_both_ends "$(cat "$TOP/prompt")"

    try 0 run --dry-run -- true
    [[ $output == *"# Task 2"* && $output != *"already fails"* ]]
}

@test "a target that has passed once, and now fails the preflight, costs a task no attempt" {
    add_tasks 2
    person 0 rules --check 'test ! -e "$TOP/tool-is-broken"'
    agent 'touch "work-$T"'
    night 0 --task 1
    touch "$TOP/tool-is-broken"
    night 1
    states_are done,landing
    has_run 2
}

@test "it names no absent file, does not append to a changelog, and says how to report partial work" {
    printf '# Shop\n\nA goal.\n\n- [ ] one\n- [ ] two\n' >PLAN.md
    strata import PLAN.md
    agent 'cat >"$TOP/prompt"; touch "task-$T"'
    night 0 --task 1
    same "$(grep -iE 'PLAN.md|AGENTS.md|changelog' "$TOP/prompt")" ""
    grep Partial: "$TOP/prompt"

    git add PLAN.md && git commit -qm plan
    night 0
    grep PLAN.md "$TOP/prompt"
}
