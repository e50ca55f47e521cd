#!/usr/bin/env bats
# v3-state.bats - a workspace that version 0.3.0 wrote (make-state-v3.sh) shows everything, and work goes on in it.

load ../support/helpers
load ../support/plans

setup() {
    program_alone
    export STRATA_AGENT=ann GIT_CONFIG_GLOBAL=/dev/null GIT_CONFIG_NOSYSTEM=1
    tar -C "$BATS_TEST_TMPDIR" -xf "$BATS_TEST_DIRNAME/state-v3.tar.gz"
    cd "$BATS_TEST_TMPDIR/desk"
}

shows() { # shows CONDITION ARGUMENT...
    try 0 "${@:2}" --json
    json ".data | $1"
}

shows_everything() {
    states waiting "done" review waiting ready ready failed "done" "done" cancelled cancelled
    shows '.[0] | [.channel, .review, .term_ms, .timeout_ms, .attempts, .at_once] == ["web", false, 60000, 3600000, 2, 3]' rules
    shows '[.group, .parts, .open_parts, .rules.at_once] == [true, 2, 1, 2]' show 1
    shows "[.accepted_by, .commit, .branch] == [\"bob\", \"$(git rev-parse HEAD)\", \"main\"]" show 2
    shows '.submitted_by == "ann" and (.comments[0] | .author == "bob" and (.text | contains("again")))' show 3
    shows '.checkpoint == "draft"' show 4
    shows '[.left.by, .left.why, .rules.attempts, .rules.timeout_ms] == ["bob", "it hangs", 4, 10800000]' show 5
    shows 'map(.seq) == [6, 5]' ready
    shows '.output == "broken\n"' output 7
    shows '[.command, .directory, .asked_by, .output] == ["echo hi", "/mnt/desk", "ann", "hi\n"]' op show open
    shows '.command == ""' op show private
    shows '.state == "committed"' op show retried
    shows 'any(.text == "because" and .answers != null)' inbox
    shows '.counts | [.failed, .review, .removal] == [1, 1, 1]' status
    same "$(strata fact get db host)" rome
    has "$(strata quarantine show "$(strata quarantine list --quiet)")" rome
    same "$(env -u STRATA_AGENT CLAUDE_CODE_SESSION_ID=b "$STRATA" whoami)" claude-2
    shows '.healthy and .quarantined == 1' doctor
    try 0 log verify
}

@test "with the stored indexes" {
    shows_everything
}

@test "from the logs alone" {
    find . -name 'index-*' -delete
    shows_everything
}

@test "work goes on" {
    person 0 coordinator move --force --by eve --reason unpacked
    try 0 accept 3 --agent bob
    try 0 reopen 10
    try 0 claim 5
    states "done" "done" "done" ready claimed ready failed "done" "done" waiting ready
    try 0 fact get api a1
    try 0 resolve "$(strata pending --json | jq -r '.data.pending[0].id')" --take 1
    try 1 fact get api a1
}
