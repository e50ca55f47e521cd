#!/usr/bin/env bats
# stopped_git.bats - Strata does not stop a rebase, and tells of a rebase or merge that has stopped.

load ../../../support/beside_git

# `a` commits a line that has arrived, and `b` deletes that file.
stop_a_pull() { # stop_a_pull PULL OPTION
    put a/trip.md '- ferry'
    share_notes
    echo '- tent' >>b/trip.md
    syncs b a
    commit a
    rm b/trip.md
    publish b
    run ! git -C a pull -q "$1"
}

stopped_items() {
    strata -C a pending --json | jq -c '[.data.cases[] | select(.subject == "git-stopped").evidence.operation]'
}

@test "what arrives during a rebase is written after it" {
    put a/notes.md '- train'
    put a/old.md '- old'
    share_with_commits '- [ ] water the plants'
    strata -C a add 'buy stamps'
    commit a
    strata -C b add 'call the dentist'
    echo '- rent' >>b/notes.md
    put b/new.md '- milk'
    rm b/old.md
    syncs b

    git -C a rebase -q --exec "'$STRATA' sync && git diff --exit-code HEAD && test ! -e new.md" HEAD^
    exchange
    grep -q dentist a/QUEUE.md
    diff -r -x '.*' -x QUEUE.md a b
    nobody_asks
}

@test "status names a stopped rebase at once, the files sync after a minute, and it is an item after an hour" {
    stop_a_pull --rebase
    echo '- rent' >>b/notes.md
    syncs b
    try 0 -C a status
    has "$output" "middle of a rebase"
    try 0 -C a lock turn -- true
    has "$stderr" "did not follow"
    run ! grep -q rent a/notes.md

    touch -d '-2 minutes' a/.git/rebase-merge/head-name
    exchange
    grep -q rent a/notes.md
    same "$(stopped_items)" '[]'

    touch -d '-61 minutes' a/.git/rebase-merge/head-name
    same "$(stopped_items)" '["rebase"]'
    asks_about a 'git add -u && git rebase --continue'
    rm -f a/trip.md
    (cd a && git add -u && GIT_EDITOR=true git rebase --continue)
    backup a --rebase
    exchange
    notes_have_gained '- rent'
    nobody_asks
}

@test "the same holds for a stopped merge" {
    stop_a_pull --no-rebase
    try 0 -C a status --json
    json '.data.warnings | any(.kind == "git_stopped")'
    same "$(stopped_items)" '[]'

    touch -d '-61 minutes' a/.git/MERGE_HEAD
    same "$(stopped_items)" '["merge"]'
    asks_about a 'git merge --abort'
    git -C a merge --abort
    same "$(stopped_items)" '[]'
}

@test "an autostash that conflicts with a deletion does not block later pulls" {
    share_notes
    git -C a rm -q notes.md
    publish a
    echo '- rent' >>b/notes.md
    pull b
    exchange
    asks_about b notes.md
    pull b
    notes_have_gained '- rent'
}
