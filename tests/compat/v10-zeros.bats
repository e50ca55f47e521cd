#!/usr/bin/env bats
# v10-zeros.bats - the report of a short note that has turned into zeros, beside the real 0.9.0.
# shellcheck disable=SC2154

load ../support/helpers
load ../support/remote_ledger
load ../support/share_command

@test "0.9.0 lists a short note of zeros, and can restore it" {
    find_old 0.9.0
    put a/MEMORY.md '- Ida likes tea'
    create
    STRATA=$old join
    head -c 16 /dev/zero >a/MEMORY.md
    syncs a
    STRATA=$old syncs b

    STRATA=$old try 0 -C b pending --json
    mapfile -t words < <(jq -r '.data.cases[].answers[] | select(.name == "restore") | .argv[]' <<<"$output")
    STRATA=$old try 0 -C b "${words[@]}"
    STRATA=$old syncs b
    syncs a
    same "$(cat a/MEMORY.md)" '- Ida likes tea'
}
