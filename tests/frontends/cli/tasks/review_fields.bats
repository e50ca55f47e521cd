#!/usr/bin/env bats
# review_fields.bats - the options, fields and stored forms of claims on reviews, and of appended files.

load ../../../support/helpers

setup() {
    program_alone
    in_workspace
    export STRATA_AGENT=ann
}

@test "claim --review, and the new fields of a task" {
    strata add a --review; strata next; strata checkpoint 1 --data x; strata "done" 1
    try 3 claim 1 --agent bob
    try 0 claim 1 --review --agent bob --json
    json '.data | [.reviewer, .checkpoint_by, (.checkpoint_at | type)] == ["bob", "ann", "string"]'
    json '.data | has("diff_command") and has("bring_command") and has("update_command")'
    has "$(strata lock list)" "strata:review:1"
}

@test "merge-driver --additions" {
    echo a >base; printf 'a\nb\n' >ours; printf 'a\nc\n' >theirs
    try 0 merge-driver --additions base ours theirs
    same "$(xargs <ours)" "a b c"
}
