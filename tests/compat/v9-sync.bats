#!/usr/bin/env bats
# v9-sync.bats - a sync that pushes the records and the ledger together, beside the real 0.8.0.

load ../support/helpers
load ../support/remote_ledger

setup_file() {
    make_hub
}

setup() {
    begin_clones
    find_old 0.8.0
    person 0 coordinator move --to-remote origin --yes
    STRATA=$old clone b
}

teardown() {
    end_clones
}

@test "0.8.0 claims the tasks that a sync has sent, whether the ledger carries or only names them" {
    on a
    strata add photos
    strata sync -q
    on b
    STRATA=$old try 0 next
    has "$output" photos

    on a
    seq -f 'line %.0f of a long note' 60000 >notes.md
    strata track notes.md
    strata add letters
    strata sync -q
    on b
    STRATA=$old STRATA_AGENT=bob try 0 next
    has "$output" letters
}

@test "both releases take turns in one clone, and confirm each other's changes" {
    for program in "$STRATA" "$old" "$STRATA" "$old"; do
        on a
        "$program" fact set -q last program "$program"
        "$program" sync -q
        on b
        "$old" sync -q
        same "$("$old" fact get last program)" "$program"
        on a
        STRATA=$program try 0 sync
        has "$output" "replica b: up to date"
    done
    effect 0 mail
    on b
    STRATA=$old effect 0 mail
    ran 1
}
