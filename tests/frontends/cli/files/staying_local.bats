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
    # The texts differ, so only its name can keep a copy here.
    for name in private/diary.md USER.md.bak.17 '#.env#' 'private copy/x.md'; do put "a/$name" "salary in $name"; done
    put a/privateer.md ship
    syncs a b
    stays salary
    text_is b/privateer.md ship

    on a track private/
    on b track private
    syncs a b
    text_is b/private/diary.md "salary in private/diary.md"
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

@test "guesses beyond the first few are counted" {
    share ./ --all --except diary.md
    for name in {1..9}/key.csv keys/a.json diary-2.md; do put "a/$name" 1; done
    has "$(on a sync 2>&1)" '7 more files stay on this machine; `strata track` lists'
    has "$(on a track 2>&1)" "skipped (named like a copy of a local file): diary-2.md"
}

@test "a name with a word for credentials that was shared is shared again after its deletion" {
    share ./ --all
    put a/token_usage.json 1
    on a track token_usage.json
    on a track ./
    syncs a b
    rm a/token_usage.json
    syncs a b
    [ ! -e b/token_usage.json ]
    put a/token_usage.json 2
    syncs a b
    text_is b/token_usage.json 2
}

@test "an exception outside the tracked directory gets a warning" {
    put a/memory/day.md 1
    has "$(on a track memory/ --except h2.md 2>&1)" "--except h2.md keeps nothing in memory/ local"
    same "$(on a track memory/ --except ./memory/h2.md 2>&1 | grep -c 'keeps nothing')" 0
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
    has "$(on b sync 2>&1)" "adopted 1 .gitignore rule of other replicas, such as"
    put a/.gitignore other.md
    syncs a b
    for name in private/door.md sub/x/a.log later.md; do put "b/$name" code; done
    for name in sub/keep.log top.log; do put "b/$name" fine; done
    syncs b a
    stays code
    cat a/sub/keep.log a/top.log
    [ ! -e b/.gitignore ]

    on b track private/
    same "$(on b track '!/sub/**/*.log' 2>/dev/null)" ""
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

@test "a line that .gitignore has lost keeps files local, says so once, and goes with track DIR/" {
    put a/.gitignore diary.md '*.log' private/
    for name in sub/diary.md run.log private/x.md; do put "a/$name" salary; done
    share ./ --all
    put a/.gitignore '*.log' private/
    has "$(on a sync 2>&1)" "sub/diary.md stays on this machine (ignored by a line that .gitignore has lost); to share it, run: strata track ./"
    rm a/.gitignore
    put a/sub/new.log salary
    same "$(on a sync 2>&1 | grep -c diary)" 0
    stays salary

    on a track private/
    syncs a b
    text_is b/private/x.md salary
    [ ! -e b/run.log ]
    on a track ./
    syncs a b
    text_is b/sub/diary.md salary
}

@test "a .gitignore above the tracked directory is kept too, but not sent" {
    put a/.gitignore '*.draft.md' elsewhere
    put a/memory/day.md 1
    share memory/
    git -C a stash -q -u -- .gitignore
    put a/memory/x.draft.md salary
    syncs a
    stays salary
    stays elsewhere
}

@test "a new rule names the files under it that are shared already" {
    share ./ --all
    put a/.gitignore private/
    syncs a
    put b/private/door.md 1
    has "$(on b sync 2>&1)" '1 file is shared already, such as private/door.md'
    try 0 -C b track --json
    json '.data.still_shared == [{file: "private/door.md", reason: "ignored on another replica"}]'
}

@test "a move under an adopted rule deletes nothing elsewhere, but one under an own rule does" {
    put a/.gitignore archive/
    put b/.gitignore mine/
    for name in plan note day week; do put "a/$name.md" "the text of $name"; done
    share ./ --all
    mkdir -p b/archive/2026 b/mine
    mv b/day.md b/mine/
    syncs b
    mv b/plan.md b/archive/2026/done.md
    cp b/note.md b/archive/
    rm b/note.md
    syncs b a
    same "$(cd a && echo *.md)" "note.md plan.md week.md"
    has "$(problems b)" plan.md

    on b track '!archive/'
    syncs b
    same "$(problems b)" ""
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

@test "a deleted name that is back under an adopted rule does not make rm delete another file" {
    for i in {1..9}; do put "a/n$i.md" "note $i"; done
    put a/run.log first
    share ./ --all
    put a/.gitignore '*.log'
    syncs a b
    echo more >>b/run.log
    syncs b
    rm b/run.log
    syncs b
    put b/run.log again
    syncs b
    rm b/n2.md b/n3.md b/n5.md
    syncs b a
    same "$(echo a/n?.md)" "a/n1.md a/n4.md a/n6.md a/n7.md a/n8.md a/n9.md"
}

@test "adding an exception keeps the lines that .gitignore has lost" {
    put a/.gitignore private/
    put a/private/diary.md salary
    share ./ --all
    rm a/.gitignore
    syncs a
    on a track ./ --except drafts
    syncs a
    stays salary
}
