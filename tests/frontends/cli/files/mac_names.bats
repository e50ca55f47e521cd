#!/usr/bin/env bats
# mac_names.bats - sharing between `a`, whose disk ignores case and Unicode normalisation, and `b` on Linux.
# It is a quick test, so CI also runs it on the portable build, which has only the calls of macOS.
load ../../../support/helpers
load ../../../support/remote_ledger
load ../../../support/share_command
load ../../../support/folding_disk

# The keyboard types "ä" as one code point, and the Finder stores two.
TYPED=$'\xc3\xa4' STORED=$'a\xcc\x88' CAPITAL=$'\xc3\x84'

teardown() {
    [ -z "${service:-}" ] || kill "$service"
    end_clones
    unmount_folding_disk
}

@test "exceptions and ignore rules cover each spelling, as the preview says" {
    mount_folding_disk a
    git -C a config core.ignoreCase false
    put a/.gitignore "Tr${TYPED}ume.md" "Pl${STORED}ne.md" "${TYPED}rzte/" drafts/ '*.txt' "!K${TYPED}se.txt"
    local file
    for file in "Geh${STORED}lter" "B${TYPED}nke" "Tr${STORED}ume" "Pl${STORED}ne" "${CAPITAL}rzte/list" Drafts/one; do
        put "a/$file.md" "salary $file"
    done
    put "a/K${STORED}se.txt" cheese
    local exceptions=(--except "Geh${TYPED}lter.md" --except "b${STORED}nke.md" --except private)
    try 0 -C a share "$HUB" --dry-run --json "${exceptions[@]}"
    same "$(files_of leaves)" "K${TYPED}se.txt"

    create "${exceptions[@]}"
    put a/Private/health.md 'salary of the doctor'
    run ! strata -C a track --seen "tr${STORED}ume.md"
    syncs a
    is_not_on_hub salary
    grep -qa cheese objects

    strata -C a track "GEH${STORED}LTER.md"
    syncs a
    run ! is_not_on_hub "salary Geh"
}

@test "a Mac joins; edits, conflicts, renames and deletions travel under composed names" {
    mount_folding_disk a
    local on_mac=a/Pl${STORED}ne/M${STORED}rz.md on_linux=b/Pl${TYPED}ne/M${TYPED}rz.md
    put b/MEMORY.md '# Memory' 'port: 80'
    put b/old.md 'an old note'
    put b/todo.md 'buy milk'
    put "$on_mac" one two three
    person 0 -C b share "$HUB" --yes --name b
    create
    syncs b

    sed -i s/one/first/ "$on_mac"
    sed -i s/three/third/ "$on_linux"
    put a/memory.md '# Memory' 'port: 81'
    put b/MEMORY.md '# Memory' 'port: 82'
    mv b/todo.md b/TODO.md
    mv a/old.md "a/sp${STORED}ter.md"
    syncs a b a
    same "$(cat "$on_mac")" $'first\ntwo\nthird'
    cmp "$on_mac" "$on_linux"
    cmp a/MEMORY.md b/MEMORY.md
    has "$(strata -C a pending)" MEMORY.md
    same "$(cat a.backing/TODO.md)" 'buy milk'

    # For the Mac, a change of case alone is no new name.
    mv a.backing/{TODO,Todo}.md
    echo 'buy tea' >>a/Todo.md
    rm -r "a/pl${TYPED}ne"
    syncs a b
    same "$(cat b/TODO.md)" $'buy milk\nbuy tea'
    same "$(cd b && LC_ALL=C && echo *)" "MEMORY.md TODO.md sp${TYPED}ter.md"
}

@test "a pattern takes each normalisation" {
    mount_folding_disk a
    put "a/M${STORED}rz-1.md" one
    put "a/Pl${STORED}ne-1.md" two
    strata -C a init --new
    strata -C a track "M${TYPED}rz-*" "Pl${STORED}ne-*"
    try 0 -C a track
    has "$output" "M${TYPED}rz-1.md"
    has "$output" "Pl${TYPED}ne-1.md"
}

is_on_hub() {
    git -C hub cat-file --batch-all-objects --batch | grep -qa "$1"
}

@test "the service sends a new folder without its ignored file" {
    mount_folding_disk a
    create
    "$STRATA" -C a sync --watch auto 3>&- &
    service=$!
    eventually compgen -G 'a.git/strata/watch-*.lock'
    put "a/Pl${STORED}ne/Geh${STORED}lter.md" salary
    put "a/Pl${STORED}ne/week.md" weather
    put "a/pl${TYPED}ne/.gitignore" "geh${TYPED}lter.md"
    patiently is_on_hub weather
    is_not_on_hub salary
}
