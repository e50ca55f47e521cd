#!/usr/bin/env bats
# run.bats - `strata run` on two clones whose ledger is on a Git remote, of which one dies.
# shellcheck disable=SC2016,SC2154

load ../../../../support/helpers
load ../../../../support/remote_ledger
load ../../../../support/clock
load ../../../../support/confined

WORK='echo work >>"task-$STRATA_TASK"'
COMMIT="$WORK; git add .; git commit -qm work"

setup_file() {
    make_hub
}

setup() {
    use_fake_clock
    begin_clones
    person 0 coordinator move --to-remote origin --yes
    unset STRATA_AGENT

    # Kills all processes that run_on has started for a clone. It is cut off first, so none has last words.
    # The script must outlive the attempt that starts it, so it drops that attempt's mark (process_mark.h).
    cat >"$TOP/die" <<'END'
#!/bin/sh
[ -z "$MACHINE" ] || exec env -u MACHINE prlimit --locks=unlimited setsid -w "$0" "$MACHINE"
git -C "$1" config remote.origin.url "$1/nowhere"
kill -9 $(grep -lsxzF "MACHINE=$1" /proc/[0-9]*/environ | cut -d/ -f3) 2>/dev/null
touch "$1.dead"
END
    chmod +x "$TOP/die"
}

teardown() {
    "$TOP/die" "$TOP/a"
    "$TOP/die" "$TOP/b"
    tail -n 40 "$TOP"/*.log || true
    end_clones
}

plan() { # plan TASKS [RULE...]
    person 0 rules --land origin/main --check true "${@:2}"
    person 0 rules --save
    git add .strata.yaml
    git commit -qm rules
    git push -q
    for i in $(seq "$1"); do
        strata add -q "task $i"
    done
    strata sync -q
}

run_on() { # run_on CLONE SCRIPT [OPTION...]: in the background
    on "$1"
    (
        code=0
        MACHINE=$TOP/$1 timeout -k 5 300 "$STRATA" run --rules-hash "$(git hash-object .strata.yaml)" "${@:3}" -- sh -c "$2" || code=$?
        echo "$code" >"$TOP/$1.exit"
    ) </dev/null &>"$TOP/$1.log" 3>&- &
}

start_b() { # start_b SCRIPT [OPTION...]
    clone b
    allow_background
    XDG_STATE_HOME=$TOP/state-of-b run_on b "$@"
}

# Time passes only while nothing is pushed, so that `b` keeps its own leases. Its requests have their
# deadlines on another clock.
b_finishes() { # b_finishes TASKS
    local before
    until [ -s "$TOP/b.exit" ]; do
        before=$(tip)
        sleep 1.5
        [ "$(tip)" != "$before" ] || pass_time 76 "$STRATA_SUSPENDED"
    done
    same "$(cat "$TOP/b.exit")" 0
    all_have_landed "$1"
}

all_have_landed() { # all_have_landed TASKS: each once, as a new clone sees it
    clone c
    same "$(cat task-* | wc -l)" "$1"
    same "$(strata list --all --json | jq '[.. | objects | select(.state? == "done")] | length')" "$1"
}

b_takes_over() { # b_takes_over SCRIPT
    patiently test -e "$TOP/a.dead"
    start_b "$1"
    b_finishes 1
}

dies_at() { # dies_at POINT
    STRATA_DIE_AT=$1 STRATA_THERE=$TOP/die run_on a "$WORK"
}

@test "two clones share a plan of 20 tasks, and one dies with a claim" {
    plan 20
    allow_background
    run_on a 'echo >>"$TOP/of-a"; until [ -e "$TOP/of-b" ]; do sleep 0.1; done
        [ "$(wc -l <"$TOP/of-a")" -lt 3 ] || "$TOP/die"; '"$WORK"
    start_b 'echo >>"$TOP/of-b"
        until [ "$(wc -l <"$TOP/of-b")" -lt 8 ] || [ -e "$TOP/a.dead" ]; do sleep 0.1; done; '"$WORK" --jobs 2
    patiently test -e "$TOP/a.dead"
    b_finishes 20
}

@test "the prompt says that a dead machine's edits are not here" {
    plan 1
    run_on a "$WORK"'; "$TOP/die"'
    b_takes_over 'cat >"$TOP/prompt"; '"$WORK"
    grep "on that machine and not here" "$TOP/prompt"
}

@test "a machine dies between the ledger's finish and its record" {
    plan 1
    run_on a "$COMMIT"'; STRATA_DIE_AT=git.pushed STRATA_THERE=$TOP/die "$STRATA" done "$STRATA_TASK"'
    b_takes_over false
}

@test "a machine dies after the hand-in, with the landing lock" {
    plan 1
    dies_at land:locked
    b_takes_over false
}

@test "a machine dies after moving the target" {
    plan 1
    dies_at land:moved
    b_takes_over false
}

@test "a machine dies after deleting the pin" {
    plan 1
    dies_at land:unpinned
    b_takes_over false
}

@test "a commit that died with its machine is made again, and that uses no attempt" {
    plan 1 --attempts 1
    git -C "$TOP/hub" config receive.hideRefs refs/strata-landing/
    run_on a "$COMMIT"'; STRATA_DIE_AT=git.pushed STRATA_THERE=$TOP/die "$STRATA" done "$STRATA_TASK"'
    b_takes_over "$WORK"
    has "$(cat "$TOP/b.log")" "never pushed"
}

@test "a run has pushed its last records when it exits" {
    strata add -q one
    try 0 run -- true
    clone b
    has "$(strata fact get '#1' state)" "done"
}

@test "a worker's checkpoints wait for the renewal" {
    strata add -q one
    try 0 work --agent ann --wait 0s -- sh -c 'for i in 1 2 3 4 5; do echo $i >"$STRATA_CHECKPOINT"; sleep 0.6; done'
    [ "$(git -C "$TOP/hub" log -p "$LEDGER_REF" | grep -c '^+.*"claim-checkpoint"')" -le 2 ]
    same "$(strata fact get '#1' checkpoint)" 5
}

@test "the proposed target is the remote's branch, and a local one gets a warning" {
    strata add -q one
    run script -qec "$STRATA run -- true" /dev/null <<<n
    has "$output" origin/main
    person 0 rules --land main
    try 0 run -- true
    has "$stderr" "strata rules --land origin/main"
}

@test "agents of the same name in two clones are two agents" {
    export STRATA_AGENT=shop
    strata add -q one
    strata add -q two
    strata next
    clone b
    try 5 claim 1
    hasnt "$stderr" "you have already claimed it"
    try 3 "done" 1
    try 0 next
    try 0 "done" 2
    same "$(strata fact get '#2' state)" "done"
}

@test "a sandboxed agent that cannot reach the remote gets its entries through" {
    needs_bubblewrap
    plan 1 --confine --confine-read "$STRATA" --attempts 1
    allow_background
    run_on a 'set -e; if git ls-remote "$TOP/hub"; then exit 1; fi
        "$STRATA" checkpoint "$STRATA_TASK" --data half
        "$STRATA" once --key mail -- true
        '"$COMMIT"'; "$STRATA" done "$STRATA_TASK" --result inside'
    patiently test -s "$TOP/a.exit"
    all_have_landed 1
    same "$(strata fact get '#1' checkpoint) $(strata fact get '#1' result)" "half inside"
    same "$(strata op show mail --json | jq -r .data.state)" committed
}

@test "a sandboxed command does not start the background process" {
    plan 1
    allow_background
    STRATA_CONFINED=$PWD strata fact set shop state open
    [ ! -e .git/strata/strong/git/background.lock ]
    strata fact set shop state closed
    [ -e .git/strata/strong/git/background.lock ]
}
