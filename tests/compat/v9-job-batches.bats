#!/usr/bin/env bats
# v9-job-batches.bats - a job's batch of files, beside the real 0.7.0 and 0.8.0.
# shellcheck disable=SC2154

load ../support/helpers
load ../support/remote_ledger

setup_file() {
    make_hub
}

teardown() {
    end_clones
}

reads_a_batch() { # reads_a_batch VERSION
    find_old "$1"
    begin_clones
    destroy a
    STRATA=$old clone a
    STRATA=$old move_ledger 0
    mkdir notes
    for name in edited deleted renamed; do echo "$name" >"notes/$name.md"; done
    "$old" track notes/
    "$old" sync

    job worker --ephemeral
    strata track notes/
    echo more | tee -a notes/edited.md >notes/new.md
    rm notes/deleted.md
    mv notes/renamed.md notes/moved.md
    local before
    before=$(pushes)
    strata sync
    same "$(pushes)" $((before + 1))

    on a
    "$old" sync
    diff -r notes ../worker/notes
    same "$("$old" status --json | jq .data.digest)" "$(strata -C ../worker status --json | jq .data.digest)"
    STRATA=$old try 0 doctor

    echo back >>notes/new.md
    "$old" sync
    on worker
    strata sync
    same "$(xargs <notes/new.md)" "more back"
}

@test "0.7.0 reads a job's batch, and edits its files" {
    reads_a_batch 0.7.0
}

@test "0.8.0 reads a job's batch, and edits its files" {
    reads_a_batch 0.8.0
}

@test "a new job replaces the clone that a job of 0.8.0 has left, and its cleaning deletes nothing" {
    find_old 0.8.0
    begin_clones
    move_ledger 0
    mkdir notes
    echo kept >notes/note.md
    strata track notes/
    strata sync

    CI_JOB_ID=1 STRATA=$old job runner --ephemeral
    "$old" track notes/
    git clean -qffdx
    CI_JOB_ID=2 try 0 init --ephemeral --json
    json .data.created
    strata sync

    on a
    strata sync
    same "$(cat notes/note.md)" kept
}
