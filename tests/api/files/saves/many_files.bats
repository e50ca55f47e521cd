#!/usr/bin/env bats
# many_files.bats - sharing, joining, moving and deleting many files. It counts calls, and never time.

load ../../../support/helpers
load ../../../support/remote_ledger
load ../../../support/share_command

notes() { # notes FOLDER COUNT [LINES]: no two have a line in common
    mkdir -p "$1"
    awk -v folder="$1" -v count="$2" -v lines="${3:-1}" 'BEGIN {
        for (note = 1; note <= count; note++) {
            file = folder "/" note ".md"
            for (line = 1; line <= lines; line++)
                print "- line " line " of " file >file
            close(file)
        }
    }'
}

# Writes the calls of Strata itself to the file `trace`.
traced() { # traced CALLS [OPTION OF STRACE...] -- ARGUMENT...
    strace -o trace true || skip "this machine cannot trace"
    local options=(-e "trace=$1")
    while shift && [[ $1 != -- ]]; do
        options+=("$1")
    done
    ASAN_OPTIONS=detect_leaks=0 strace -y -o trace "${options[@]}" "$STRATA" "${@:2}" </dev/null >said 2>&1
}

count() { # count PATTERN
    grep -cE "$1" trace || true
}

# Strata reads a file again while its times are too fresh to prove anything.
settle() {
    sleep 0.05
    syncs "$@"
}

has_joined_without_edits() {
    diff -r -x .git a b
    try 0 -C b pending --json
    json '.data.cases == []'
    syncs b
    try 0 -C a sync
    hasnt "$output" "received files"
    hasnt "$output" "received deletions"
    diff -r -x .git a b
}

@test "deleting many notes looks at the others no more often than deleting one" {
    notes a/kept 200
    notes a/old 41
    create
    settle a
    rm a/old/41.md
    traced %%stat -- -C a sync
    one=$(count 'kept/[0-9]*[.]md')

    rm a/old/*.md
    traced %%stat -- -C a sync
    echo "$one and $(count 'kept/[0-9]*[.]md') calls"
    ((one >= 200 && $(count 'kept/[0-9]*[.]md') <= 2 * one))
}

@test "a move reads no other note, and nor does a save after a large deletion" {
    notes a/kept 20
    notes a/old 10 20
    create
    settle a
    mv a/old a/new
    traced openat -- -C a sync
    same "$(count 'kept/[0-9]*[.]md')" 0
    hasnt "$(<said)" "large removal"

    cp -r a/new saved
    rm -r a/new
    try 0 -C a sync
    has "$output" "1 pending"
    put a/other.md '- other'
    traced openat -- -C a sync
    same "$(count 'kept/[0-9]*[.]md')" 0

    cat saved/*.md >>a/other.md
    syncs a
    try 0 -C a pending --json
    json '.data.cases == []'
}

@test "a move of more files than one group has is no mass deletion" {
    notes a/old 300
    create
    mv a/old a/new
    try 0 -C a sync
    has "$output" "sent deletions"
    has "$output" "0 pending"
}

@test "a join flushes its files in groups, and names each only after its flush" {
    notes a/notes 600
    create
    traced fsync,fdatasync,syncfs,pwrite64,link,linkat -- -C b share "$HUB" --yes --name b
    echo "$(count '^syncfs') and $(count '^f(data)?sync.*/b/notes') flushes"
    (($(count '^syncfs') <= 5 && $(count '^f(data)?sync.*/b/notes') == 0))

    named=$(awk '/^syncfs/ { split("", unflushed) }
        match($0, /notes\/[.][0-9]+[.]md[.]strata-new/) {
            text = substr($0, RSTART, RLENGTH)
            if (/^pwrite64/) unflushed[text] = written[text] = 1
            else if (/^link/ && text in written && !(text in unflushed)) count++
        }
        END { print count }' trace)
    same "$named" 600
    has_joined_without_edits
}

@test "if the flush of a group fails, each file gets one of its own" {
    notes a/notes 40
    create
    traced fdatasync,syncfs -e inject=syncfs:error=EIO -- -C b share "$HUB" --yes --name b
    same "$(count '^fdatasync.*/b/notes')" 40
    has_joined_without_edits
}

@test "a power cut during a join makes no edit of the texts that it has torn" {
    notes a/notes 400
    create
    STRATA_DIE_AT=files.prepared:2 run -137 "$STRATA_MORTAL" -C b share "$HUB" --yes --name b
    same "$(find b/notes -name '*.md' | wc -l)" 256
    same "$(find b/notes -name '*.strata-new' | wc -l)" 144

    # The unflushed texts are empty or zeros, and some of the unflushed names are lost.
    truncate -s 0 b/notes/.*.strata-new
    truncate -s 20 b/notes/.*7.md.strata-new
    rm b/notes/*1.md
    join
    has_joined_without_edits
}

@test "a large share sends its records in small pieces" {
    notes a/notes 30 4000
    create
    git -C hub cat-file --batch-all-objects --batch-check='%(objectsize)' | sort -n >sizes
    (($(awk '{ sum += $1 } END { print sum }' sizes) > 3000000 && $(tail -1 sizes) < 1000000))
    join
    diff -r -x .git a b
}

@test "Git keeps the pack of a large move, and so compresses it only once" {
    notes a/old 100 150
    create
    packs=$(find hub/objects -name '*.pack' | wc -l)
    mv a/old a/new
    syncs a
    same "$(find hub/objects -name '*.pack' | wc -l)" $((packs + 1))
}
