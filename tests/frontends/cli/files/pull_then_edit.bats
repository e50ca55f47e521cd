#!/usr/bin/env bats
# pull_then_edit.bats - a pull brings a line, and an author saves the file before Strata has looked at it.

load ../../../support/helpers
load ../../../support/remote_ledger
load ../../../support/share_command

pull_new_line() {
    put a/notes.md '- Train.' '- Plants.'
    share_with_commits
    echo '- The dentist is on Monday.' >>b/notes.md
    backup b
    git -C a pull -q
}

keeps_line_and_asks() {
    syncs a b
    grep -q Monday a/notes.md
    diff a/notes.md b/notes.md
    has "$(strata -C a pending)" "an entry was dropped or came back"
    has "$(strata -C a pending --unseen)" "a pull had just brought"

    sed -i /Monday/d a/notes.md
    strata -C a track notes.md
    syncs a b
    [ "$(grep -c Monday b/notes.md)" = 0 ]
    has "$(strata -C a pending)" "nothing is pending"
}

@test "a changed line returns only with a question" {
    pull_new_line
    sed -i s/Monday/Tuesday/ a/notes.md
    keeps_line_and_asks
    grep -q Tuesday b/notes.md
}

@test "a deleted line returns only with a question" {
    pull_new_line
    sed -i /Monday/d a/notes.md
    keeps_line_and_asks
}

@test "an edit that keeps the pulled line raises no question" {
    pull_new_line
    sed -i s/Train/Bus/ a/notes.md
    echo '- Rent.' >>b/notes.md
    syncs b a b
    diff b/notes.md <(printf '%s\n' '- Bus.' '- Plants.' '- The dentist is on Monday.' '- Rent.')
    has "$(strata -C a pending)" "nothing is pending"
}
