#!/usr/bin/env bats
# ignored_shared.bats - a new ignore rule stops the shared files that it matches, until an operator decides.
# shellcheck disable=SC2154

load ../../../support/helpers
load ../../../support/remote_ledger
load ../../../support/share_command

share_diary() {
    for file in diary/monday.md diary/old/sunday.md logs/run.log; do put a/$file "- In $file."; done
    create
    join
}

questions() { # the rules that `a` asks about
    strata -C a pending --json | jq -r '[.data.cases[].subject] | sort | join(" ")'
}

answer() { # answer RULE NAME [MACHINE]
    local words
    mapfile -t words < <(strata -C "${3:-a}" pending --json |
        jq -r --arg rule "$1" --arg name "$2" '.data.cases[] | select(.subject == $rule).answers[] | select(.name == $name).argv[]')
    try 0 -C "${3:-a}" "${words[@]}"
}

@test "each rule is one question, and its answers except the files or send their edits" {
    share_diary
    git -C a commit -qm One
    git -C a push -q
    put a/.gitignore diary
    put a/logs/.gitignore '*.log'
    for file in diary/monday.md logs/run.log; do echo "- New in $file." >>a/$file; done
    rm a/diary/old/sunday.md
    try 0 -C a append diary/monday.md '- New in an append.'
    syncs a b
    run ! grep -r 'New in' b/diary b/logs
    [ -e b/diary/old/sunday.md ]
    same "$(questions)" "*.log diary"
    run ! git -C a commit -am Backup
    has "$output" "diary/monday.md is on hold"
    rm a/.git/strata-refused-commit

    rm a/.gitignore # as `git stash -u` would
    syncs a
    answer '*.log' share
    answer diary untrack
    echo '- Later.' >>a/diary/monday.md
    syncs a b
    grep -q 'New in' b/logs/run.log
    same "$(cat b/diary/monday.md)" '- In diary/monday.md.'
    [ -e b/diary/old/sunday.md ]

    echo other >>a/logs/.gitignore
    same "$(questions)" ""
}

@test "a hold that outlasts its rule says so, and its answer sends the edits" {
    share_diary
    put a/.gitignore diary/
    syncs a
    : >a/.gitignore
    echo '- New.' >>a/diary/monday.md
    syncs a b
    run ! grep -q New b/diary/monday.md
    has "$(strata -C a pending)" "is gone, but its files stay on hold"

    put a/.gitignore diary/
    syncs a
    has "$(strata -C a pending)" "matches files that are shared"

    : >a/.gitignore
    syncs a
    answer diary/ share
    syncs a b
    grep -q New b/diary/monday.md
}

@test "a backup right after a new rule pushes no edit of its files" {
    share_diary
    put a/.gitignore diary/
    echo '- Private.' >>a/diary/monday.md
    git -C a add -A
    git -C a commit -qm Backup
    run ! git -C a push -q
    has "$output" "diary/monday.md is on hold"
    git -C hub cat-file --batch-all-objects --batch >objects
    run ! grep -aq Private objects
}

@test "a commit that only takes files out of Git deletes no copy, whatever the answers are" {
    for file in shared.md excepted/note.md held.md; do put a/$file "- In $file."; done
    create
    git -C a commit -qm One --allow-empty
    git -C a push -q
    join
    printf '%s\n' shared.md excepted/ held.md >a/.gitignore
    syncs a
    answer shared.md share
    answer excepted/ untrack
    echo '- Private.' | tee -a a/held.md >>a/excepted/note.md
    git -C a rm -qr --cached shared.md excepted held.md
    git -C a add -A
    git -C a commit -qm Two
    git -C a push -q
    git -C b pull -q --no-rebase
    for rule in shared.md excepted/ held.md; do answer $rule share b; done
    syncs b a b
    for file in shared.md excepted/note.md held.md; do same "$(cat b/$file)" "- In $file."; done

    answer held.md share
    syncs a b
    [ -e a/shared.md ]
    grep -q Private b/held.md
}

@test "a file that was tracked by name stays shared, and so does one that is named during the hold" {
    put a/.gitignore '*.log'
    share_diary
    try 0 -C a track logs/run.log
    echo diary/ >>a/.git/info/exclude
    try 0 -C a track diary/monday.md
    for file in diary/monday.md diary/old/sunday.md logs/run.log; do echo "- New in $file." >>a/$file; done
    syncs a b
    same "$(cd b && grep -rl 'New in' diary logs | sort | xargs)" "diary/monday.md logs/run.log"
    same "$(questions)" diary/
}

@test "a rule from before the upgrade asks, while its files keep syncing" {
    find_old
    STRATA=$old share_diary
    put a/.gitignore diary/
    STRATA=$old syncs a
    echo '- New.' >>a/diary/monday.md
    syncs a b
    grep -q New b/diary/monday.md
    same "$(questions)" diary/

    answer diary/ untrack
    echo '- Later.' >>a/diary/monday.md
    syncs a b
    run ! grep -q Later b/diary/monday.md
}
