#!/usr/bin/env bats
# v9-live-files.bats - the report's remark on a tracked file that an agent has changed, and that Git lacks.
# shellcheck disable=SC2154

load ../support/helpers
load ../support/run

@test "the remarks have the kinds live and live_kept, and 0.8.0 shows them too" {
    find_old 0.8.0
    in_landing_repository
    echo one >notes.md
    strata track notes.md
    echo old >old.md
    strata track old.md
    add_tasks 1
    agent 'echo two >>notes.md; rm old.md'
    night 0
    for program in "$STRATA" "$old"; do
        STRATA=$program try 0 report --json
        json '.data.remarks.tasks | map([.seq, .kind]) | sort == [[1, "live"], [1, "live_kept"]]'
    done
}
