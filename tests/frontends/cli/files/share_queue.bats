#!/usr/bin/env bats
# share_queue.bats - `strata share` says what becomes of QUEUE.md, and can leave it a note.

load ../../../support/helpers
load ../../../support/remote_ledger
load ../../../support/share_command

queue() { put "$1/QUEUE.md" '# Queue' '' '- [ ] feed'; }

is_note() {
    same "$(cat "$1/QUEUE.md")" $'# Queue\n\n- [ ] feed'
    same "$(strata -C "$1" list --all --json | jq -c .data)" '[]'
}

@test "the preview announces the tasks, and a further machine cannot decline them" {
    queue a
    create
    has "$output" "rewrite QUEUE.md as a queue: its lines become tasks, and get numbers"

    try 3 -C b share "$HUB" --yes --no-adopt
    has "$stderr" "QUEUE.md is shared as a queue already"
    try 0 -C b share "$HUB" --dry-run
    has "$output" "rewrite QUEUE.md as the shared queue"
}

@test "--no-adopt holds for a machine with its own copy, and for later runs" {
    queue a && queue b
    create --no-adopt
    join
    try 0 -C a share --yes
    is_note a
    is_note b
}

@test "a no at the terminal leaves the queue a note" {
    queue a
    run script -qec "$STRATA -C a share $HUB --name a" /dev/null <<<$'y\nn'
    same "$status" 0
    has "$output" "Make tasks of the lines of QUEUE.md?"
    is_note a
}

@test "a queue that was shared as a note stays one, until each machine adopts it" {
    put a/QUEUE.md '# Queue' '' '- [x] feed' '  Status: blocked'
    create
    has "$output" '--adopt --file QUEUE.md` on each machine'
    queue a
    try 0 -C a share --yes
    is_note a
    try 0 -C a view add queue --adopt --file QUEUE.md
}
