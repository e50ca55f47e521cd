#!/usr/bin/env bats
# rule_store.bats - the rules that keep files local count in all worktrees of a replica.
# shellcheck disable=SC2154

load ../../../support/helpers
load ../../../support/remote_ledger
load ../../../support/shared_folders

setup_file() {
    make_hub
}

setup() {
    begin_folders
    mkdir a/notes
    for file in USER notes/one notes/two; do echo "public $file" >"a/$file.md"; done
    share_folders a
    git -C a commit -qm setup .strata-ledger
}

teardown() {
    end_folders
}

add_worktree() {
    git -C a worktree add -q "$TOP/$1"
    strata -C "$1" status
}

is_on_hub() {
    git -C hub cat-file --batch-all-objects --batch | grep -qa "$1"
}

@test "a worktree follows later exceptions, apart from a file that is tracked by name" {
    add_worktree tree
    strata -C a track notes/two.md --except USER.md --except notes
    strata -C tree append USER.md salary
    echo salary >>tree/notes/one.md
    echo weather >>tree/notes/two.md
    syncs tree
    is_on_hub weather

    strata -C a untrack notes/two.md
    echo salary >>tree/notes/two.md
    syncs tree a
    run ! is_on_hub salary
}

@test "an exception begins and ends in any worktree" {
    add_worktree tree
    strata -C tree track --except USER.md --except notes
    add_worktree later
    [ ! -e later/USER.md ]
    echo salary | tee -a {a,tree}/notes/one.md
    echo weather >>a/USER.md
    syncs tree a
    run ! is_on_hub weather

    strata -C tree track USER.md
    syncs a
    is_on_hub weather
    run ! is_on_hub salary
    same "$(cat a/.git/info/strata-exceptions)" notes/
}

@test "a lost line ends no exception, and a store that cannot be written has a fallback" {
    add_worktree tree
    strata -C a track --except USER.md
    : >a/.git/info/strata-exceptions
    echo salary | tee -a a/USER.md
    echo weather >>a/notes/two.md
    syncs a
    same "$(cat a/.git/info/strata-exceptions)" USER.md

    rm a/.git/info/strata-exceptions
    mkdir a/.git/info/strata-exceptions
    strata -C a track --except notes
    echo salary | tee -a tree/{USER,notes/one}.md
    syncs tree
    run ! is_on_hub salary
}

@test "a worktree's pattern follows the replica's ignore rules, until track ends one" {
    strata -C a track '**/*.md'
    add_worktree tree
    printf '%s\n' 'diary*' '!diary-public.md' 'draft*' >a/.gitignore
    syncs a
    sed -i /draft/d a/.gitignore
    echo sketch >a/draft-main.md
    syncs a
    echo salary >tree/diary.md
    echo outline >tree/draft.md
    echo weather >tree/diary-public.md
    syncs tree
    is_on_hub weather
    run ! is_on_hub 'outline\|sketch'

    strata -C tree track '!draft*'
    syncs tree a
    is_on_hub outline
    is_on_hub sketch
    run ! is_on_hub salary
}

@test "--except with a wildcard shares nothing" {
    mkdir -p a/private/{bank,doctor}
    echo private/ >a/.gitignore
    echo salary | tee a/private/{diary,health,bank/list,doctor/list}.md
    cd a
    try 2 track --except private/*
    has "$stderr" "private/diary.md would be shared"
    try 2 track ./ --all --except private/*/
    try 2 track --except private/*/list.md ./
    try 2 track --except private/*.md

    try 0 track --except notes/one.md notes
    try 0 track --except notes notes/two.md
    try 0 track USER.md --except later.md
    cd ..
    syncs a
    run ! is_on_hub salary
}

@test "a job's sync does not send its edit of an excepted file" {
    git -C a commit -qm notes
    git -C a push -q origin HEAD:main
    git clone -q hub job
    strata -C job init --ephemeral --yes
    strata -C job track --except USER.md
    echo salary >>job/USER.md
    echo weather >>job/notes/one.md
    syncs job
    is_on_hub weather
    run ! is_on_hub salary
}
