#!/usr/bin/env bats
# v8-ledger-home.bats - a ledger that names its home, beside the real 0.7.0; and a ledger of 0.7.0, which names none.
# shellcheck disable=SC2016,SC2154

load ../support/helpers
load ../support/remote_ledger

setup_file() {
    make_hub
}

teardown() {
    end_clones
}

@test "0.7.0 shares the ledger, keeps its home, is refused at the old host, and follows to the new one" {
    find_old
    begin_clones
    move_ledger 0
    git add .strata-ledger
    git commit -qm "Name the ledger"
    git push -q
    effect 0 first
    STRATA=$old clone b
    STRATA=$old effect 0 first
    STRATA=$old effect 0 second
    STRATA=$old archive_all
    on a
    try 0 coordinator show --json
    json --arg hub "$TOP/hub" '.data.home == $hub'

    new_host new
    move_ledger 0
    effect 0 third
    on b
    STRATA=$old effect 116 third
    has "$stderr" "$TOP/new"
    STRATA=$old try 0 sync
    STRATA=$old effect 116 third
    STRATA=$old clone c
    STRATA=$old effect 116 third
    on b
    git remote set-url origin "$TOP/new"
    STRATA=$old try 0 sync origin --ledger --yes
    STRATA=$old effect 0 third
    STRATA=$old effect 0 fourth
    on a
    effect 0 fourth
    ran 4
}

@test "a mirror that 0.7.0 has continued is not overwritten" {
    find_old
    two_clones
    mirror copy
    STRATA=$old clone c copy
    STRATA=$old effect 0 mail
    on a
    git remote set-url origin "$TOP/copy"
    move_ledger 3
    on b
    effect 0 other
}

@test "a ledger of 0.7.0 works under any URL, until a move gives it a home" {
    find_old
    begin_clones
    STRATA=$old move_ledger 0
    mv "$TOP/hub" "$TOP/renamed"
    git remote set-url origin "$TOP/renamed"
    try 0 sync origin --ledger --yes
    effect 0 first
    try 0 coordinator show --json
    json '.data | has("home") | not'
    STRATA=$old clone b renamed
    on a
    move_ledger 0
    has "$(<.strata-ledger)" "home: $TOP/renamed"
    effect 0 second
    on b
    STRATA=$old effect 0 second
    STRATA=$old effect 0 third
    ran 3
}

@test "approving a new URL seals a ledger of 0.7.0 too" {
    find_old
    begin_clones
    STRATA=$old move_ledger 0
    STRATA=$old clone b
    on a
    new_host new
    person 0 sync origin --ledger --yes
    effect 0 mail
    on b
    STRATA=$old effect 116 mail
    ran 1
}

@test "the home in the project's file counts for a ledger of 0.7.0" {
    find_old
    begin_clones
    STRATA=$old move_ledger 0
    person 0 rules --land origin/main --check true --save
    git add -A
    git commit -qm "Save the rules"
    git push -q
    mirror copy
    effect 0 early
    clone c copy
    effect 116 early
    rm .strata.yaml
    person 0 rules --land origin/main --check : --save
    has "$(<.strata-ledger)" "home: $TOP/hub"
    move_ledger 0
    effect 0 early
    effect 0 late
    on a
    effect 116 late
    ran 2
}
