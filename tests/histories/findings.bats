#!/usr/bin/env bats
# What the recorded histories and the soaks found on one machine.

load ../support/helpers
load ../support/clock

setup() {
    program_alone
    in_workspace
}

@test "a renewal says so if the lock has ended before the answer" {
    use_fake_clock
    token=$(strata lock acquire deploy)
    touch slow
    STRATA_SLOW_DISK=slow "$STRATA" --json lock renew deploy --token "$token" --ttl 1m >answer &
    until [ -s slow ]; do sleep 0.05; done
    pass_time 61
    rm slow
    wait $!
    jq -e ".data | .token == $token and .held == false" answer
}
