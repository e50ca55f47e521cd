#!/usr/bin/env bats
# queue_reverts.bats - `git revert` of a commit that changes a shared queue.

load ../../../support/beside_git

share_queue() {
    put a/QUEUE.md '- [ ] call' '- [ ] rent'
    share_notes
}

commit_edit() { # commit_edit SED
    sed -i "$1" a/QUEUE.md
    exchange
    publish a
}

tasks_are() { # tasks_are LIST
    local folder
    exchange
    for folder in a b; do
        same "$(strata -C $folder list --all | awk '{print $4, $3}' | sort | paste -sd,)" "$1"
        same "$(strata -C $folder pending --unseen)" "no unseen changes are listed"
    done
}

@test "a revert cancels the task that the commit has added" {
    share_queue
    commit_edit '/rent/a - [ ] shop'
    git -C a revert --no-edit HEAD
    tasks_are "call ready,rent ready,shop cancelled"
}

@test "a revert brings back a deleted task, and an old title" {
    share_queue
    commit_edit '/call/d; s/rent/lease/'
    git -C a revert --no-edit HEAD
    tasks_are "call ready,rent ready"
}

@test "a reverted tick counts once, also after a rebase and in other clones" {
    share_queue
    commit_edit '/rent/s/\[ \]/[x]/'
    web_appends '- milk'
    git -C a revert --no-edit HEAD
    tasks_are "call ready,rent ready"

    sed -i '/rent/s/\[ \]/[x]/' b/QUEUE.md
    exchange
    git -C a pull -q --rebase
    git -C a push -q
    pull b
    git clone -q "$HUB" c
    try 0 -C c share "$HUB" --yes --name c
    tasks_are "call ready,rent done"
}

@test "reverting an earlier commit keeps the later changes" {
    share_queue
    web_appends '- milk'
    pull a
    commit_edit '/rent/a - [ ] shop'
    commit_edit '/call/s/\[ \]/[x]/'
    git -C a revert --no-edit HEAD~
    tasks_are "call done,rent ready,shop cancelled"
}

@test "an edit that follows the revert counts too" {
    share_queue
    commit_edit '/rent/a - [ ] shop'
    git -C a revert --no-edit HEAD
    sed -i '/call/s/\[ \]/[x]/; /rent/a - [ ] cook' a/QUEUE.md
    tasks_are "call done,cook ready,rent ready,shop cancelled"
}

@test "a revert of a revert makes the change again" {
    share_queue
    commit_edit '/rent/s/\[ \]/[x]/'
    git -C a revert --no-edit HEAD
    tasks_are "call ready,rent ready"
    git -C a checkout QUEUE.md
    git -C a revert --no-edit HEAD
    tasks_are "call ready,rent done"
}

@test "a commit and its revert change nothing if Strata sees only their result" {
    share_queue
    sed -i '/call/d; /rent/a - [ ] shop' a/QUEUE.md
    commit a
    git -C a revert --no-edit HEAD
    tasks_are "call ready,rent ready"
}

@test "reverting a commit that only numbers a line keeps its task" {
    share_queue
    echo '- [ ] shop' >>a/QUEUE.md
    commit a
    commit_edit ''
    git -C a revert --no-edit HEAD
    tasks_are "call ready,rent ready,shop ready"
}

@test "a revert in a clone without Strata counts when it is pulled" {
    share_queue
    commit_edit '/rent/a - [ ] shop'
    pull web
    GIT_COMMITTER_EMAIL=web@example.org git -C web revert --no-edit HEAD
    git -C web push -q
    pull a
    pull b
    tasks_are "call ready,rent ready,shop cancelled"
}
