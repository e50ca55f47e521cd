#!/usr/bin/env bats
# order.bats - a Git remote orders entries, and carries the records with them.
# shellcheck disable=SC2016,SC2154

load ../../../../support/helpers
load ../../../../support/remote_ledger

setup_file() {
    make_hub
}

teardown() {
    end_clones
}

setup() {
    two_clones
}

proposals_of() { # proposals_of KEY
    strata log --ops --json | jq --arg key "$1" '[.. | objects | select(.command == "propose" and .key == $key)] | length'
}

@test "a new clone claims, locks and runs once, also when the first one is gone" {
    strata add -q one
    strata add -q two
    try 0 next
    effect 0 mail
    try 0 lock acquire deploy
    on b
    rm -rf "$TOP/a"
    try 0 next --agent bob
    has "$output" two
    effect 0 mail
    same "$output" "result of mail"
    ran 1
    try 5 lock acquire deploy --agent bob
    try 0 log verify
}

@test "a claimant gets the task, its checkpoint and its predecessor's result without a sync" {
    allow_background
    strata add -q first
    strata add -q second --after 1
    strata next
    strata "done" 1 --result "port 8080"
    on b
    allow_background
    try 0 next --agent bob
    has "$(strata show 1)" "port 8080"
    strata checkpoint 2 --data "half way" --agent bob
    strata release 2 --agent bob
    on a
    try 0 next --json
    has "$output" "half way"
    same "$(strata pending --json | jq .data.total)" 0
}

@test "records that exceed a parcel travel through a sync, for which claims wait, and renewals do not" {
    local token
    token=$(on b && strata lock acquire deploy --json | jq .data.token)
    head -c 60000 /dev/zero | tr '\0' x >"$TOP/value"
    for i in $(seq 20); do
        strata fact set -q large "part$i" "$(<"$TOP/value")"
    done
    strata add -q late
    effect 0 mail
    on b
    mv .git/strata/sync.lock "$TOP"
    mkdir .git/strata/sync.lock
    try 6 next
    try 0 lock renew deploy --token "$token" --ttl 1m
    rmdir .git/strata/sync.lock
    try 0 next
    same "$(strata fact get large part20)" "$(<"$TOP/value")"
    strata add -q answer
    effect 0 other
    on a
    try 0 next --agent bob
    has "$output" answer
}

@test "the push that loses a race is judged after the winner" {
    on_next_pushes 'cd "$TOP/b"; "$STRATA" lock acquire deploy --agent bob >/dev/null; push'
    try 5 lock acquire deploy
    has "$stderr" "held by bob"
    has "$stderr" "on the machine b"
}

@test "after a lost reply, the entry counts once" {
    on_next_pushes 'push &>/dev/null; exit 128'
    effect 0 mail
    ran 1
    same "$(proposals_of mail)" 1
}

@test "a delayed push arrives before the retry, and counts once" {
    on_next_pushes 'keep; exit 128' 'bash "$TOP/late" &>/dev/null; push'
    effect 0 mail
    ran 1
    same "$(proposals_of mail)" 1
}

@test "a delayed push arrives after the retry, and is refused" {
    on_next_pushes 'keep; exit 128'
    effect 0 mail
    run ! bash "$TOP/late"
    same "$(proposals_of mail)" 1
}

@test "nothing runs before the remote has confirmed it" {
    on_next_pushes 'mv "$TOP/hub" "$TOP/away"; exit 128'
    try 7 op begin --key mail --wait 1s
    has "$stderr" "has not confirmed"
    mv "$TOP/away" "$TOP/hub"

    mkdir -p "$TOP/hub/hooks"
    ln -s "$(type -P false)" "$TOP/hub/hooks/pre-receive"
    effect 116 mail
    has "$stderr" "pre-receive hook declined"
    ran 0
}

@test "a kill at each step runs nothing twice, and blocks nothing" {
    for point in git.fetched git.committed git.pushed git.received; do
        on a
        STRATA=$STRATA_MORTAL STRATA_DIE_AT=$point effect 137 "$point"
        effect 0 "after-$point"
    done
    ran 4
    effect 0 git.committed
    effect 117 git.pushed
    on b
    effect 117 git.pushed
    ran 5
}

@test "without the remote, strong operations are unavailable, and the rest works" {
    strata add -q one
    strata next
    mv "$TOP/hub" "$TOP/away"
    effect 116 mail
    has "$stderr" "the ledger on origin is unavailable"
    try 6 next --agent bob
    try 0 fact set api port 80
    try 0 add two
    has "$(strata status)" "ledger     on origin, fetched"
    try 0 "done" 1
    has "$stderr" "the outcome is saved"

    mv "$TOP/away" "$TOP/hub"
    try 0 next --agent bob
    same "$(strata show 1 --json | jq -r .data.state)" "done"
    ran 0
}

@test "a remote that never answers costs only the deadline" {
    git config remote.origin.uploadpack 'sleep 600 #'
    try 6 op begin --key mail --wait 1s
}

@test "entries that wait together go in one push" {
    local before pids=()
    before=$(pushes)
    exec 9>.git/strata/strong/git/send.lock
    flock 9
    for i in 1 2 3 4; do
        strata op begin --key "key$i" --wait 2m 9>&- 3>&- &
        pids+=($!)
    done
    patiently eval '[ "$(find .git/strata/strong/git/queue -type f -size +0 | wc -l)" = 4 ]'
    exec 9>&-
    for pid in "${pids[@]}"; do
        wait "$pid"
    done
    same "$(pushes)" $((before + 1))
}

@test "the background process sends records and ends, and an idle replica pushes nothing" {
    local before
    before=$(pushes)
    allow_background
    strata add -q one
    patiently eval '[ "$(pushes)" -gt "$before" ]'
    patiently background_has_ended
    on b
    allow_background
    strata coordinator show
    has "$(strata list)" one
    try 5 next --channel other
    patiently background_has_ended
    same "$(pushes)" $((before + 1))
}

@test "another URL or name needs new consent" {
    ln -s hub "$TOP/new"
    git remote set-url origin "$TOP/new"
    effect 116 mail
    has "$stderr" "strata sync origin --ledger"
    try 0 sync origin --ledger --yes
    effect 0 mail

    git remote rename origin upstream
    effect 116 other
    try 0 sync upstream --ledger --yes
    effect 0 other
}

@test "a caller that ignores SIGCHLD reaches the remote" {
    run -7 env --ignore-signal=CHLD "$STRATA" once --key child -- sh -c 'exit 7'
}
