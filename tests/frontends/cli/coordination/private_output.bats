#!/usr/bin/env bats
# private_output.bats - `once --private-output`, and output that becomes private by itself.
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

@test "output with a secret becomes private once the workspace has a remote" {
    move_ledger 0
    prints_token 0 rotate true --quiet
    same "$output $stderr" "$TOKEN $TOKEN"

    prints_token 113 rotate true
    same "$output" ""
    has "$stderr" "exit 0), but its output was not saved"
    prints_token 0 rotate true --private-output
    same "$output" ""

    for _ in first later; do
        try 0 once --key complains -- sh -c 'echo fine; echo "bad $TOKEN" >&2'
        same "$output" fine
    done
    has "$stderr" "bad ****"

    # Only the output logs, which stay on this machine, have it.
    try 0 redact - --dry-run --json <<<"$TOKEN"
    json '.data.records + .data.ledger == 0'
}

@test "a workspace that has never had a remote replays a secret" {
    mkdir "$BATS_TEST_TMPDIR/alone" && cd "$BATS_TEST_TMPDIR/alone" && strata init -q
    prints_token 0 at-home true
    prints_token 0 at-home true --quiet
    same "$output $stderr" "$TOKEN $TOKEN"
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
