#!/usr/bin/env bats
# reuse_rule.bats - the rule --reuse-trees: its options, its field, its key and its stored forms.

load ../../support/helpers
load ../../support/run

setup() {
    in_landing_repository
    person 0 rules --reuse-trees
}

@test "the options, the field and the key" {
    try 4 rules --no-reuse-trees
    person 2 rules --reuse-trees --no-reuse-trees
    same "$(strata fact get strata:landing reuse_trees)" yes
    person 0 rules --save
    grep -x 'reuse-trees: true' .strata.yaml
    try 0 rules --json
    json '.data[0].landing.reuse_trees == true'
    person 0 rules --no-reuse-trees
    try 0 rules --json
    json '.data[0].landing.reuse_trees == false'
}

@test "a machine without the rule lacks nothing" {
    rm ~/.local/state/strata/landing/*/*.reuse_trees
    try 0 rules --json
    json '.data[0].landing | has("reuse_trees") or has("missing") | not'
}

@test "a task's link leads to its unfinished work, also without the rule" {
    add_tasks 1
    person 0 rules --attempts 1
    agent 'test -e draft || { touch draft; exit 1; }'
    night 1
    same "$(readlink ~/.local/state/strata/trees/*/1)" pool-1
    person 0 rules --no-reuse-trees
    person 0 reopen 1
    night 0
    test -e draft
}
