#!/usr/bin/env bats
# v10-merge-bases.bats - a merge with two bases, in a new folder and in one that 0.9.0 has set up.

load ../support/helpers
load ../support/remote_ledger
load ../support/share_command

commit_line() { # commit_line FOLDER LINE
    echo "- $2" >>"$1/today.md"
    syncs "$1"
    git -C "$1" commit -qam "$2"
}

@test "a merge with two bases keeps a committed line, once share has run again" {
    find_old 0.9.0
    put a/today.md '# Today' '' '- opened the shop'
    STRATA=$old create
    git -C a commit -qm begin && git -C a push -q
    join
    run strata -C a doctor
    has "$output" "a merge with two bases"
    create
    is_complete a

    commit_line a 'baked the rye'
    git -C a push -q origin HEAD:first
    syncs b
    commit_line b 'ordered flour'
    git -C b push -q origin HEAD:second
    syncs a
    git -C b fetch -q && git -C b merge -q --no-edit origin/first && git -C b push -q
    git -C a commit -qam received && git -C a fetch -q && git -C a merge -q --no-edit origin/second

    commit_line a 'closed the till'
    git -C a pull -q --no-rebase --no-edit
    same "$(git -C a merge-base --all HEAD^1 HEAD^2 | wc -l)" 2
    syncs a b
    has "$(git -C a show HEAD:today.md)" till
    has "$(cat b/today.md)" till
}
