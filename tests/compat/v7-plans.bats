#!/usr/bin/env bats
# v7-plans.bats - plans that 0.6.0 has imported and split (make-plans-v6.sh), and what 0.7.0 adds to both commands.

load ../support/helpers

setup() {
    program_alone
    cd "$BATS_TEST_TMPDIR" || return
    tar xzf "$BATS_TEST_DIRNAME/plans-v6.tar.gz"
}

tasks() {
    for task in 1 2 3 4 5 6 7; do
        strata show "$task" --json | jq -c '.data | [.state, .priority, .depends, .data]'
    done
}

@test "the same files change nothing that a user has set under 0.6.0" {
    local before
    before=$(tasks)
    try 0 import proposal.json --json
    json '.data | .same == 3 and (has("changes") | not)'
    try 0 plan PLAN.md --yes --json -- cat answer.json
    json '.data | .same == 3 and .stages == {cart: "ready", totals: "waiting", publish: "waiting"}'
    try 0 import list.md --json
    json '.data | .same == 4 and .changes == [{task: 4, title: "Rest", stage: "done", stays_finished: true}]'
    same "$(tasks)" "$before"
}

@test "the record that added a task is its base" {
    sed -i 's/Deep/Shallow/; s/ Sow/ Sow beans/' list.md
    try 0 import list.md --json --same-plan
    json '.data.changes[:2] == [{task: 1, title: "Dig", stage: "held", changed: ["data", "state"], overwritten: ["data"]},
        {task: 2, title: "Sow beans", stage: "held", changed: ["title"]}]'
}

@test "the stored form of a base and of a digest" {
    try 0 import list.md
    same "$(strata fact get '#2' imported_at | cut -d ' ' -f 2-)" "title=838b781921b1a7ea title_wording=838b781921b1a7ea #1"
    same "$(strata export --entity strata:plans | jq -r 'select(.value | endswith(" import")) | .attribute + .value[24:]')" \
        "file.c9254a3c65accb95_at 5a3eebc4841fb219-5 import"
}

@test "--new-plan, --overwrite, and the priority in a proposal" {
    try 0 import list.md --overwrite --dry-run --json
    json '[.data.tasks[].state] == ["open", "open", "held", "open"]'
    jq '.tasks[0].priority = 1' proposal.json >ranked.json
    try 0 import ranked.json --new-plan --json
    json '.data.added == 3'
    try 0 list --json
    json '[.data[] | select(.title == "Cart").priority] | sort == [1, 2]'
}
