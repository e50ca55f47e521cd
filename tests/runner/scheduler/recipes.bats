#!/usr/bin/env bats
# recipes.bats - slips and rarer cases of the manual's recipes.
# shellcheck disable=SC2016

load ../../support/helpers
load ../../support/run

setup() {
    in_landing_repository
}

teardown() {
    end_night
}

@test "--model-for warns of a channel that has no task" {
    mkdir "$TOP/bin"
    printf '#!/bin/sh\ncat >/dev/null\ntouch work\n' >"$TOP/bin/claude"
    chmod +x "$TOP/bin/claude"
    PATH=$TOP/bin:$PATH
    strata add one -c cheap

    for mode in --try --dry-run --jobs=2; do
        "$STRATA" run claude "$mode" --model-for cheap=small --model-for chaep=small 2>"$TOP/said"
        same "$(grep -c 'no task is in it' "$TOP/said")" 1
        has "$(cat "$TOP/said")" chaep
    done
}

@test "--model-for refuses a second model for one channel" {
    strata add one -c cheap

    run "$STRATA" run claude --dry-run --model-for cheap=small --model-for b=tiny --model-for cheap=large
    same "$status" 2
    has "$output" "names a channel twice"

    try 0 run claude --dry-run --model-for cheaper=tiny --model-for cheap=small
}

# The reviewer would end by itself before the time for its last words is over, and leave a file.
@test "cancel stops a reviewer" {
    strata add one --review
    agent '[ -n "$STRATA_REVIEW" ] || { touch work; exit; }
        "$S" cancel "$T"; sleep 60; touch "$TOP/went-on"'

    night 0
    test ! -e "$TOP/went-on"
    states_are cancelled
}

@test "--help --all names the command that lists all commands" {
    run "$STRATA" --help --all
    has "$output" "strata help --all"
}
