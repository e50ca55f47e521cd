#!/usr/bin/env bats
# cost_totals.bats - the stored totals of conversations.

load ../../support/helpers

setup() {
    program_alone
    export HOME=$BATS_TEST_TMPDIR XDG_STATE_HOME=$BATS_TEST_TMPDIR/state
    in_workspace
}

@test "a stored total is not booked again" {
    echo "a 6000 1100000000" >.strata/cost-totals
    strata budget set llm 1 USD
    strata add job
    try 0 work --budget llm --wait 0s -- \
        echo '{"type":"result","session_id":"a","total_cost_usd":0.256,"modelUsage":{"m":{"inputTokens":2200}}}'
    has "$(strata budget)" "0.75 "
}
