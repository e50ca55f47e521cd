#!/usr/bin/env bats
# A backup replaces no file unasked, and a restore mixes no projects.
load ../../../support/helpers

setup() {
    program_alone
    git_alone "$BATS_TEST_TMPDIR"
    export STRATA_AGENT=ann
    mkdir backups
    for name in shop blog; do
        git init -q $name
        strata -C $name init --new -q
        strata -C $name fact set project name $name -q
    done
}

@test "projects that back up into one directory at once each get files with their name" {
    for name in shop blog shop blog; do
        strata -C $name backup "$PWD/backups" -q &
        jobs+=($!)
    done
    for job in "${jobs[@]}"; do wait "$job"; done
    same "$(find backups -name 'strata-20*-shop-*.tar.gz' | wc -l)" 2
    same "$(find backups -name 'strata-20*-blog-*.tar.gz' | wc -l)" 2
}

@test "a file that appears meanwhile is not replaced" {
    mkdir bin
    printf '#!/bin/sh\necho theirs >"%s"\nexec "%s" "$@"\n' "$PWD/backups/one" "$(command -v tar)" >bin/tar
    chmod +x bin/tar
    PATH=$PWD/bin:$PATH try 1 -C shop backup "$PWD/backups/one"
    has "$stderr" "exists"
    same "$(ls -A backups) $(cat backups/one)" "one theirs"
}

@test "--replace refuses the backup of another project, until a person means it" {
    for name in shop blog; do
        echo "$name notes" >$name/MEMORY.md
        (cd $name && strata track MEMORY.md -q)
    done
    strata -C shop backup "$PWD/shop.tar.gz" -q
    cd blog

    try 0 restore ../shop.tar.gz --dry-run
    has "$output" "/shop, workspace"
    has "$stderr" "another project"
    try 3 restore ../shop.tar.gz --replace
    has "$stderr" "/shop, workspace"
    same "$(strata fact get project name) $(cat MEMORY.md)" "blog blog notes"

    try 0 restore ../shop.tar.gz --replace --other-project
    same "$(strata fact get project name) $(cat MEMORY.md)" "shop shop notes"
    grep -rq "blog notes" .git/strata.replaced-*/log
}

@test "an empty workspace takes any backup; one with only a ledger, or with damage, does not" {
    strata -C shop backup "$PWD/shop.tar.gz" -q
    mkdir empty paid
    strata -C empty init -q
    try 0 -C empty restore "$PWD/shop.tar.gz" --replace

    strata -C paid init -q
    strata -C paid once --key bill -- true
    try 3 -C paid restore "$PWD/shop.tar.gz" --replace

    for log in blog/.git/strata/log/*/*.jsonl; do echo damage >"$log"; done
    try 3 -C blog restore "$PWD/shop.tar.gz" --replace
}

@test "merge-state does not mix two projects unasked either" {
    run ! strata -C blog merge-state "$PWD/shop"
    same "$(strata -C blog fact get project name)" blog
}
