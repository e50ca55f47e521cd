#!/usr/bin/env bats
# shrink.bats - dropping the archives also drops the ledger's old entries and results, but no key.
load ../../../support/helpers
load secrets

drop() {
    strata archive --older-than 0s --drop --yes "$@"
}

@test "a key stays known, and claims, locks and doubts stay as they are" {
    effect pay "$SECRET"
    # shellcheck disable=SC2016
    run strata once --key mail -- sh -c 'kill -9 $PPID'
    strata add task
    strata next
    strata lock acquire deploy --ttl 1h
    drop
    clean .
    run ! effect pay "$SECRET"
    ran 1
    try 0 op show mail --json
    json '.data.state == "in_doubt"'
    run ! strata lock acquire deploy --agent bob --wait 1ms
    try 5 claim 1 --agent bob
    strata "done" 1
    try 0 log --ops --since 0 --limit 1
    has "$stderr" "were dropped"
    [ -n "$output" ]
    strata log verify
    healthy
}

@test "a copy that was away gets the ledger through Git, and can take over" {
    clones
    effect first
    strata sync
    strata --dir ../two sync
    effect second
    drop
    effect third
    strata sync
    strata --dir ../two sync
    same "$(ledger_head ../two)" "$(ledger_head)"
    person 0 coordinator move --to ../two --reason test
    cd ../two
    run ! effect second
    effect third
    effect fourth
    ran 4
    healthy
}

@test "a copy that does not decide drops entries too, and goes on following" {
    effect first
    copy other
    drop --dir ../other
    effect second
    strata --dir ../other merge-state "$PWD"
    try 0 merge-state ../other
    hasnt "$stderr" ledger
    same "$(ledger_head ../other)" "$(ledger_head)"
}

@test "a budget keeps its lines and its limit" {
    person 0 budget set ads 10 EUR
    strata spend ads 7.50 --key first -- true
    before=$(strata budget --json | jq .data)
    drop
    same "$(strata budget --json | jq .data)" "$before"
    run ! strata spend ads 7.50 --key second -- true
}
