#!/usr/bin/env bats
# share_mishaps.bats - a shared folder whose setup fails, or whose files another process is updating.
# shellcheck disable=SC2154

load ../../../support/helpers
load ../../../support/remote_ledger
load ../../../support/share_command

@test "exceptions outlast a refused push" {
    put a/note.md one
    put a/diary.md 'Only here.'
    put hub/hooks/pre-receive '#!/bin/sh' 'exit 1'
    chmod +x hub/hooks/pre-receive
    run ! create --except diary.md
    has "$output" "the setup is not complete"
    rm hub/hooks/pre-receive
    create
    is_not_on_hub 'Only here.'
}

@test "exceptions outlast a kill before there is a workspace, also that of a queue" {
    put a/QUEUE.md '- [ ] [seq:1] water the plants'
    put b/QUEUE.md '- [ ] [seq:2] Only here.'
    put b/diary.md 'Only here.'
    create
    STRATA_DIE_AT=share.step run -137 "${STRATA_MORTAL:?}" -C b share "$HUB" --yes --except diary.md --except QUEUE.md
    join
    is_not_on_hub 'Only here.'
    same "$(cat b/QUEUE.md)" '- [ ] [seq:2] Only here.'
}

@test "a workspace whose creation was killed gets its coordinator in the next run" {
    local point
    for point in epoch.{begin,recorded,stored,page}:{1,2} segment.created:{1,2}; do
        echo "killed at $point"
        mkdir "$point"
        STRATA_DIE_AT=$point run -137 "${STRATA_MORTAL:?}" -C "$point" init
        try 0 -C "$point" init
        try 0 -C "$point" --agent ann once --key mail -- true
    done

    STRATA_DIE_AT=epoch.recorded:2 STRATA=$STRATA_MORTAL run ! create
    create
}

@test "a further exception counts before the folder is read" {
    put a/note.md one
    create
    put a/diary.md 'Only here.'
    create --except diary.md
    is_not_on_hub 'Only here.'
}

@test "an exception may have brackets in its name, and tracking the file ends it" {
    put 'a/tax [2026].md' 'Only here.'
    put 'a/tax 2.md' two
    git init -q a
    strata -C a init --name a
    create --except 'tax [2026].md'
    is_not_on_hub 'Only here.'
    strata -C a track 'tax [2026].md'
    syncs a
    join
    diff -r -x .git a b
}

# Another process has the lock of the files during the save, and for two more seconds.
save_while_busy() { # save_while_busy LINE
    rm -f locked
    flock a/.git/strata/views/lock sh -c 'touch locked; sleep 2' 3>&- &
    eventually test -e locked
    echo "$1" >>a/note.md
}

@test "sync, backup and uninit wait for a process that is updating the files" {
    put a/note.md one
    create
    join
    save_while_busy two
    syncs a b
    cmp a/note.md b/note.md

    save_while_busy 'for the backup'
    strata -C a backup "$PWD/state.tgz"
    grep -a -q 'for the backup' <(tar xzOf state.tgz)

    save_while_busy four
    strata -C a uninit
    syncs a b
    cmp a/note.md b/note.md
}

@test "if that process does not finish, they say so, and other records still travel" {
    put a/note.md one
    create
    join
    strata -C a fact set api port 8080
    echo two >>a/note.md
    local blocked=(flock -o a/.git/strata/views/lock "$STRATA" -C a)

    run ! "${blocked[@]}" sync
    has "$output" "the latest edits may not have been sent"
    run -0 "${blocked[@]}" backup "$PWD/state.tgz" --wait 1s
    has "$output" "may lack the latest edits"
    syncs b
    same "$(strata -C b fact get api port)" 8080

    run ! "${blocked[@]}" uninit --wait 1s
    strata -C a uninit
    syncs a b
    cmp a/note.md b/note.md
}
