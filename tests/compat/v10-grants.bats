#!/usr/bin/env bats
# v10-grants.bats - what a release records in 0.10.0, beside the real 0.9.0.
# shellcheck disable=SC2154

load ../support/helpers
load ../support/remote_ledger
load ../support/share_command

@test "0.9.0 takes turns with releases that name records and files, and keeps them in an archive" {
    find_old 0.9.0
    put a/count.txt 0
    put a/key.md none
    create
    STRATA=$old join
    on a
    try 0 lock numbers -- sh -c "echo 1 >count.txt; echo $TOKEN >key.md"
    has "$stderr" "did not follow the release: key.md"

    on b
    STRATA=$old try 0 lock numbers -- true
    same "$(cat count.txt)" 1
    STRATA=$old try 0 log --ops --json
    run ! grep -F strata:records <<<"$output"
    STRATA=$old try 0 audit
    STRATA=$old archive_all

    try 0 lock numbers -- true
    has "$stderr" "did not follow: key.md (on a: "
}
