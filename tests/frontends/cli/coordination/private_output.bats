#!/usr/bin/env bats
# private_output.bats - `once --private-output`, and the warning about a secret in saved output.
# shellcheck disable=SC2016,SC2154

load ../../../support/helpers
load ../../../support/remote_ledger

setup_file() {
    make_hub
}

setup() {
    TOKEN=ghp_$(printf 'A1b2%.0s' {1..9})
    export TOKEN
    begin_clones
}

teardown() {
    end_clones
}

prints_token() { # prints_token STATUS KEY ENDING [OPTION...]
    try "$1" once --key "$2" "${@:4}" -- sh -c 'echo $TOKEN; echo $TOKEN >&2; '"$3"
}

# `redact` searches the records, the ledger and the output logs, in each encoding.
token_is_nowhere() {
    try 1 redact - --dry-run <<<"$TOKEN"
    has "$stderr" "does not have the value"
}

@test "a job shows private output, and a reader of the repository gets only the exit code" {
    move_ledger 0
    job first --ephemeral
    prints_token 3 deploy 'exit 3' --private-output
    same "$output $stderr" "$TOKEN $TOKEN"

    job reader --ephemeral
    prints_token 3 deploy 'exit 3' --quiet
    same "$output" ""
    same "$stderr" "strata: note: its output was not saved, because of --private-output"

    on a
    strata sync -q
    try 0 op show deploy --json
    json '.data | .exit_status == 3 and (.result | contains("--private-output"))'
    run strata pending
    has "$output" "exit code 3: strata: note: its output was not saved"
    token_is_nowhere
}

@test "a run in doubt, its check and a spend keep no output either" {
    queryable=(--private-output --class queryable --check 'echo $TOKEN')
    prints_token 117 killed 'kill -9 $$' "${queryable[@]}"
    try 0 op output killed
    has "$output" "because of --private-output"
    prints_token 0 killed 'kill -9 $$' "${queryable[@]}"
    same "$output" ""

    person 0 budget set ads 10 EUR
    try 0 spend ads 1 --key paid --private-output -- sh -c 'echo $TOKEN'
    token_is_nowhere
}

@test "a secret in output that leaves the machine gets one warning, and replays stay the same" {
    prints_token 0 at-home true
    same "$stderr" "$TOKEN"

    person 0 sync origin --ledger --yes
    prints_token 0 synced true
    has "$stderr" "a GitHub token"

    move_ledger 0
    prints_token 0 public true --quiet
    has "$stderr" "strata redact"
    same "$(grep -c -e --private-output <<<"$stderr")" 1
    prints_token 0 public true --quiet
    same "$output $stderr" "$TOKEN $TOKEN"

    effect 0 harmless
    same "$stderr" ""
}

@test "the stored form of a private result" {
    effect 0 private --private-output
    try 0 op show private --json
    json '.data.result == "strata-result 1 exit=0 out=0 err=68 cut=0\n" +
        "strata: note: its output was not saved, because of --private-output\n"'
}

@test "the option does not change what a key stands for, or what an earlier run has saved" {
    effect 0 public
    effect 0 public --private-output
    same "$output" "result of public"
    same "$(cat "$EFFECTS")" public
}
