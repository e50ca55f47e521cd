#!/usr/bin/env bats
# plans.bats - importing a plan takes work in proportion to its size.
#
#   STRATA=$PWD/build/tests/growth/strata_counted bats tests/growth/plans.bats

load ../support/helpers

# Workspaces with plans of 1,000 and 10,000 lines.
setup() {
    program_alone
    cd "$BATS_TEST_TMPDIR" || return
    for tasks in 50 500; do
        mkdir $tasks
        strata init --new $tasks
        for ((i = 1; i <= tasks; i++)); do
            printf '## Phase %s\n\nA rule for all.\n\n### Task %s: part\n\n- a file\n\n' $i $i
            printf -- '- [ ] Step 1: test %s\n\n~~~\ncode\n~~~\n\n' $i
            printf -- '- [ ] [SEQ:%s] build\n  - [ ] bit %s\n\nText.\n<!-- remark -->\n\n' $i $i
        done >$tasks.md
    done
}

# in_proportion FEW MANY
in_proportion() {
    (($1 > 0 && $2 <= $1 * 12)) || { echo "$1 and $2"; return 1; }
}

steps() { # steps TASKS
    STRATA_COUNTS=$PWD/counts "$STRATA" -C "$1" import --in-phases "$PWD/$1.md" >/dev/null 2>&1
    cut -d' ' -f1 counts
}

instructions() { # instructions TASKS
    valgrind --tool=callgrind --callgrind-out-file=calls --log-file=log \
        "$STRATA" -C "$1" import --in-phases --dry-run "$PWD/$1.md" >/dev/null 2>&1
    sed -n 's/^summary: //p' calls
}

@test "the first import and the second read rows in proportion to the plan" {
    in_proportion "$(steps 50)" "$(steps 500)"
    same "$(strata -C 500 list --all --limit 5000 --json | jq '.data | length')" 2000
    in_proportion "$(steps 50)" "$(steps 500)"
}

@test "reading a plan takes instructions in proportion to it" {
    command -v valgrind >/dev/null || skip "needs valgrind"
    [ -z "${STRATA_SANITIZE:-}" ] || skip "valgrind cannot run a sanitized program"
    in_proportion "$(instructions 50)" "$(instructions 500)"
}
