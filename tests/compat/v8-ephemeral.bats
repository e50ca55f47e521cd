#!/usr/bin/env bats
# v8-ephemeral.bats - the writes of ephemeral clones, beside the real 0.7.0.
# shellcheck disable=SC2016,SC2154

load ../support/helpers
load ../support/remote_ledger

setup_file() {
    make_hub
}

teardown() {
    end_clones
}

checksum() {
    strata status --json | jq -r .data.digest
}

@test "0.7.0 reads, replaces and archives what jobs write, and jobs go on from its snapshot" {
    find_old
    begin_clones
    destroy a
    STRATA=$old clone a
    STRATA=$old move_ledger 0
    job first --ephemeral
    strata fact set api port 1
    strata add -q one
    effect 0 deploy

    on a
    STRATA=$old effect 0 deploy
    STRATA=$old try 0 fact set api port 2
    has "$output" replaced
    STRATA=$old try 0 next
    STRATA=$old archive_all

    job second --ephemeral
    same "$(strata fact get api port)" 2
    strata fact set api port 3
    clone operator
    person 0 archive auto --older-than 1ms --drop --force --yes
    destroy operator
    on second
    strata fact set api port 4
    repeat_last_batch 100
    job archiver --ephemeral
    [ "$(pushes)" -lt 3 ]
    local expected
    expected=$(checksum)

    on a
    STRATA=$old try 0 sync
    same "$(STRATA=$old checksum)" "$expected"
    STRATA=$old try 0 doctor
    STRATA=$old clone b
    same "$(STRATA=$old checksum)" "$expected"
    ran 1
}
