#!/usr/bin/env bats
# What the recorded histories and the soaks found on one machine.

load ../support/helpers

setup() {
    program_alone
    in_workspace
}

@test "a renewal says so if the lock has ended before the answer" {
    token=$(strata lock acquire deploy)
    touch slow
    STRATA_SLOW_DISK=slow "$STRATA_MORTAL" --json lock renew deploy --token "$token" --ttl 100ms >answer &
    until [ -s slow ]; do sleep 0.05; done
    sleep 0.2
    rm slow
    wait $!
    jq -e ".data | .token == $token and .held == false" answer
}
