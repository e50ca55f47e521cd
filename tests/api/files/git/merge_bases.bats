#!/usr/bin/env bats
# merge_bases.bats - a Git merge with two bases in a shared folder.

load ../../../support/helpers
load ../../../support/remote_ledger
load ../../../support/share_command

commit_line() { # commit_line FOLDER LINE
    echo "- $2" >>"$1/today.md"
    syncs "$1"
    git -C "$1" commit -qam "$2"
}

@test "a merge with two bases keeps a committed line" {
    put a/today.md '# Today' '' '- opened the shop'
    create
    git -C a commit -qm begin && git -C a push -q
    join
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
