#!/usr/bin/env bats
# own_leases.bats - the commands for programs that hold a task, a lock or an operation themselves.

load ../../../support/helpers

setup() {
    program_alone
    in_workspace
    export STRATA_AGENT=ann
}

start() { # KEY [OPTION...]
    token=$(strata op begin --key "$@")
    strata op start "$1" --token "$token"
}

@test "--renewing gives a short lease, and the answer has its duration" {
    for title in a b c; do strata add $title; done
    try 0 next --renewing --json
    json '.data | .lease_ms == 120000 and .lease_until < (now + 122 | todate)'
    try 0 lock acquire db --renewing --json
    json '.data | .lease_ms == 120000 and .until < (now + 122 | todate)'
    try 0 op begin --key mail --renewing --json
    json '.data.lease_ms == 120000'
    try 0 next --renewing --term 5m --json
    json '.data.lease_ms == 300000'
    try 0 next --json
    json '.data | has("lease_ms") | not'
}

@test "renew sets the lease, and exits with 3 once another agent has the task" {
    strata add parser
    token=$(strata next --renewing --json | jq .data.token)
    try 0 renew 1 --token "$token" --json
    json '.data.seq == 1'
    try 0 renew 1 --term 1s
    try 0 next --agent bob --wait 60s
    try 3 renew 1 --token "$token"
    has "$stderr" "stop working on it"
    try 3 renew 1
}

@test "renew exits with 3 after a cancellation, a release or a timeout" {
    strata add cancelled && strata claim 1 && strata cancel 1 --agent bob
    try 3 renew 1
    strata add released && strata claim 2 && strata release 2 --force --agent bob
    try 3 renew 2
    strata add slow --timeout 1s && strata claim 3
    sleep 1.1
    try 3 renew 3
}

@test "op begin --retry begins a new run only after op refuse" {
    start mail
    strata op refuse mail --token "$token" --evidence busy
    try 9 op begin --key mail
    try 3 op begin --key mail --retry --params other
    start mail --retry
    try 5 op begin --key mail --retry
    strata op report mail --token "$token"
    try 8 op begin --key mail --retry

    try 4 op begin --key pay --needs-approval
    person 0 op reject pay --reason no
    try 9 op begin --key pay --retry
}

@test "op abandon frees an unstarted operation, and leaves a started one in doubt" {
    try 0 op abandon mail --token "$(strata op begin --key mail)"
    start mail
    try 3 op abandon mail --token 999
    try 0 op abandon mail --token "$token" --json
    json '.data.state == "in_doubt"'
    try 7 op begin --key mail --retry
}

@test "a cut result is not replayed" {
    start whole
    seq 99999 | head -c 131071 | strata op report whole --token "$token" --result -
    try 8 op begin --key whole --json
    json '.data.operation | has("result_cut") | not'

    start long
    seq 99999 | strata op report long --token "$token" --result -
    try 9 op begin --key long --json
    json '.data.answer == "replay" and .data.operation.result_cut and .data.operation.result == null'
    try 9 op begin --key long --quiet
    same "$output" ""
    has "$stderr" "too long to save"
}

@test "once replays no part of the long output of a check" {
    try 117 once --key found --class queryable -- sh -c 'kill -9 $$'
    try 113 once --key found --class queryable --check 'seq 99999' -- sh -c 'kill -9 $$'
    same "$output" ""
    has "$stderr" "had succeeded"
    try 0 op show found --json
    json '.data.result_cut'
}
