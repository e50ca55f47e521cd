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

share_task_with_note() {
    put a/QUEUE.md '# Queue' '' '- [ ] rent' '  - 900 a month' '- [ ] milk'
    create
    join
    syncs a b a
}

has_notes() { # has_notes TEXT...: on both machines, in the file and in the task, and nothing is pending
    for machine in a b; do
        same "$(strata -C $machine pending --json | jq -c .data.cases)" '[]'
        for text; do
            same "$(grep -c "$text" $machine/QUEUE.md)" 1
            has "$(strata -C $machine show 1)" "$text"
        done
    done
}

@test "notes that two machines write below one task merge as in a plain note" {
    share_task_with_note
    sed -i '/900/a\  - ask the landlord' a/QUEUE.md
    sed -i '/900/a\  - due on Friday' b/QUEUE.md
    syncs a b a b
    has_notes '900 a month' 'ask the landlord' 'due on Friday'

    sed -i 's/900/950/' a/QUEUE.md
    sed -i '/milk/i\  - pay by transfer' b/QUEUE.md
    syncs a b a b
    has_notes '950 a month' 'pay by transfer'
    run ! grep 900 <(strata -C a show 1 --json | jq .data.data)
}

@test "a task's text that a command has set, and the file lacks, stays a conflict" {
    share_task_with_note
    sed -i '/900/a\  - ask the landlord' a/QUEUE.md
    try 0 -C b update 1 --data 'we have moved out'
    syncs a b a b
    has "$(strata -C a pending)" 'we have moved out'
    has "$(strata -C b pending)" 'ask the landlord'
}
