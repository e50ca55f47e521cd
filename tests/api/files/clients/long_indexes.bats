#!/usr/bin/env bats
# long_indexes.bats - two memories whose combined index is longer than what Claude Code loads.
# shellcheck disable=SC2154

load ../../../support/helpers
load ../../../support/remote_ledger
load ../../../support/share_command
load ../../../support/client_homes

join_with() { # join_with LINES [FILLER]: each machine has an index of so many lines
    for machine in a b; do
        known_project $machine shop git@example.com:ann/shop.git
        remember $machine shop MEMORY.md "$(seq -f "- Topic %g of $machine${2-}" "$1")"
        share_clients $machine
    done
    index=$(memory_of b shop)/MEMORY.md
}

@test "the item lasts until the index fits, and does not return" {
    join_with 101
    has "$output" "1 item is pending"
    has "$(items_of b)" 'MEMORY.md: too long'
    sed -i 1d "$index"
    has "$(items_of b)" 'too long'
    sed -i 1d "$index"
    same "$(items_of b)" ""
    echo '- One more.' >>"$index"
    same "$(items_of b)" ""
}

@test "long lines count too, and the operator can leave the index as it is" {
    join_with 50 "$(printf ' word%.0s' {1..60})"
    has "$(in_claude b pending)" "Leave it as it is: strata track $index"
    at b person 0 track "$index"
    same "$(items_of b)" ""
}

@test "an index that just fits is no item" {
    join_with 100
    same "$(items_of b)" ""
}
