#!/usr/bin/env bats
# spare_rules.bats - the rules that keep files local outlast the state directory.

load ../../../support/helpers
load ../../../support/remote_ledger
load ../../../support/shared_folders

setup_file() {
    make_hub
}

setup() {
    begin_folders
    mkdir a/notes
    echo public | tee a/USER.md a/notes/old.md
    share_folders a b
}

teardown() {
    end_folders
}

# Gives `b` each kind of rule. The ignore rules then lose their lines.
add_rules() {
    strata -C b track --except later --except notes
    strata -C b untrack USER.md
    echo theirs.md >a/.gitignore
    echo ours.md >b/.gitignore
    syncs a b
    rm a/.gitignore b/.gitignore
    syncs a b
    echo salary | tee -a b/{USER,ours,theirs,notes/old,notes/new}.md
}

rules_hold() {
    mkdir b/later
    echo salary >b/later/diary.md
    echo weather >b/news.md
    syncs b
    git -C hub cat-file --batch-all-objects --batch >objects
    grep -qa weather objects
    run ! grep -qa salary objects
}

@test "newer rules hold after an old copy of the state is put back" {
    cp -a b/.git/strata monday
    add_rules
    mv b/.git/strata tuesday
    cp -a monday b/.git/strata
    rules_hold
}

@test "newer rules hold after restore --replace" {
    strata -C b backup "$TOP/monday.tar.gz"
    add_rules
    person 0 -C b restore "$TOP/monday.tar.gz" --replace
    rules_hold
}

@test "after a rollback of the whole folder, the remote brings back a newer ignore rule" {
    cp -a b monday
    echo diary.md >b/.gitignore
    syncs b
    mv b tuesday
    mv monday b
    strata -C b sync --yes
    strata -C b track --except later
    echo salary >b/diary.md
    rules_hold
}

@test "the preview knows a rule whose line was deleted after uninit" {
    echo diary.md | tee b/.gitignore b/diary.md
    strata -C b uninit
    rm b/.gitignore
    try 0 -C b share --dry-run
    has "$output" "has lost: diary.md"
}

@test "rules hold when the machine joins anew, and the preview says so" {
    add_rules
    strata -C b uninit
    mv b/.git/strata earlier
    try 0 -C b share --name attic --dry-run
    hasnt "${output,,}" "leaves this machine"
    strata -C b share --name attic --yes
    rules_hold
}

@test "share ends no rule, and its preview agrees" {
    add_rules
    strata -C b uninit
    strata -C b track ./
    try 0 -C b share --dry-run
    has "$output" "has lost: ours.md"
    strata -C b share --yes
    rules_hold
}

@test "the stored spare copies count, until track ends their rules" {
    printf 'diary.md\r\n\n' >b/.git/info/strata-exceptions
    printf 'former\t*.txt\n' >b/.git/info/strata-ignore-rules
    echo salary | tee b/diary.md b/a.txt
    syncs b a
    [ ! -e a/diary.md ]
    [ ! -e a/a.txt ]

    strata -C b track diary.md ./
    echo more | tee b/diary.md b/b.txt
    syncs b a
    same "$(cat a/diary.md a/b.txt)" $'more\nmore'
}
