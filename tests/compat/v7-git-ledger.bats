#!/usr/bin/env bats
# v7-git-ledger.bats - the ledger on a Git remote: what 0.7.0 pushed stays readable.
# shellcheck disable=SC2154

load ../support/helpers
load ../support/remote_ledger

setup_file() {
    make_hub
}

teardown() {
    end_clones
}

@test "a remote that 0.7.0 wrote is joined and continued" {
    begin_clones
    git -C "$TOP/hub" fast-import --quiet <"$BATS_TEST_DIRNAME/v7-git-ledger.export"
    clone b
    try 0 coordinator show --json
    json '.data | .remote == "origin" and .here and .generation == 1'
    try 0 once --key mail -- echo sent
    has "$stderr" "not run again"
    same "$(strata fact get api port)" 8080
    effect 0 new
}

@test "its ledger works under any URL, until a move gives it a home" {
    begin_clones
    git -C "$TOP/hub" fast-import --quiet <"$BATS_TEST_DIRNAME/v7-git-ledger.export"
    mv "$TOP/hub" "$TOP/renamed"
    clone b renamed
    effect 0 first
    try 0 coordinator show --json
    json '.data | has("home") | not'

    move_ledger 0
    has "$(<.strata-ledger)" "home: $TOP/renamed"
    effect 0 second
    ran 2
}

@test "approving a new URL seals its ledger at the old one" {
    begin_clones
    git -C "$TOP/hub" fast-import --quiet <"$BATS_TEST_DIRNAME/v7-git-ledger.export"
    clone b
    clone c
    effect 0 first
    new_host new
    person 0 sync origin --ledger --yes
    effect 0 second
    on b
    effect 116 second
    ran 2
}
