#!/usr/bin/env bats
# edit_then_pull.bats - an author edits received lines, and then pulls the commit that has them.

load ../../../support/helpers
load ../../../support/remote_ledger
load ../../../support/share_command

# `a` has the texts of b's commit, but not the commit. Git has an older base of old.md, and none of the others.
receive_uncommitted() {
    put a/old.md '- Train.'
    share_with_commits
    for name in old new short; do put "b/$name.md" '- Train.' '- The dentist is on Monday.' '- Plants.'; done
    put b/day.json '{"day":"Monday"}'
    put b/day.sh '#!/bin/sh' 'echo Monday'
    backup b
    syncs b a
}

edit() {
    sed -i s/Monday/Tuesday/ a/{old.md,new.md,day.json,day.sh}
    sed -i /Monday/d a/short.md
    mkdir edited
    cp a/{old.md,new.md,short.md,day.json,day.sh} edited
}

pull_keeps_edits() { # pull_keeps_edits [OPTION]
    git -C a pull -q --no-edit "$@"
    syncs a b a
    for file in edited/*; do
        diff "$file" "a/${file#*/}"
        diff "$file" "b/${file#*/}"
    done
    has "$(strata -C a pending)" "nothing is pending"
}

@test "uncommitted edits, and a fast-forward" {
    receive_uncommitted
    edit
    pull_keeps_edits
}

@test "uncommitted edits, and a rebase" {
    receive_uncommitted
    git -C a commit -q --allow-empty --only -m other
    edit
    pull_keeps_edits --rebase
}

@test "committed edits beside an uncommitted one, and a merge" {
    receive_uncommitted
    edit
    git -C a commit -qm edits new.md short.md day.json day.sh
    pull_keeps_edits --no-rebase
}

@test "the pull also brings a line that the author has not seen" {
    receive_uncommitted
    edit
    echo '- Rent.' | tee -a {b,edited}/{old,new,short}.md
    backup b
    pull_keeps_edits
}

@test "a commit after the pull does not keep a deleted file" {
    receive_uncommitted
    rm b/new.md
    echo more >>b/old.md
    syncs b a
    git -C a pull -q
    git -C a commit -qam auto
    syncs a
    [ ! -e a/new.md ]
    has "$(strata -C a pending)" "nothing is pending"
}

@test "a text that git restore has put back before the pull is no edit" {
    put a/old.md '- Train.'
    share_with_commits
    echo '- Rent.' >>a/old.md
    git -C a commit -qam rent
    syncs a b
    echo '- Plants.' >>b/old.md
    backup b
    syncs b a
    mkdir edited
    cp a/old.md edited
    git -C a restore old.md
    pull_keeps_edits --rebase
}

@test "a merge commit does not bring back a line whose removal was synced" {
    put a/old.md '- Train.'
    share_with_commits
    echo '- Milk.' >>b/old.md
    backup b
    syncs b a
    git -C a commit -q --allow-empty --only -m other
    strata -C a track --seen old.md --agent ann
    sed -i /Milk/d a/old.md
    strata -C a sync --agent ann
    mkdir edited
    cp a/old.md edited
    pull_keeps_edits --no-rebase
}

@test "the author changes the same lines again after the pull" {
    put a/old.md '- Train.' '- Plants.'
    share_with_commits
    sed -i s/Train/Bus/ b/old.md
    backup b
    echo '- [ ] Rent.' >>a/old.md
    git -C a pull -q
    sed -i 's/\[ \]/[x]/' a/old.md
    syncs a b
    diff b/old.md <(printf '%s\n' '- Bus.' '- Plants.' '- [x] Rent.')
    has "$(strata -C a pending)" "nothing is pending"
}

@test "an update in the middle of the pull does not make the edit undo the pulled change" {
    put a/old.md '- Train.' '- Plants.'
    share_with_commits
    sed -i s/Train/Bus/ b/old.md
    backup b
    echo '- Rent.' >>a/old.md

    # Git runs this hook before it applies the autostash.
    echo "'$STRATA' status >/dev/null" >>a/.git/hooks/post-merge
    mkdir edited
    put edited/old.md '- Bus.' '- Plants.' '- Rent.'
    pull_keeps_edits
}
