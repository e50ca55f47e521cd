#!/usr/bin/env bats
# pull_then_edit.bats - a pull brings a line, and an author saves the file at once.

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
    same "$(strata -C a pending --json | jq -r '.data.cases[].evidence.problem')" guessed
    has "$(strata -C a pending --unseen)" "they were kept"

    sed -i /Monday/d a/notes.md
    strata -C a track notes.md
    syncs a b
    [ "$(grep -c Monday b/notes.md)" = 0 ]
    has "$(strata -C a pending)" "nothing is pending"
}

notes_read() { # notes_read LINE...: on both machines, and nothing is pending
    syncs a b
    diff a/notes.md <(printf '%s\n' "$@")
    diff a/notes.md b/notes.md
    has "$(strata -C a pending)" "nothing is pending"
}

@test "a corrected line stays corrected" {
    pull_new_line
    sed -i s/Monday/Tuesday/ a/notes.md
    notes_read '- Train.' '- Plants.' '- The dentist is on Tuesday.'
}

@test "a save from before the pull keeps the pulled line, with a question" {
    pull_new_line
    put a/notes.md '- Train.' '- Plants.' '- Rent.'
    keeps_line_and_asks
    grep -q Rent b/notes.md
}

@test "a deleted line of a new file stays deleted" {
    share_with_commits
    put b/notes.md '- Train.' '- Plants.' '- The dentist is on Monday.'
    syncs b
    backup b
    git -C a pull -q
    sed -i /Monday/d a/notes.md
    notes_read '- Train.' '- Plants.'
}

@test "a line that the pull has removed can be written again" {
    put a/notes.md '- Train.' '- Plants.'
    share_with_commits
    put b/notes.md '- Train.'
    backup b
    git -C a pull -q
    echo '- Plants.' >>a/notes.md
    notes_read '- Train.' '- Plants.'
}

@test "edits that followed the pulled commit survive an edit of another line" {
    for name in undone changed restored; do put "a/$name.md" '- Dentist: Monday.' '- Plants.' '- Train.'; done
    for name in undone changed; do put "a/$name.json" '{"day":"Monday","by":"Train"}'; done
    share_with_commits
    sed -i s/Monday/Friday/ b/{undone,changed}.*
    sed -i /Monday/d b/restored.md
    backup b
    sed -i s/Friday/Monday/ b/undone.*
    sed -i s/Friday/Sunday/ b/changed.*
    cp a/restored.md b
    syncs b

    mkdir expected
    cp b/{undone,changed,restored}.* expected
    git -C a pull -q
    sed -i s/Train/Bus/ {a,expected}/{undone,changed,restored}.*
    syncs a b
    for file in expected/*; do
        diff "$file" "a/${file#*/}"
        diff "$file" "b/${file#*/}"
    done
    has "$(strata -C a pending)" "nothing is pending"
}

drop_pulled_key() { # drop_pulled_key [GIT OPTION...]
    put a/day.json '{"by":"Train"}'
    share_with_commits
    put b/day.json '{"by":"Train","day":"Monday"}'
    backup b
    git -C a "$@" pull -q
    put a/day.json '{"by":"Bus"}'
    syncs a b
    same "$(strata -C a pending --json | jq -r '.data.cases[].evidence.problem')" guessed
}

@test "a save that lacks a pulled key of JSON keeps it, with a question" {
    drop_pulled_key
    jq -e '. == {by: "Bus", day: "Monday"}' b/day.json
}

@test "without the hooks, that key returns too" {
    drop_pulled_key -c core.hooksPath=/dev/null
    jq -e '. == {by: "Bus", day: "Monday"}' b/day.json
}
