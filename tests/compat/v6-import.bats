#!/usr/bin/env bats
# v6-import.bats - plans that 0.5.0 has imported (make-imports-v5.sh), and what 0.6.0 adds to `import`.

load ../support/helpers

setup() {
    program_alone
    cd "$BATS_TEST_TMPDIR" || return
    tar xzf "$BATS_TEST_DIRNAME/imports-v5.tar.gz"
}

@test "a second import doubles nothing that 0.5.0 imported, and corrects its order" {
    for plan in marks story kit listed; do
        try 0 import $plan.md --json
        json '.data.added == 0'
    done

    try 0 import steps.md --json
    try 0 list --all --json
    json '[.data[] | select(.seq | type == "string") | .group] == [true, true]'
    try 0 ready --json
    json '[.data[].seq] | sort == [1, 3, 5, 8, 9, 11]'
}

@test "--in-phases, and the place of a task in its plan" {
    try 0 import steps.md --in-phases
    try 0 list --all --json
    json '[.data[] | select(.group)] | sort_by(.title) | .[1].depends == [.[0].seq]'
    try 0 fact get '#1' in_plan
    has "$output" steps.md
}
