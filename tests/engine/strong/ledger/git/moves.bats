#!/usr/bin/env bats
# moves.bats - moving the ledger to a Git remote and back, snapshots, and a ref that was rewound.
# shellcheck disable=SC2016,SC2154

load ../../../../support/helpers
load ../../../../support/remote_ledger

setup_file() {
    make_hub
}

teardown() {
    end_clones
}

recover() {
    person 0 coordinator move --to-remote origin --force --reason "the server was restored"
}

@test "the move needs an operator's consent, and so does a replica that only synced records" {
    begin_clones
    try 0 sync origin --yes
    clone b
    try 0 sync origin --yes
    on a
    run ! strata coordinator move --to-remote origin --yes
    person 4 coordinator move --to-remote origin
    run ! tip
    person 0 coordinator move --to-remote origin --yes
    on b
    try 0 sync
    effect 116 mail
    try 0 sync origin --ledger --yes
    effect 0 mail
}

@test "there and back twice: keys and claims stay, and only one side decides" {
    begin_clones
    effect 0 first
    strata add -q one
    strata next
    person 0 coordinator move --to-remote origin --yes
    clone b
    effect 0 first
    try 5 claim 1 --agent bob
    person 0 coordinator move --from-remote
    effect 0 second
    on a
    effect 116 third
    on b
    person 0 coordinator move --to-remote origin
    on a
    try 0 sync
    effect 0 second
    effect 0 third
    try 0 "done" 1
    ran 3
}

@test "a move that is killed at any step is completed by the same command" {
    begin_clones
    effect 0 mail
    for point in git.sealed etcd.settings git.committed git.pushed; do
        STRATA=$STRATA_MORTAL STRATA_DIE_AT=$point person 137 coordinator move --to-remote origin --yes
        [ "$point" = git.pushed ] || effect 116 other
        person 0 coordinator move --to-remote origin --yes
        effect 0 mail

        STRATA=$STRATA_MORTAL STRATA_DIE_AT=${point/sealed/received} person 137 coordinator move --from-remote
        person 0 coordinator move --from-remote
        has "$(strata coordinator show)" "this replica is the coordinator"
    done
    effect 0 mail
    effect 0 other
    ran 2
}

@test "a move that is repeated long after its push does not overwrite the ledger" {
    begin_clones
    STRATA=$STRATA_MORTAL STRATA_DIE_AT=git.pushed person 137 coordinator move --to-remote origin --yes
    clone b
    effect 0 mail
    archive_all
    on a
    person 0 coordinator move --to-remote origin --yes
    effect 113 mail
    ran 1
}

@test "a forced move beside the move to the remote stops the ledger there" {
    begin_clones
    try 0 sync origin --yes
    clone b
    on a
    person 0 coordinator move --to-remote origin --yes
    on b
    effect 116 mail
    has "$stderr" "strata sync REMOTE --ledger"
    person 0 coordinator move --force --reason "a seems to be gone"
    try 0 sync origin --ledger --yes
    effect 116 mail
    on a
    effect 116 mail
}

@test "a rewind over a batch without entries is noticed too" {
    two_clones
    strata add -q one
    strata sync
    git -C "$TOP/hub" update-ref "$LEDGER_REF" "$LEDGER_REF^"
    effect 116 mail
}

@test "a rewound ref stops all replicas, until an operator recovers the ledger" {
    two_clones
    local old
    old=$(tip)
    effect 0 lost
    git -C "$TOP/hub" update-ref "$LEDGER_REF" "$old"
    on b
    effect 0 unaware
    on a
    effect 116 next
    has "$stderr" "deleted or rewound"
    has "$(strata pending)" "--to-remote origin --force"
    on b
    effect 116 lost
    git -C "$TOP/hub" update-ref "$LEDGER_REF" "$LEDGER_REF^"
    effect 116 lost

    on a
    recover
    on b
    effect 116 unaware
    has "$stderr" quarantine
    effect 0 lost
    effect 0 unaware
    hasnt "$(strata pending)" "started a second time"
    has "$(strata pending)" quarantine
    person 0 coordinator clear --evidence checked
    effect 0 next
    ran 3
}

@test "a ref that push --mirror has deleted is noticed and recovered" {
    two_clones
    effect 0 mail
    git clone -q --bare "$TOP/hub" "$TOP/plain"
    git -C "$TOP/plain" push -q --mirror "$TOP/hub"
    effect 116 other
    recover
    clone c
    effect 0 mail
    on b
    effect 0 mail
    ran 1
}

@test "an archive does not hide a rewind" {
    two_clones
    local old
    old=$(tip)
    effect 0 lost
    git -C "$TOP/hub" update-ref "$LEDGER_REF" "$old"
    on b
    effect 0 one
    effect 0 two
    archive_all
    on a
    effect 116 lost
}

@test "a replica that takes over by force stops the others" {
    two_clones
    mv "$TOP/hub" "$TOP/away"
    person 0 coordinator move --force --reason "the server is gone"
    mv "$TOP/away" "$TOP/hub"
    try 0 sync
    on b
    effect 116 mail
    try 0 sync
    has "$(strata coordinator show)" "another replica is the coordinator"
}

@test "archive swaps in a snapshot, which replicas that were away or are new continue" {
    two_clones
    on b
    strata add -q "from b"
    effect 0 early
    on a
    effect 0 mail
    archive_all
    same "$(pushes)" 1
    has "$(git -C "$TOP/hub" log "$LEDGER_REF")" "Replaces: "
    on b
    effect 113 mail
    strata add -q "again from b"
    effect 0 later
    clone c
    effect 113 early
    has "$(strata list)" "again from b"
    on a
    effect 0 later
    has "$(strata list)" "again from b"
    ran 3
}

@test "redact removes a value from the ref, and from the other replica's copy" {
    two_clones
    export TOKEN=sk-0123456789abcdefghij
    echo "$TOKEN" >"$TOP/token"
    strata fact set -q api key "$TOKEN"
    strata once --key leak -- printenv TOKEN
    on b
    try 0 op show leak
    on a
    person 0 redact "@$TOP/token" --yes
    hasnt "$(git -C "$TOP/hub" log -p "$LEDGER_REF")" "$TOKEN"
    on b
    allow_background
    effect 0 mail
    patiently eval '! strata once --key leak -- printenv TOKEN | grep -q "$TOKEN"'
    hasnt "$(strata fact get api key)" "$TOKEN"
    hasnt "$(git -C "$TOP/hub" log -p "$LEDGER_REF")" "$TOKEN"
}

@test "a replica that has lost its copy receives it again" {
    two_clones
    effect 0 mail
    rm -r .git/strata/strong
    effect 0 mail
    ran 1
}
