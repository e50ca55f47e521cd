#!/usr/bin/env bats
# v8-saves.bats - the pending items of holds and joins, and how they work beside the real 0.7.0.

load ../support/helpers
load ../support/shared_directory

setup_file() {
    OLD=$("$BATS_TEST_DIRNAME/build-old.sh" "${STRATA_OLD_DIR:-${STRATA%/*}/old}" 0.7.0) || [ $? = 77 ]
    export OLD
    make_hub
}

setup() {
    two_clones
    put a/M.md '# Memory' '- tea'
    put b/M.md '# Memory' '- blank'
}

old() { # old REPLICA ARGUMENT...
    [ -n "$OLD" ] || skip "version 0.7.0 is not in this history"
    STRATA=$OLD on "$@"
}

@test "the fields of a join's item, and its stored form" {
    share ./
    cd b
    [[ $(strata fact get file:M.md presence) =~ ^combined\ 1\ [0-9a-f]{16}$ ]]
    try 0 pending --json
    json '.data.cases[] | select(.kind == "file") | .evidence.problem == "combined" and .evidence.files == ["M.md"] and
        [.answers[] | [.name, .argv[-1]]] == [["keep", "--with-joined"], ["undo", "--without-joined"]]'
    json 'all(.data.pending[]; .attribute != "presence")'
    try 0 track --without-joined M.md --json
    json '.data == {files: ["M.md"]}'
    try 2 track --with-joined
    try 2 track --with-joined --take M.md
}

@test "the fields of a hold" {
    on a track M.md
    put a/M.md '<<<<<<< ours' ======= '>>>>>>> theirs'
    cd a
    try 0 pending --json
    json '.data.cases[0] | .evidence.problem == "markers" and [.answers[].name] == ["restore", "take"]'
    try 0 track --json
    json '.data.files == [{file: "M.md", pattern: false, held: true}]'
}

@test "an answer for a directory leaves the files of other items alone" {
    rm b/M.md
    for i in {1..12}; do put "a/days/$i.md" "day $i"; done
    share ./
    rm -r b/days
    put b/M.md blank
    on b status
    on b track ./ --only vanished
    text_is b/days/1.md 'day 1'
    same "$(problems b)" "rewritten M.md"

    rm -r b/days
    cd b
    try 0 pending --json
    json '[.data.cases[] | select(.evidence.problem == "vanished") | .answers[].argv[2:]] ==
        [["--only", "vanished"], ["--take", "--only", "vanished"]]'
    try 0 track ./ --take --only vanished --json
    json '.data == {files: ["./"]}'
    try 2 track ./ --only lost
    try 2 track M.md --only held
    try 2 track ./ --only held --seen
    cd ..
    syncs b a
    [ ! -e a/days/1.md ]
    text_is a/M.md '# Memory|- tea'
    same "$(problems b)" "rewritten M.md"
}

@test "0.7.0 follows a join, its undoing, and a file that is created again" {
    old a track ./
    old a sync
    syncs b
    on b track ./
    syncs b
    old a sync
    cmp a/M.md b/M.md
    on b track --without-joined M.md
    syncs b
    old a sync
    text_is a/M.md '# Memory|- tea'

    rm b/M.md
    on b append M.md anew
    syncs b
    old a sync
    text_is a/M.md anew
    same "$(old a pending)" "nothing is pending"
    old a doctor
}

@test "0.7.0 reads the list of files, unless it has a new kind of item" {
    on a track ./
    has "$(old a track)" M.md
    put a/M.md '<<<<<<< ours' ======= '>>>>>>> theirs'
    on a status
    has "$(old a track 2>&1)" "made by a newer version"
    on a track M.md
    has "$(old a track)" M.md
}

@test "0.7.0 and this version take turns with one long history" {
    echo 0 >a/count.md
    on a track count.md
    for number in {1..230}; do
        echo "$number" >a/count.md
        if ((number % 110 < 2)); then old a track count.md; else on a track count.md; fi >/dev/null
    done
    share count.md
    text_is a/count.md 230
    text_is b/count.md 230
    on a doctor
}
