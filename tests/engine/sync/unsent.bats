#!/usr/bin/env bats
# Sync says what a remote lacks, and gets it there.
load ../../support/helpers
load ../../support/sync_helpers
load ../../support/clock

teardown() {
    [ -z "${host:-}" ] || kill "$host"
}

over_http() { # over_http CLONE STATUS SIZE: see git_host.py
    "$BATS_TEST_DIRNAME/git_host.py" . >/dev/null 2>&1 3>&- &
    host=$!
    eventually test -s port
    export no_proxy=127.0.0.1
    git config --global http.userAgent member
    git -C "$1" remote set-url origin "http://127.0.0.1:$(cat port)/hub"
    sync "$1" origin --yes
    echo "$2 $3" >refusal
}

write_noise() { # write_noise CLONE COUNT: facts of 20 kB that Git cannot compress much
    for i in $(seq "$2"); do
        head -c 15000 /dev/urandom | base64 | "$STRATA" -C "$1" fact set noise "n$i" - --no-flush -q
    done
}

refuse_pushes() {
    mkdir -p hub/hooks
    printf '#!/bin/sh\n%s\n' "${1:-exit 1}" >hub/hooks/pre-receive
    chmod +x hub/hooks/pre-receive
}

@test "after a failed push, the records still count as unsent" {
    clones a
    write a api 3
    refuse_pushes
    try_in 4 a sync
    has "$stderr" "may allow only branches"
    write a web
    try_in 0 a sync --dry-run
    has "$output" "would send 4 records"
    for command in "0 a status" "1 a doctor"; do
        # shellcheck disable=SC2086
        try_in $command
        has "$output" "the last sync with origin failed"
    done
    has "$("$STRATA" -C a status)" "unsent     4 changes"

    rm hub/hooks/pre-receive
    try_in 0 a sync --json
    json '.data.remotes[0].sent == 4'
    try_in 0 a sync --dry-run
    has "$output" "would send 0 records"
    try_in 0 a status
    hasnt "$output" unsent
}

@test "status counts for a remote that is out of reach, and does not guess after a restore" {
    clones a
    write a api 2
    sync a
    write a web
    mv hub away
    run ! "$STRATA" -C a sync
    try_in 0 a status --json
    json '.data.unsent[0] | .remote == "origin" and .records == 1 and .known and .failed_at and .failure'

    "$STRATA" -C a backup "$PWD/file"
    "$STRATA" -C a restore "$PWD/file" --replace --offline
    try_in 0 a status
    has "$output" "perhaps not sent to origin"
}

@test "a second remote gets its own count, and no ledger without its own consent" {
    clones a
    git init -q --bare second
    write a api 2
    "$STRATA" -C a once --key pay -- echo receipt
    sync a origin --ledger --yes

    try_in 0 a sync "$PWD/second" --dry-run
    has "$output" "would send 2 records"
    try_in 0 a sync "$PWD/second" --yes
    has "$output" "sent 2"

    "$STRATA" -C a once --key pay-again -- echo receipt
    write a web
    sync a
    sync a
    published=$(git -C hub for-each-ref; git -C second for-each-ref)
    sync a
    same "$(git -C hub for-each-ref; git -C second for-each-ref)" "$published"
    has "$(git -C hub rev-list --objects --all)" strong-
    hasnt "$(git -C second rev-list --objects --all)" strong-
}

@test "a backlog that is too large for a proxy goes in several pushes" {
    clones a b
    over_http a 413 100000
    write_noise a 12
    try_in 0 a sync --json
    json '.data.remotes[0].sent == 12'
    converge a b
}

@test "so does one that Git's own limit refuses, with the ledger, and after a redaction" {
    clones a b
    git -C hub config receive.maxInputSize 100000
    write_noise a 12
    "$STRATA" -C a fact set db password hunter2hunter2
    "$STRATA" -C a once --key pay -- echo receipt
    sync a origin --ledger --yes
    converge a b
    try_in 0 b op show pay

    "$STRATA" -C a redact hunter2hunter2 --yes
    converge a b
    same "$(generations a)" 1
    hasnt "$(get b db password)" hunter2
    clones c
    converge a b c
}

@test "what cannot be split names its size, and goes once the limit is raised" {
    clones a b
    write_noise a 6
    archive a
    git -C hub config receive.maxInputSize 50000
    run ! "$STRATA" -C a sync
    has "$output" "kB is too large for the host"

    git -C hub config --unset receive.maxInputSize
    try_in 0 a sync --json
    json '.data.remotes[0].sent >= 6'
    converge a b
}

@test "a push that takes too long names its size and --wait" {
    use_fake_clock
    clones a
    write a api
    refuse_pushes "$outlast_timeout"
    run ! "$STRATA" -C a sync --wait 1m
    has "$output" "did not finish"
    hasnt "$output" "git -c"
    has "$output" "with --wait"
}

@test "a host that answers a push with 403 may allow only branches" {
    clones a
    over_http a 403 0
    write a api
    run ! "$STRATA" -C a sync
    has "$output" "may allow only branches"
    has "$output" "strata backup"
}
