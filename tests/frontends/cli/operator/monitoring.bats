#!/usr/bin/env bats
# monitoring.bats - `health`, `status --stats`, the metrics, and the lease of a registered agent.

load ../../../support/helpers
load ../../../support/clock

setup() {
    program_alone
    in_workspace git
}

teardown() {
    [ -z "${server:-}" ] || kill "$server"
}

operations() {
    strata status --stats --json | jq -r '.data.stats.operations | "\(.eventual) \(.causal) \(.strong)"'
}

@test "operations by layer, also after a rebuild of the index and after archiving" {
    for port in 1 2 3; do strata fact set api port $port; done
    strata add first
    strata lock acquire build
    same "$(operations)" "3 1 1"
    has "$(strata status)" "60% eventual, 20% causal, 20% strong, of 5 operations"
    try 0 status --json
    json '.data | has("stats") | not'

    rm .git/strata/index-*
    same "$(operations)" "3 1 1"

    strata archive --older-than 0
    strata add second
    strata lock acquire deploy
    same "$(operations)" "0 1 1"
    has "$(strata status)" "the count began"
}

@test "the age of each replica's sync; a replica that is no coordinator is healthy" {
    git init -q --bare ../hub
    git remote add origin ../hub
    strata add first
    try 0 status --stats --json
    json '.data.stats.syncs == []'

    strata sync origin --yes
    touch -t 202001010000 .git/strata/sync/succeeded
    try 0 status --stats --json
    json '.data.stats.syncs[0] | .self and .age_ms > 3600000'
    strata sync origin
    try 0 status --stats --json
    json '.data.stats.syncs[0].age_ms < 3600000'

    git clone -q ../hub ../pi
    cd ../pi
    strata init --name pi
    strata sync origin --yes
    try 0 status --stats --json
    json '.data.stats.syncs | map(.self) == [true, false] and all(.id and .name)'
    try 0 health --json
    json '.data.strong == false'
    has "$(strata status)" "running    known only on the coordinator"
}

@test "log --hide-internal" {
    strata add first
    strata lock acquire build
    try 0 log --hide-internal --json
    json '.data.entries | map(.kind) == ["task"]'
}

@test "status shows running operations, and no cancelled task" {
    for title in first second; do
        strata add $title
        strata next --agent $title
    done
    strata cancel 2
    token=$(strata op begin --key mail --agent ann)
    strata op start mail --token "$token" --agent ann
    same "$(strata status | sed -n 2p)" "           operation mail (ann)"
}

@test "/health and /metrics" {
    [ -x "$(dirname "$STRATA")/strata-serve" ] || skip "needs strata-serve"
    export XDG_STATE_HOME=$BATS_TEST_TMPDIR/state
    strata add first
    "$STRATA" serve --port 0 --json >started 3>&- &
    server=$!
    eventually test -s started
    ask() {
        curl -sS --noproxy '*' -w '%{http_code}' "http://127.0.0.1:$(jq .data.port started)/$1"
    }

    same "$(ask health)" $'healthy\n200'
    has "$(ask metrics)" 'strata_operations_total{layer="causal"} 1'
    has "$(ask metrics)" 'strata_unsent_records 0'

    rm -r .git/strata/strong
    has "$(ask health)" 503
    try 6 health
    has "$stderr" "is gone"
    has "$(ask metrics)" 'strata_cases{kind="storage"} 1'
}

@test "agent register --ttl: commands renew the lease, but no short claim; silence ends it" {
    use_fake_clock
    try 2 agent register --ttl 31d
    strata add first
    incarnation=$(strata agent register --ttl 5m)
    STRATA_INCARNATION=$incarnation strata next --term 5m --more --json
    for _ in 1 2 3; do
        pass_time 150
        STRATA_INCARNATION=$incarnation strata beat
    done
    try 0 agent list --json
    json ".data.agents[0].incarnation == $incarnation"
    try 0 show 1 --json
    json '.data.state == "ready"'

    pass_time 301
    try 0 agent register --json
    json ".data.incarnation > $incarnation"
}
