#!/usr/bin/env bats
# v10-crontab.bats - the note of an attempt that never started, and a replica's time zone, beside the real 0.9.0.
# shellcheck disable=SC2016,SC2154

load ../support/helpers
load ../support/remote_ledger
load ../support/clock

setup_file() {
    make_hub
}

teardown() {
    end_clones
}

@test "0.9.0 ignores the note, and runs the key that it has freed" {
    find_old 0.9.0
    use_fake_clock
    begin_clones
    move_ledger 0
    on_next_pushes 'push &>/dev/null; mv "$TOP/hub" "$TOP/away"; pass_time 6; exit 128'
    TZ=UTC effect 117 brief --per month --tz UTC --wait 100ms
    mv "$TOP/away" "$TOP/hub"
    [[ $(echo .git/strata/strong/run/*.unstarted) =~ /[0-9a-f]{16}\.unstarted$ ]]
    STRATA=$old effect 117 brief --per month --tz UTC

    strata sync
    STRATA=$old clone b
    STRATA=$old effect 0 brief --per month --tz UTC
    same "$(cat "$EFFECTS")" brief
    STRATA=$old try 0 audit
    STRATA=$old try 0 fact list strata:replicas
    [[ $output =~ [0-9a-f]{16}\.zone.*UTC ]]
}
