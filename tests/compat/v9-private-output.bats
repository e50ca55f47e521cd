#!/usr/bin/env bats
# v9-private-output.bats - a key of `once --private-output`, beside the real 0.8.0.
# shellcheck disable=SC2154

load ../support/helpers
load ../support/remote_ledger

setup_file() {
    make_hub
}

teardown() {
    end_clones
}

@test "0.8.0 replays the exit code of a private run, and says why it has no output" {
    find_old 0.8.0
    begin_clones
    move_ledger 0
    try 3 once --key private --private-output -- sh -c 'echo live; exit 3'
    same "$output" live

    STRATA=$old clone b
    STRATA=$old try 3 once --key private -- sh -c 'echo live; exit 3'
    same "$output" ""
    has "$stderr" "its output was not saved, because of --private-output"

    # The option does not change what a key stands for, or what an earlier run has saved.
    STRATA=$old effect 0 public
    on a
    effect 0 public --private-output
    same "$output" "result of public"
    same "$(cat "$EFFECTS")" public
}

@test "the stored form of a private result" {
    begin_clones
    effect 0 private --private-output
    try 0 op show private --json
    json '.data.result == "strata-result 1 exit=0 out=0 err=68 cut=0\n" +
        "strata: note: its output was not saved, because of --private-output\n"'
}
