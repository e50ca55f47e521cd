#!/usr/bin/env bats
# staying_local.bats - exceptions, copies, credentials and ignore rules keep files on their machine.
# tests/engine/privacy/ has the names, and privacy_properties.py the orders of events.

load ../../../support/helpers
load ../../../support/shared_directory

setup_file() {
    make_hub
}

setup() {
    two_clones
}

stays() { # stays TEXT: no object on the remote has it
    git -C hub cat-file --batch-all-objects --batch >objects
    grep -qaF '"here"' objects
    run ! grep -qaF "$1" objects
}

adopted() {
    on "$1" track --json | jq -r '[.data.adopted_ignores[]? | "\(.replica):\(.file)"] | join(" ")'
}

@test "an exception covers a later folder and the copies of a file, until it is tracked again" {
    share ./ --all --except private --except USER.md
    for name in private/diary.md USER.md.bak.17 '#.env#' 'private copy/x.md'; do put "a/$name" salary; done
    put a/privateer.md ship
    syncs a b
    stays salary
    text_is b/privateer.md ship

    on a track private/
    on b track private
    syncs a b
    text_is b/private/diary.md salary
}

@test "the journal of a database is neither sent nor received" {
    printf 'SQLite format 3\0' | tee a/vectors >b/vectors
    put a/vectors-journal rows
    put a/vectors-wal rows
    share ./ --all
    stays rows

    on a track vectors-journal vectors-wal
    syncs a b
    same "$(echo b/vectors*)" b/vectors
}

@test "a data file with a word for credentials stays, is named once, and can be tracked by name" {
    share ./ --all
    put a/token_gmail.json refresh
    put a/token-notes.md prose
    has "$(on a sync 2>&1)" "token_gmail.json stays on this machine"
    put a/later.md 1
    same "$(on a sync 2>&1 | grep -c token_gmail)" 0
    stays token_gmail

    on a track token_gmail.json
    syncs a b
    text_is b/token-notes.md prose
    text_is b/token_gmail.json refresh
}

@test "a skipped folder with a tracked part is not listed as skipped" {
    put a/.claude/skills/x/SKILL.md 1
    put a/.claude/todo.md 1
    on a track ./ --all
    on a track .claude/skills/
    try 0 -C a track --json
    json '[.data.skipped[].file] == [".claude/todo.md"]'

    on a track .claude/
    try 0 -C a track --json
    json '.data | has("skipped") | not'
}

@test "ignore rules are adopted, also later ones, and stay until they are removed" {
    put a/.gitignore '# mine' private/
    put a/sub/.gitignore $'*.log\r' $'!keep.log\r'
    share ./ --all
    same "$(adopted b)" 'a:private/ a:/sub/**/*.log a:!/sub/**/keep.log'

    echo later.md >>a/.gitignore
    syncs a
    has "$(on b sync 2>&1)" "adopted 1 .gitignore rule"
    put a/.gitignore other.md
    syncs a b
    for name in private/door.md sub/x/a.log later.md; do put "b/$name" code; done
    for name in sub/keep.log top.log; do put "b/$name" fine; done
    syncs b a
    stays code
    cat a/sub/keep.log a/top.log
    [ ! -e b/.gitignore ]

    on b track private/
    on b track '!/sub/**/*.log'
    syncs b a b
    cat a/private/door.md
    has "$(on a track 2>&1)" "skipped (ignored by Git): sub/x/a.log"
    same "$(adopted b)" 'a:later.md a:other.md a:!/sub/**/keep.log'
}

@test "a negation undoes no rule of another replica, and a shared file still arrives" {
    put a/old.md shared
    on a track ./ --all
    put a/.gitignore old.md diary.md
    put b/.gitignore '!*.md'
    syncs a b
    on b track ./ --all
    put b/diary.md salary
    syncs b
    stays salary
    text_is b/old.md shared
}

@test "a file that was held from the start follows a new ignore rule" {
    share ./ --all
    put a/mine.md salary "ghp_$(printf 'A1b2%.0s' {1..9})"
    syncs a
    put a/.gitignore mine.md
    syncs a
    put a/mine.md salary
    syncs a
    stays salary
    same "$(problems a)" ""
}

@test "a .gitignore that is empty for a moment shares nothing" {
    put a/.gitignore diary.md
    put a/diary.md salary
    share ./ --all
    : >a/.gitignore
    syncs a
    stays salary
}

@test "an edit beside ignored files does not ask Git about them again" {
    put a/.gitignore private/
    put b/.gitignore '*.out'
    put a/day.md one
    share ./ --all
    put b/private/door.md 1
    put b/run.out 1
    put b/state.db 1
    GIT_TRACE=$PWD/first on b status
    grep -q check-ignore first

    sed -i.new s/one/two/ b/day.md
    rm b/day.md.new
    GIT_TRACE=$PWD/second on b sync
    grep -q push second
    run ! grep check-ignore second
}
