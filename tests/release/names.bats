#!/usr/bin/env bats
# names.bats - names and paths as a Mac has them. exFAT stands in for a file system that ignores case.
load ../support/helpers

COMPOSED=$'caf\xc3\xa9.md' DECOMPOSED=$'cafe\xcc\x81.md'

setup() {
    program_alone
    export STRATA_AGENT=ann
    cd "$BATS_TEST_TMPDIR"
}

teardown() {
    cd /
    [ -z "${device:-}" ] || { umount -l "$BATS_TEST_TMPDIR/work"; losetup -d "$device"; }
}

ignoring_case() {
    if [ "$(uname)" = Darwin ]; then
        in_workspace git
        return
    fi
    command -v mount.exfat-fuse >/dev/null || skip "NOTICE: exfat-fuse is not installed"
    mkdir work
    truncate -s 16M image
    mkfs.exfat image >/dev/null
    device=$(losetup -f --show image) || skip "NOTICE: no loop devices here"
    mount.exfat-fuse "$device" work 3>&- || skip "NOTICE: cannot mount exFAT here"
    cd work
    git init -q --separate-git-dir ../git .
    try 0 init --new
}

@test "if case does not count, a reservation covers every spelling" {
    ignoring_case
    try 0 reserve 'Src/**'
    try 5 reserve SRC/new.c --agent bob
    try 0 reserve "$DECOMPOSED"
    try 5 reserve $'CAF\xc3\x89.md' --agent bob
    try 0 reserve cafe.md --agent bob
}

@test "if case does not count, a file is tracked once" {
    ignoring_case
    echo one >Notes.md
    try 0 track Notes.md
    try 0 track NOTES.MD
    try 0 track
    same "$output" Notes.md
    try 0 append notes.md two
    try 0 fact get file:Notes.md text
    same "$output" $'one\ntwo'
    try 0 untrack notes.MD
    run ! strata track "$(find .GIT -type f | head -n 1)"
    has "$output" "belongs to Git"
}

@test "a decomposed name is recorded as Git records it" {
    ignoring_case
    echo one | tee "$COMPOSED" "$DECOMPOSED" # on a Mac, these are one file
    try 0 track "$DECOMPOSED"
    try 0 track '*.md'
    try 0 fact get "file:$COMPOSED" text
    run ! strata fact get "file:$DECOMPOSED" text
}

@test "if case counts, each spelling is another file" {
    in_workspace
    [ ! -e .STRATA ] || skip "this file system ignores case"
    for name in Notes.md notes.md "$COMPOSED" "$DECOMPOSED"; do
        echo "$name" >"$name"
        try 0 track "$name"
        try 0 fact get "file:$name" text
        same "$output" "$name"
        try 0 reserve "$name" --agent "agent$((++count))"
    done
}

@test "a workspace behind a symbolic link, as /tmp and /var are" {
    mkdir -p private/tmp/work
    ln -s private/tmp tmp
    cd tmp/work
    try 0 init --new
    echo one >N.md
    try 0 track "$PWD/N.md"
    try 0 -C "$(pwd -P)" track
    same "$output" N.md
    try 0 -C "$PWD" reserve N.md
    try 5 -C "$(pwd -P)" reserve N.md --agent bob
}

@test "the Finder's files in every directory change nothing" {
    in_workspace git
    git init -q --bare ../hub.git
    git remote add origin ../hub.git
    mkdir notes
    echo one >notes/a.md
    try 0 track 'notes/*'
    try 0 add first
    try 0 next
    try 0 once --key mail -- true
    try 0 sync origin --yes
    mkdir -p .git/strata/quarantine .git/strata/views/aside
    before=$(strata doctor 2>&1 | tr -d 0-9; strata pending; strata track)
    find .git/strata notes -type d | while read -r dir; do
        printf '\0\0\0\1Bud1' | tee "$dir/.DS_Store" >"$dir/._0000000000000001.jsonl"
    done
    same "$(strata doctor 2>&1 | tr -d 0-9; strata pending; strata track)" "$before"
    rm .git/strata/index*.db*
    try 0 done 1
    same "$stderr" ""
    try 0 sync
    hasnt "$(git -C ../hub.git rev-list --all --objects)" DS_Store
}

@test "a backup that links files is no restore; putting it back is one" {
    in_workspace
    try 0 once --key first -- true
    cp -a .strata ../backup
    cp -al .strata ../linked
    try 0 once --key second -- true
    rm -r .strata
    cp -a ../backup .strata
    run ! strata once --key second -- touch twice
    has "$output" "copied or restored"
    [ ! -e twice ]
}

@test "the merge driver survives an update that moves the program, as Homebrew's does" {
    in_workspace git
    mkdir -p ../bin ../cellar/1
    cp "$STRATA" ../cellar/1/strata
    ln -s ../cellar/1/strata ../bin
    PATH=$BATS_TEST_TMPDIR/bin:$PATH command strata init --git-merge '*.md'
    has "$(git config --get-regexp '^merge\..*driver')" "p='$BATS_TEST_TMPDIR/bin/strata';"
}
