#!/usr/bin/env bats
# folds.bats - old epochs fold by themselves. Most tests use a program whose contexts list at most 16.

load ../support/helpers

setup_file() {
    make_hub
}

setup() {
    program_alone
    REAL_STRATA=$STRATA
    STRATA=$STRATA_FEW_EPOCHS
    export STRATA_AGENT=ann EFFECTS=$BATS_TEST_TMPDIR/effects
    git_alone "$BATS_TEST_TMPDIR"
    cp -r "$BATS_FILE_TMPDIR/hub" hub
    git clone -q hub desk
    strata init --new --name desk desk >/dev/null
    strata -C desk fact set api port 1 >/dev/null
}

teardown() {
    end_cluster_services
}

# restart LOG: gives the log's identity another boot, so its next epoch is due
restart() {
    sed -i -E "s/\"boot\":\"[0-9a-f]{8}/\"boot\":\"$(printf %08x $((RANDOM * 32768 + RANDOM)))/" "$1/identity"
}

restarts() { # restarts COPY COUNT: each with a write
    for _ in $(seq "$2"); do
        restart "$1/.git/strata"
        strata -C "$1" count runs +1 >/dev/null
    done
}

join() { # join NAME
    git clone -q hub "$1"
    strata init --name "$1" "$1" >/dev/null
    strata -C "$1" sync origin --yes >/dev/null
}

digest() { strata -C "$1" status --json | jq -r .data.digest; }
folds_in() { find "$1/${2:-.git/strata}/log" -name '*-0000fd*' | wc -l; }
once() { try 0 -C "$1" once --key "$2" -- sh -c 'echo ran >>"$EFFECTS"'; }

@test "folds keep claims, budgets, cases and keys" {
    strata -C desk sync origin --yes
    join away
    strata -C away fact set api port 2
    strata -C away sync
    strata -C desk fact set api port 3
    strata -C desk sync
    strata -C desk add "a task"
    strata -C desk claim 1
    strata -C desk send ann hello
    strata -C desk budget set ads 10 EUR
    strata -C desk spend ads 4 --key ad -- true
    once desk deploy
    restarts desk 14
    for n in $(seq 15); do
        restart desk/.git/strata/strong
        strata -C desk lock acquire "gate$n" >/dev/null
    done
    restart desk/.git/strata
    restart desk/.git/strata/strong

    try 0 -C desk count runs +1
    (($(folds_in desk) >= 1))
    try 0 -C desk pending --json
    json '[.data.cases[].kind] == ["conflict"]'
    once desk deploy
    ran 1
    once desk another
    ran 2
    STRATA_AGENT=bob try 5 -C desk claim 1
    try 114 -C desk spend ads 7 --key too-much -- true
    try 0 -C desk inbox
    has "$output" hello
    try 0 -C desk doctor
    try 0 -C desk log verify
}

@test "the ledger folds too, and still moves to another replica" {
    once desk deploy
    for n in $(seq 13); do
        restart desk/.git/strata/strong
        strata -C desk lock acquire "gate$n" >/dev/null
    done
    ls -d desk/.git/strata/strong/log/*-0000fd*

    strata -C desk sync origin --yes
    join pi
    place=$(strata -C pi coordinator show --json | jq -r .data.place)
    person 0 -C desk coordinator move --to "$place" --reason test
    person 0 -C desk sync origin --ledger --yes
    person 0 -C pi sync origin --ledger --yes
    person 0 -C pi coordinator move --accept
    once pi deploy
    ran 1
}

@test "fresh clones go on beyond the limit, and a copy that was away merges" {
    strata -C desk sync origin --yes
    join away
    echo "first" >desk/notes.md
    strata -C desk track notes.md
    strata -C away fact set api port away
    restarts desk 12
    strata -C desk sync

    for n in $(seq 8); do
        join "job$n"
        strata -C "job$n" fact set api port "job$n"
        strata -C "job$n" sync
    done
    strata -C desk sync
    try 0 -C desk fact get api port --json
    json '.data.value == "job8" and (.data.pending | not)'
    (($(folds_in desk) >= 2))

    strata -C away sync
    strata -C desk sync
    same "$(digest away)" "$(digest desk)"
    try 0 -C away pending --json
    json '[.data.cases[].kind] == ["conflict"]'
    try 0 -C away audit
}

@test "a snapshot carries the folds to a new copy, and so does a backup" {
    printf 'one\ntwo\n' >desk/notes.md
    strata -C desk track notes.md
    restarts desk 20
    printf 'one\nthree\n' >desk/notes.md
    strata -C desk append notes.md four
    earlier_folds=$(find desk/.git/strata/log -name '*-0000fd*')
    [ -n "$earlier_folds" ]
    strata -C desk archive --older-than 0 --force

    # Archiving writes a record too, and that may need a new fold.
    for fold in $earlier_folds; do
        test ! -e "$fold"
    done
    strata -C desk sync origin --yes

    join pi
    strata -C pi fact set api port 2
    strata -C pi sync
    restarts desk 1
    strata -C desk sync
    try 0 -C desk fact get api port --json
    json '.data.value == "2" and (.data.pending | not)'
    same "$(strata -C pi fact get file:notes.md text | xargs)" "one three four"

    strata -C desk backup "$PWD/saved"
    mkdir back
    person 0 -C back restore "$PWD/saved"
    same "$(digest back)" "$(digest desk)"
    try 0 -C back count runs +1
    try 0 -C back doctor
}

@test "a log that forked is repaired across a fold" {
    restarts desk 20
    strata -C desk sync origin --yes
    cp -a desk/.git/strata saved
    strata -C desk fact set api published yes
    strata -C desk sync
    roll_back saved desk/.git/strata
    strata -C desk fact set api forked yes
    restarts desk 2

    strata -C desk sync
    join pi
    same "$(strata -C pi fact get api published) $(strata -C pi fact get api forked) $(strata -C pi count runs)" "yes yes 22"
    same "$(digest pi)" "$(digest desk)"
    try 0 -C desk doctor
}

@test "the doctor finds and restores changed lines behind a fold, and in one" {
    restarts desk 20
    sed -i 's/"port"/"trop"/; s/"fold":true/"fold":trop/' desk/.git/strata/log/*-{0001,0000fd}*/*
    try 1 -C desk doctor
    try 0 -C desk doctor --fix --replaced true --with trop
    try 0 -C desk doctor --fix --replaced port --with trop
    same "$(strata -C desk fact get api port)" 1
}

@test "with the real limit, 9,000 copies arrive at once, and the next epoch is small" {
    STRATA=$REAL_STRATA
    mkdir jobs
    strata init --new jobs
    strata -C jobs merge-state "$PWD/desk"
    "$MANY_COPIES" 1 9000 jobs/.strata
    strata -C desk merge-state "$PWD/jobs"
    same "$(folds_in desk) $(strata -C desk count jobs)" "3 9000"

    restarts desk 1
    own=$(jq -r '.replica + "-" + .epoch' desk/.git/strata/identity)
    (($(cat "desk/.git/strata/log/$own"/* | wc -c) < 2000))
}

jobs_on_pi() { [ "$(strata -C pi count jobs 2>/dev/null)" = "$1" ]; }
port_on_desk() { [ "$(strata -C desk fact get api port)" = "$1" ]; }
patiently() { eventually "$@" || eventually "$@" || eventually "$@"; }

@test "in a running cluster, a fold reaches the other machine, and keys stay" {
    [ "${HAS_CLUSTER:-true}" = true ] || skip "needs strata-serve with TLS"
    STRATA=$REAL_STRATA
    STRATA_ETCD=${STRATA_ETCD:-$("$BATS_TEST_DIRNAME/../../scripts/debian-tool.sh" etcd)}
    export STRATA_ETCD XDG_STATE_HOME=$BATS_TEST_TMPDIR/state
    unset STRATA_AGENT
    net=127.$((RANDOM % 250 + 1)).$((RANDOM % 250))
    mkdir pi jobs
    strata init --new jobs
    strata -C jobs merge-state "$PWD/desk"
    "$MANY_COPIES" 1 2100 jobs/.strata
    try 0 -C desk cluster start --name desk --address "$net.1" --wait 2m
    try 0 -C pi cluster join "$(strata -C desk cluster invite pi --quiet)" --address "$net.2" --wait 2m
    once desk deploy

    strata -C desk merge-state "$PWD/jobs"
    same "$(folds_in desk)" 1
    strata -C desk count jobs +1
    patiently jobs_on_pi 2101
    (($(folds_in pi .strata) >= 1))

    strata -C pi fact set api port 2
    patiently port_on_desk 2
    try 0 -C desk fact get api port --json
    json '.data.pending | not'
    once pi deploy
    once desk deploy
    once desk another
    ran 2
}
