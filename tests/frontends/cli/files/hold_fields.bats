#!/usr/bin/env bats
# hold_fields.bats - the fields, answers and stored forms of the pending items for holds and joins.

load ../../../support/helpers
load ../../../support/shared_directory

setup_file() {
    make_hub
}

setup() {
    two_clones
    put a/M.md '# Memory' '- tea'
    put b/M.md '# Memory' '- blank'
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
