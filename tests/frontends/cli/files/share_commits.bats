#!/usr/bin/env bats
# share_commits.bats - which commits a task in a shared folder still needs.

load ../../../support/helpers
load ../../../support/remote_ledger
load ../../../support/share_command

share_two_tasks() {
    put a/note.md one two three
    put a/old.md old
    put a/QUEUE.md '- [ ] base'
    create
    join
    strata -C a add top --after 1
}

finish_first() { # finish_first FOLDER
    git -C "$1" add -A
    git -C "$1" commit -qm work
    git -C "$1" push -q origin HEAD
    STRATA_AGENT=ann strata -C "$1" 'done' 1
    syncs a b
}

lacks() { # lacks COUNT: of commits, in b
    try 0 -C b show 2 --json
    json ".data.title == \"top\" and (.data.missing_commits | length) == $1"
}

@test "no merge is advised for work that has arrived, before or after a fetch" {
    share_two_tasks
    echo four >>a/note.md
    printf '\0picture' >a/chart.png
    touch a/empty.md
    finish_first a
    lacks 0
    git -C b fetch -q
    lacks 0
    STRATA_AGENT=bob try 0 -C b next
    hasnt "$output" "git merge"
}

@test "a deletion and a merged text have arrived, even after later edits" {
    share_two_tasks
    git -C a commit -qam start && git -C a push -q
    syncs a b
    git -C b fetch -q && git -C b reset -q '@{upstream}'
    rm a/old.md
    echo four >>a/note.md
    sed -i '1i zero' b/note.md
    syncs a b a
    finish_first a
    sed -i /four/d b/note.md
    git -C b fetch -q
    lacks 0
}

@test "a commit with a file that is not shared is missing" {
    share_two_tasks
    put a/.editorconfig 'root = true'
    finish_first a
    git -C b fetch -q
    lacks 1
}

@test "a commit whose text was never shared is missing" {
    share_two_tasks
    git -C a commit -qam start && git -C a push -q
    git clone -q -b "$(git -C a branch --show-current)" hub c
    git -C c checkout -qb side
    strata -C c init --name c
    echo four >>c/note.md
    finish_first c
    syncs c b
    lacks 1
    git -C b fetch -q
    lacks 1
}
