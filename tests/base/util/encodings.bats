#!/usr/bin/env bats
# encodings.bats - no command guesses an encoding. A refusal names the file, the line and the remedy, and loses nothing.

load ../../support/helpers

setup() {
    program_alone
    in_workspace
}

save_as() { # save_as ENCODING FILE [FROM]
    iconv -f "${3:-UTF-8}" -t "$1" "$2" >../saved
    cp ../saved "$2"
}

titles() {
    strata list --all --json | jq -r '[.data[].title] | join(", ")'
}

@test "a plan in the encoding of a Czech, Hungarian, Turkish, Lithuanian or French Windows is refused" {
    for plan in 'CP1250 Opravit přihlášení uživatele' 'CP1250 Számla küldése előre' 'CP1254 Müşteri girişini düzelt' \
        'CP1257 Išsiųsti sąskaitą' 'CP1252 Ouvrir le café'; do
        printf -- '- [ ] first\n- [ ] %s\n' "${plan#* }" | iconv -f UTF-8 -t "${plan%% *}" >PLAN.md
        try 2 import PLAN.md
        has "$stderr" "PLAN.md, line 2"
        has "$stderr" "save the file as UTF-8"
    done
    same "$(titles)" ""

    save_as UTF-8 PLAN.md CP1252
    strata import PLAN.md
    same "$(titles)" "first, Ouvrir le café"
}

@test "a file of no known format is refused for its encoding, such as UTF-16 without a mark" {
    printf 'entity,attribute,value\na,b,c\n' | iconv -f UTF-8 -t UTF-16LE >input
    try 2 import input
    has "$stderr" "input, line 1"
    has "$stderr" "byte order mark"
    same "$(strata export)" ""
}

@test "such a queue is not adopted, and such a file gets no view" {
    printf -- '# Plán\n- [ ] řeka\n' | iconv -f UTF-8 -t CP1250 | tee before >QUEUE.md
    for option in --adopt --quiet; do
        try 2 view add queue "$option"
        has "$stderr" "line 1 of QUEUE.md"
        cmp before QUEUE.md
    done
    same "$(titles)" ""
}

@test "a view that is saved so stays as it is, and is pending until it is converted" {
    strata fact set api town Brno
    strata view add facts
    for encoding in CP1250 UTF-16LE; do
        sed -i "s/Brno/& Třebíč $encoding/" FACTS.md
        save_as $encoding FACTS.md
        strata fact set api "$encoding" meanwhile
        try 0 fact get api town
        hasnt "$output" $encoding
        has "$stderr" "of FACTS.md is not text in UTF-8"
        cmp ../saved FACTS.md
        try 0 pending
        has "$output" FACTS.md

        save_as UTF-8 FACTS.md $encoding
        has "$(strata fact get api town)" "Brno Třebíč $encoding"
        has "$(cat FACTS.md)" "| $encoding | meanwhile"
        same "$(strata pending)" "nothing is pending"
        strata fact set api town Brno
    done
}

@test "an adopted queue that is saved so loses no line" {
    echo '- [ ] first' >QUEUE.md
    strata view add queue --adopt
    echo '- [ ] přihlášení' >>QUEUE.md
    save_as CP1250 QUEUE.md
    strata add second
    same "$(titles)" "first, second"
    cmp ../saved QUEUE.md
    has "$(strata pending)" QUEUE.md

    save_as UTF-8 QUEUE.md CP1250
    same "$(titles)" "first, second, přihlášení"
    same "$(strata pending)" "nothing is pending"
}

@test "such a view can be removed, and its lines stay" {
    strata fact set api town Brno
    strata view add facts
    sed -i 's/Brno/Třebíč/' FACTS.md
    save_as CP1250 FACTS.md
    try 0 view remove facts
    has "$stderr" "block stays in the file"
    cmp ../saved FACTS.md

    echo '- [ ] first' >QUEUE.md
    strata view add queue --adopt
    echo '- [ ] řeka' >>QUEUE.md
    save_as CP1250 QUEUE.md
    try 0 view remove queue
    has "$(iconv -f CP1250 -t UTF-8 QUEUE.md)" '- [ ] řeka'
    same "$(strata pending)" "nothing is pending"
}

@test "a merge converts no side, and fails if its result has two encodings" {
    printf '%s\n' a b c >base
    printf '%s\n' žába b c >ours
    printf '%s\n' a b řeka | iconv -f UTF-8 -t CP1250 >theirs
    try 1 merge-driver base ours theirs 7 notes.md
    has "$stderr" "notes.md: line 3 is not text in the encoding of the other lines"
    printf 'žába\nb\n\xf8eka\n' | cmp - ours

    printf '%s\n' x b c | iconv -f UTF-8 -t UTF-16 | tee before >ours
    try 1 merge-driver base ours theirs 7 notes.md
    has "$stderr" "notes.md: line 3 of theirs"
    cmp before ours

    printf '%s\n' x b c >ours
    try 0 merge-driver base ours theirs 7 notes.md
    printf 'x\nb\n\xf8eka\n' | cmp - ours
}

@test "a merge of records in UTF-16 without a mark changes nothing" {
    echo '{"id":"a"}' | iconv -f UTF-8 -t UTF-16LE | tee base before >ours
    echo '{"id":"b"}' | iconv -f UTF-8 -t UTF-16LE >theirs
    try 1 merge-driver base ours theirs 7 a.jsonl
    has "$stderr" "a.jsonl: line 1 of ours"
    cmp before ours
}

@test "a merge succeeds if one side has converted the file" {
    printf '\xf8eka\na\nb\n' | tee base >theirs
    echo c >>theirs
    printf '%s\n' řeka a b >ours
    try 0 merge-driver base ours theirs 7 notes.md
    printf '%s\n' řeka a b c | cmp - ours
}

@test "a record in a code page that both sides have changed is a conflict" {
    for side in base ours theirs; do
        printf '{"id":"a","town":"\xf8eka","by":"%s"}\n' $side >$side
    done
    try 1 merge-driver base ours theirs 7 a.jsonl
    same "$(grep -ac '^<<<<<<<' ours)" 1
}

@test "a line that a shell appends to a queue in UTF-16 is named, and stays" {
    echo '- [ ] first' | iconv -f UTF-8 -t UTF-16 >QUEUE.md
    strata view add queue --adopt
    echo '- [ ] appended by an agent!' >>QUEUE.md
    cp QUEUE.md before
    same "$(titles)" first
    has "$(strata pending)" "retype only that line"
    cmp before QUEUE.md
    try 2 import before --format queue
    has "$stderr" "before, line 3"
}

@test "nobody is told to convert a file that has other lines in UTF-8" {
    echo '- [ ] žába' >QUEUE.md
    strata view add queue --adopt
    printf -- '- [ ] \xf8eka\n' >>QUEUE.md
    has "$(strata pending)" "retype only that line"
    try 2 import QUEUE.md
    has "$stderr" "retype only that line"
    hasnt "$stderr" "save the file"
}

@test "a tree of items in a code page is refused with its file and line" {
    mkdir -p life/people/ann
    printf '[{"id":"a",\n"fact":"\xf8eka"}]\n' >life/people/ann/items.json
    try 2 import life
    has "$stderr" "life/people/ann/items.json, line 2"
    has "$stderr" "save the file as UTF-8"
}
