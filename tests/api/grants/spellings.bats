#!/usr/bin/env bats
# spellings.bats - a lock that is named after a shared file is one lock, however its path is spelled.
# shellcheck disable=SC2016,SC2153,SC2154

load ../../support/helpers
load ../../support/remote_ledger
load ../../support/share_command
load ../../support/locked_folders

begin_with_billing() {
    put a/billing/count.txt 41
    begin
    ln -s b link
}

is_held() { # is_held LOCK FOLDER
    run -115 under "$1" "$2" true
    has "$output" "is held by"
}

@test "each spelling waits for each other, without a push" {
    begin_with_billing
    for held in billing:count.txt ".:$TOP/a/billing/count.txt" .:billing/count.txt; do
        try 0 -C "a/${held%%:*}" lock acquire "${held#*:}"
        before=$(pushes)
        is_held billing/count.txt b
        is_held ./count.txt b/billing
        is_held billing/count.txt b/billing
        is_held "$TOP/b/billing/count.txt" b
        STRATA_DIR=$TOP/b is_held ./count.txt b/billing
        is_held "$TOP/link/billing/../billing/count.txt" b
        same "$(pushes)" "$before"
        try 0 -C a unlock billing/count.txt
    done
    gives 42 under count.txt b/billing "$COUNT"
}

@test "names that are equal as typed exclude each other, and other files do not" {
    begin_with_billing
    try 0 -C a/billing lock acquire count.txt
    is_held count.txt b
    gives "" under other.txt b/billing true
    try 0 -C b lock list
    has "$output" "count.txt: held by"
    hasnt "$output" billing
}

@test "a file that does not exist yet has one lock too" {
    begin_with_billing
    try 0 -C a/billing lock acquire new.txt
    is_held billing/new.txt b
}

@test "so has a file of a folder that is shared with nobody" {
    put a/billing/next.txt 1
    try 0 -C a init
    try 0 -C a track billing/next.txt
    try 0 -C a/billing lock acquire next.txt
    is_held billing/next.txt a
}

@test "of two spellings that ask at the same time, the later one yields" {
    begin_with_billing
    on_next_pushes "(PATH='$PATH' '$STRATA' -C '$TOP/b/billing' lock acquire count.txt) >/dev/null 2>&1; push"
    is_held billing/count.txt a
    try 0 -C a lock list
    hasnt "$output" billing
}

@test "a holder may use another spelling to renew, check and release" {
    begin_with_billing
    try 0 -C a/billing lock acquire count.txt
    token=$output
    echo 50 >a/billing/count.txt
    try 0 -C a lock renew billing/count.txt --token "$token"
    try 0 -C a fence ./billing/count.txt "$token"
    try 3 -C a fence billing/other.txt "$token"
    try 0 -C a lock release billing/count.txt --token "$token"
    gives 51 under count.txt b/billing "$COUNT"
}

@test "edits that the host has declined stop each spelling" {
    begin_with_billing
    hub_scans_for forbidden
    run -0 under count.txt a/billing 'echo forbidden >count.txt'
    refuses "billing/count.txt (on a: not sent)" "$TOP/link/billing/count.txt" b
}

@test "a dead holder stops each spelling, until its machine has used any" {
    begin_with_billing
    run -137 env -C a/billing "$STRATA" lock count.txt --ttl 4s -- sh -c "$COUNT"'; kill -9 $PPID'
    gives 43 under billing/count.txt a "cd billing; $COUNT" --wait 30s
    gives 44 under ./count.txt b/billing "$COUNT" --wait 30s
}

@test "a name that fits a file here and one at the top depends on both" {
    begin_with_billing
    run -0 under count.txt a "echo $TOKEN >>count.txt"
    refuses "depends on count.txt" count.txt b/billing
}
