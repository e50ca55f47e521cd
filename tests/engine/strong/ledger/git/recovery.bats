#!/usr/bin/env bats
# recovery.bats - a remote that was restored, emptied or renamed, or that fails for a moment.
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
    begin_clones
    move_ledger 0
}

commit_ledger_file() {
    git add .strata-ledger
    git commit -qm "Name the ledger"
    git push -q
}

recover() {
    move_ledger 0 --force --reason restored
}

# `a` has seen a key and a fact that the hub has lost. The test goes on in a job that has added its own.
restore_hub() { # restore_hub [COMMAND that `a` runs before]
    job monday --ephemeral
    strata fact set -q production commit sunday
    mirror backup
    strata fact set -q production commit monday
    effect 0 monday
    on a
    try 0 sync
    "$@"
    rm -rf "$TOP/hub"
    mv "$TOP/backup" "$TOP/hub"
    job tuesday --ephemeral
    strata fact set -q production commit tuesday
    effect 0 tuesday
}

has_tuesday() {
    effect 0 tuesday
    has "$output" "result of tuesday"
    same "$(strata fact get production commit)" tuesday
    same "$(grep -c tuesday "$EFFECTS")" 1
}

quarantined() { # quarantined PREFIX
    strata quarantine show "$(strata quarantine list -q | grep "^$1")"
}

@test "a recovery keeps the keys and facts of later jobs, and names their tasks and second runs" {
    restore_hub
    strata add -q "check the release"
    effect 0 monday
    on a
    effect 116 other
    recover
    has "$output" "strata quarantine show records-remote-"
    has "$(quarantined records)" "check the release"
    has "$(quarantined strong)" "a second time"
    has "$(strata pending)" "changes of tasks"
    has "$(strata pending)" "monday: committed"
    job wednesday --ephemeral
    has_tuesday
}

@test "a recovery on a replica that has archived keeps the facts of later jobs" {
    restore_hub archive_all
    strata fact set -q staging commit tuesday
    on a
    recover
    job wednesday --ephemeral
    has_tuesday
    same "$(strata fact get staging commit)" tuesday
}

@test "a recovery keeps a key that arrives just before its push" {
    restore_hub
    on a
    local race='[[ ${words[*]} != *lease=refs/strata/ledger* ]] || env -u GIT_DIR PATH="${PATH#*:}" "$STRATA" -C "$TOP/tuesday" once --key late -- true; push'
    on_next_pushes "$race" "$race" "$race"
    recover
    rm -f "$TOP"/shim/scripts/*
    same "$(strata quarantine list -q)" ""
    has_tuesday
    try 0 op show late
}

@test "a rewind that loses only a job's fact is noticed after a later job's push" {
    local old
    job monday --ephemeral
    strata fact set -q production commit sunday
    old=$(tip)
    strata fact set -q production commit monday
    on a
    try 0 op list
    git -C "$TOP/hub" update-ref "$LEDGER_REF" "$old"
    job tuesday --ephemeral
    strata fact set -q production commit tuesday
    on a
    effect 116 other
    recover
    same "$(strata fact get production commit)" tuesday
}

@test "a recovery on another host keeps what the old one has" {
    restore_hub
    on a
    new_host new
    recover
    has_tuesday
}

@test "a replica that has taken over by force keeps what the remote has" {
    restore_hub
    on a
    effect 116 other
    person 0 coordinator move --force --reason restored
    try 0 sync
    has_tuesday
}

@test "a recovery names the keys that the remote has pruned" {
    restore_hub
    clone b
    archive_all
    on a
    move_ledger 3 --force --reason restored
    has "$output" "a new, empty repository"
    new_host new
    recover
    has "$(strata pending)" "tuesday: pruned"
}

# `b` has received the version of the jobs' records that `a` lacks.
fork_lane() { # fork_lane [COMMAND that the later job runs]
    clone b
    restore_hub
    "$@"
    on b
    try 0 op list
}

@test "a recovery is refused while a ref has another version of the jobs' records, and a job fails too" {
    local ref
    fork_lane
    try 0 sync
    on a
    try 3 sync
    on tuesday
    effect 116 other
    on a
    move_ledger 3 --force --reason restored
    has "$output" "the replica b has the other"
    ref=$(grep -o 'refs/strata/[0-9a-f]*' <<<"$output")
    git push -q origin --delete "$ref"
    recover
    job wednesday --ephemeral
    has_tuesday

    git -C "$TOP/b" push -q origin "$ref"
    git clone -q "$TOP/hub" "$TOP/thursday"
    on thursday
    try 3 init --ephemeral
    has "$stderr" "two versions"
}

@test "after a recovery, a replica cannot send another version of the jobs' records" {
    local before
    fork_lane strata fact set -q staging commit tuesday
    on a
    recover
    before=$(git ls-remote origin)
    on b
    strata fact set -q x y z
    effect 116 other
    effect 116 other
    try 3 sync
    has "$stderr" "two versions"
    same "$(git ls-remote origin)" "$before"
}

@test "a job fails if it cannot get the records that the ledger names" {
    clone b
    strata fact set -q x y z
    try 0 sync
    job monday --ephemeral
    strata fact set -q production commit monday
    effect 0 monday
    on a
    try 0 sync
    archive_all
    try 0 sync
    git -C "$TOP/hub" for-each-ref --format='delete %(refname)' 'refs/strata/[0-9a-f]*' |
        grep -vF "$(git -C "$TOP/b" for-each-ref --format='%(refname)' refs/strata)" |
        git -C "$TOP/hub" update-ref --stdin
    git clone -q "$TOP/hub" "$TOP/tuesday"
    on tuesday
    try 6 init --ephemeral
    has "$stderr" "this job cannot get"
    on a
    try 0 sync
    job wednesday --ephemeral
    same "$(strata fact get production commit)" monday
}

deploy() { # deploy STATUS KEY: the command exits with $CODE
    try "$1" once --key "$2" --nothing-happened-on 75 --retry 0 -- \
        sh -c '[ "$CODE" != 0 ] || echo deployed | tee -a "$EFFECTS"; exit "$CODE"'
}

fail_without_effect() {
    for key in once twice twice never; do
        CODE=75 deploy 75 "$key"
    done
}

@test "a recovery keeps a success that follows lost runs without an effect" {
    restore_hub fail_without_effect
    export CODE=0
    deploy 0 once
    deploy 0 twice
    on a
    recover
    hasnt "$(strata quarantine list -q)" strong
    deploy 0 once
    deploy 0 twice
    same "$(grep -c deployed "$EFFECTS")" 2

    person 0 coordinator clear --evidence checked
    deploy 113 never
    has "$stderr" "strata op again never"
    person 0 op again never --reason checked
    deploy 0 never
}

@test "a recovered operation names its job, and waits for the word that it is gone" {
    restore_hub
    run strata once --key deploy -- sh -c 'kill -9 $PPID'
    on a
    recover
    has "$(strata op show deploy)" "CI job: tuesday"
    has "$(strata pending)" "it may still run"
    person 6 op settle deploy --outcome retry --evidence checked
    has "$output" "may still run in the CI job tuesday"
    try 117 once --key deploy --wait 1s -- sh -c 'kill -9 $PPID'
    person 0 op machine-off deploy --evidence cancelled
    person 0 op settle deploy --outcome retry --evidence checked
}

@test "the advice for a saved failure fits the caller's options, and for a pruned key promises no retry" {
    CODE=1 deploy 1 broken
    deploy 1 broken
    has "$stderr" "strata op again broken"
    hasnt "$stderr" --nothing-happened-on
    hasnt "$(strata op show broken)" strata-result
    CODE=75 deploy 75 old
    archive_all
    deploy 113 old
    has "$stderr" "can never run again"
}

@test "a deleted ledger is told from a fork, and the advice for each works" {
    commit_ledger_file
    effect 0 deploy
    git clone -q --bare "$TOP/hub" "$TOP/fork"
    git -C "$TOP/fork" push -q --mirror "$TOP/hub"
    git clone -q "file://$TOP/hub" "$TOP/b"
    on b
    try 1 status
    has "$stderr" "init --ephemeral"
    try 1 init --ephemeral
    has "$stderr" "was deleted"
    has "$stderr" "--to-remote origin --force"
    hasnt "$stderr" "init --new"
    on a
    recover

    on b
    git remote set-url origin "$TOP/fork"
    try 1 init --ephemeral
    has "$stderr" "a fork"
    git remote add upstream "$TOP/hub"
    try 0 init --ephemeral
    effect 0 deploy
    ran 1
}

@test "after a rename, a job names the operator's steps, and an uncommitted .strata-ledger follows" {
    clone b
    cp ../a/.strata-ledger .
    mv "$TOP/hub" "$TOP/shop"
    git clone -q "$TOP/shop" "$TOP/job"
    on job
    try 0 init --ephemeral
    effect 116 deploy
    has "$stderr" "first with --same-repository and then without"
    on a
    git remote set-url origin "$TOP/shop"
    move_ledger 0 --same-repository
    move_ledger 0
    on job
    effect 0 deploy
    on b
    git remote set-url origin "$TOP/shop"
    person 0 sync origin --ledger --yes
    has "$(<.strata-ledger)" "home: $TOP/shop"
}

@test "a host's passing timeout is retried, and a lasting one is no refusal" {
    hub_checks 'rm "$TOP/slow" && echo Unable to check this due to timeout'
    touch "$TOP/slow"
    effect 0 deploy
    strata add -q one
    touch "$TOP/slow"
    try 0 sync
    [ ! -e "$TOP/slow" ]
    hub_checks 'echo Push operation timed out'
    effect 116 other
    hasnt "$stderr" redact
}

@test "cancel returns after its push, or says that it is not sent" {
    strata add -q one
    strata add -q two
    try 0 cancel 1
    clone b
    has "$(strata show 1)" cancelled
    mv "$TOP/hub" "$TOP/away"
    try 0 cancel 2 -q
    has "$stderr" "not sent yet"
}
