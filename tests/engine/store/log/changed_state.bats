#!/usr/bin/env bats
# changed_state.bats - a person runs a text tool over the state directory. STRATA: the program.

load ../../../support/helpers

setup() {
    program_alone
    export EFFECTS=$BATS_TEST_TMPDIR/effects
    in_workspace
    strata fact set db host oslo-a
    strata count builds +5
    strata fact set api port 8080
    segment=$(echo .strata/log/*/*.jsonl)
}

with_grep() { grep -rlZ "$1" . | xargs -0 sed -i "s/$1/$2/g"; }
with_find() { find . -type f -exec sed -i "s/$1/$2/g" {} +; }
no_index() { find . -name 'index-*' -delete; }
pay() { try "$1" once --key pay-oslo -- sh -c 'echo paid >>"$EFFECTS"'; }

restored() { # restored [OPTION...]: the segment is ../original again, and work goes on
    try 1 doctor
    try 0 doctor --fix "$@"
    has "$output" "${verdict:-is in order}"
    cmp "$segment" ../original
    try 0 fact set api owner ann
}

leave_a_stand_in() {
    with_grep oslo bergen
    no_index
    try 0 doctor --fix
}

@test "the index restores changed lines, also those whose values it has forgotten" {
    strata fact set web note "move from oslo to bergen"
    strata fact set web note none
    for edit in "with_grep oslo bergen" "with_grep oslo rome" "with_find oslo bergen"; do
        strata status >/dev/null
        cp "$segment" ../original
        $edit
        same "$(strata fact get api port)" 8080
        try 1 doctor
        has "$output" "changed the log, first in line 1"
        # This edit replaces every file, so the state looks like a copy, which does not decide.
        [[ $edit != with_find* ]] || verdict="nothing is damaged, but work is stopped"
        restored
        same "$(strata fact get db host)" oslo-a
    done
}

@test "a read that meets a changed line leaves the index for the repair" {
    strata add "visit oslo"
    cp "$segment" ../original
    with_grep oslo bergen
    try 1 list
    has "$stderr" "strata doctor"
    restored
}

@test "a state that looks like a copy is not cut at a changed line" {
    with_find oslo rome
    try 1 fact set a b c
    has "$stderr" "doctor --fix"
    same "$(wc -l <"$segment")" 3
    pay 111
    has "$stderr" "doctor --fix"
    has "$(strata doctor --fix)" "this replica is not the coordinator"
}

@test "line endings, spaces, empty lines, a header and sorting need no source" {
    for edit in 's/$/\r/' 's/^/  /' G '1i // Copyright' '1!G;h;$!d'; do
        cp "$segment" ../original
        sed -i "$edit" "$segment"
        no_index
        restored
    done
}

@test "the replacement restores lines, even where it broke the JSON" {
    strata fact set --agent eeeeeeeeeeee city name oslo # the new text is in this line many times
    cp "$segment" ../original
    sed -i 's/"e"/e/' "$segment"
    no_index
    try 3 doctor --fix
    restored --replaced '"e"' --with e
}

@test "a person can give up a file that no source restores" {
    sed -i 's/"e"/e/' "$segment"
    try 3 doctor --fix
    : >"$segment"
    try 0 doctor --fix
    try 0 fact set a b c
}

@test "a replaced word of the format needs no source" {
    for word in set count version name workspace; do
        cp "$segment" ../original
        no_index
        grep -rIlZ $word . | xargs -0 sed -i "s/$word/other/g"
        try 0 doctor --fix
        cmp "$segment" ../original
    done
    pay 0
}

@test "all text files get CRLF, or the list of files is changed" {
    echo text >notes.md
    strata track notes.md
    pay 0
    cp "$segment" ../original
    grep -rIlZ '' .strata | xargs -0 sed -i 's/$/\r/'
    restored
    same "$stderr" ""
    pay 0
    ran 1
    cp "$segment" ../original
    sed -i s/file/doc/g "$segment" .strata/views/tracked
    try 1 doctor --fix
    has "$output" "track the files again"
    cmp "$segment" ../original
}

@test "a replacement within the ids of this copy hides no record" {
    for field in epoch replica; do
        digits=$(jq -r ".${field}[8:13]" .strata/identity)
        # A word that can overlap itself, such as 90909, may begin earlier in a random id than where it was put.
        for new in 90817 other; do
            cp "$segment" ../original
            sed -i "s/$digits/$new/g" "$segment" .strata/identity
            run ! strata doctor --fix
            restored --replaced "$digits" --with $new
            same "$(strata fact get api port)" 8080
        done
    done
}

@test "what the index knows of deleted lines comes back from quarantine" {
    strata fact add web uses oslo-b
    strata fact add web uses lima
    strata fact set web host oslo-c
    sed -i /oslo/d "$segment"
    try 0 doctor --fix
    try 0 quarantine restore "$(strata quarantine list -q)"
    same "$(strata fact get db host) $(strata fact get web host)" "oslo-a oslo-c"
    same "$(strata fact get web uses | xargs)" "lima oslo-b"
}

@test "a backup restores deleted lines and files" {
    for edit in "sed -i /builds/d" "sed -i \$d" rm; do
        rm -rf ../backup
        cp -a . ../backup
        cp "$segment" ../original
        $edit "$segment"
        restored --from ../backup
    done
}

@test "Git restores what was published, and shows what was replaced in the rest" {
    git init -q --bare ../hub
    git clone -q ../hub ../clone
    cd ../clone
    strata init
    strata fact set db host oslo-a
    strata sync origin --yes
    strata fact set web host oslo-b
    segment=$(echo .git/strata/log/*/*.jsonl)
    cp "$segment" ../original
    with_grep oslo bergen
    no_index
    verdict="nothing is damaged" restored # the last fact is not sent yet
}

@test "a record of another branch with the same number restores nothing" {
    cp -a .strata ../early
    strata fact set web host lima
    cp -a . ../branch
    roll_back ../early .strata
    strata fact set web host kyiv
    with_grep kyiv riga
    no_index
    try 0 doctor --fix --from ../branch
    same "$(strata fact get web host)" riga
}

@test "without an original, the other lines stay, and doctor is not content" {
    leave_a_stand_in
    has "$output" "changed records without an original: 1"
    hasnt "$stderr" "damaged end"
    same "$(strata fact get api port) $(strata count builds) $(strata fact get db host)" "8080 5 bergen-a"
    try 0 fact set api owner ann
    try 0 history api
    try 0 doctor
    hasnt "$output" "in order"
    try 0 doctor --fix --replaced paris --with bergen
    hasnt "$output" "in order"
    try 0 doctor --fix --replaced oslo --with bergen
    has "$output" "is in order"
    same "$(strata fact get db host) $(strata fact get api owner)" "oslo-a ann"
}

@test "a deleted line costs only that line" {
    sed -i /builds/d "$segment"
    try 0 doctor --fix
    has "$output" "first in line 2; lost records: 1"
    hasnt "$output" "in order"
    same "$(strata fact get api port) $(strata fact get db host)" "8080 oslo-a"
    strata quarantine dismiss "$(strata quarantine list -q)"
    strata fact set last line gone
    find . -type f -exec sed -i /gone/d {} +
    hasnt "$(strata doctor)" "in order"
}

@test "copies with the original and with a stand-in go on together, and count nothing twice" {
    cp -a . ../other
    strata count builds +1
    leave_a_stand_in
    strata count builds +1
    try 0 -C ../other merge-state "$PWD"
    same "$(strata -C ../other count builds)" 7
    try 0 -C ../other doctor
    try 0 doctor --fix --from ../other
    same "$(strata status --json | jq .data.digest)" "$(strata -C ../other status --json | jq .data.digest)"
}

@test "a stand-in travels through Git" {
    git init -q --bare ../hub
    git clone -q ../hub ../one
    git clone -q ../hub ../two
    cd ../one
    strata init
    strata fact set api port 1
    strata fact set db host oslo-a
    leave_a_stand_in
    try 0 sync origin --yes
    cd ../two
    strata init
    try 0 sync origin --yes
    same "$(strata fact get db host)" bergen-a
    try 0 doctor
    has "$output" "without an original"
    try 0 doctor --fix --replaced oslo --with bergen
    has "$output" "repair those replicas too"
    same "$(strata fact get db host)" oslo-a
}

@test "if the record of a sync is lost, the next sync receives again" {
    git init -q --bare ../hub
    for copy in one two; do
        git clone -q ../hub ../$copy
        strata -C ../$copy init
        strata -C ../$copy fact set $copy host lima
        strata -C ../$copy sync origin --yes
    done
    cd ../one
    printf '#!/bin/sh\nexit 1\n' | install /dev/stdin ../hub/hooks/pre-receive
    ref=$(git for-each-ref --format='%(refname) %(objectname)' refs/strata)
    run ! strata sync origin
    rm ../hub/hooks/pre-receive
    git update-ref "${ref% *}" "${ref#* }"
    sed -i /seen/d .git/strata/log/"$(jq -r .replica .git/strata/identity)"*/*
    try 1 doctor --fix # the declined push is pending until a sync succeeds
    has "$output" "nothing is damaged"
    try 1 fact get two host
    try 0 sync origin
    try 0 doctor
    try 0 fact get two host
}

@test "lines in several segments and epochs" {
    jq -nc 'range(150) | {entity: "e\(.)", attribute: "a", value: ("oslo " + "x" * 60000)}' | strata import -
    strata restored
    strata fact set web host oslo-b
    cp -r .strata/log ../log
    leave_a_stand_in
    same "$(strata fact get web host) $(strata quarantine list | wc -l)" "bergen-b 3"
    try 0 doctor --fix --replaced oslo --with bergen
    same "$(diff -rq ../log .strata/log | grep -v '^Only in .strata')" ""
}

@test "a repair that dies is finished by the next one" {
    cp -a . ../start
    for point in lines.kept page.replaced lines.replaced; do
        cp -a ../start "../$point"
        cd "../$point"
        strata fact set web host oslo-b
        with_grep oslo bergen
        no_index
        STRATA_DIE_AT=$point run -137 "$STRATA_MORTAL" doctor --fix
        try 0 doctor --fix
        same "$(strata fact get api port) $(strata fact get web host)" "8080 bergen-b"
        try 0 fact set api owner ann
    done
}

@test "the same edit in a tracked file is recorded, and in a view it is kept aside" {
    printf 'host: oslo\nport: 1\n' >notes.md
    strata track notes.md
    strata view add facts
    with_grep oslo bergen
    run strata status
    try 0 doctor --fix
    same "$(strata fact get db host) $(strata fact get api port)" "oslo-a 8080"
    grep -rq bergen-a .strata/views/aside
    same "$(paste -sd' ' notes.md)" "host: bergen port: 1"
}

@test "quarantine: show, restore, dismiss" {
    strata fact set web host oslo-b
    strata fact set web host lima
    cp -a . ../other
    leave_a_stand_in
    name=$(strata quarantine list -q)
    has "$(strata quarantine show "$name")" bergen-b
    person 0 quarantine show "$name"
    has "$output" bergen-b
    try 1 quarantine show ../identity
    try 0 quarantine restore "$name"
    has "$output" "1 fact written again, 1 skipped"
    has "$(strata doctor)" "is in order"
    cd ../other
    strata merge-state ../work
    person 0 coordinator ack
    same "$(strata fact get db host) $(strata fact get web host)" "bergen-a lima"
    grep builds "$segment" >.strata/quarantine/1.tail
    try 0 quarantine restore 1.tail
    same "$(strata count builds)" 5
    hasnt "$(strata doctor)" "in order"
    has "$(strata doctor)" "text is in quarantine"
    try 0 quarantine dismiss 1.tail
    hasnt "$(strata doctor)" "text is in quarantine"
    grep -rq builds .strata/quarantine
}

# --- the ledger ---

@test "ledger: a replacement cannot rename a key in the index" {
    pay 0
    for i in {1..200}; do # until SQLite has moved the key into its main file
        strata once --key "k$i" -- true
        [ "$(cat .strata/strong/index-*.db | wc -c)" -le 4096 ] || break
    done
    sed -i s/pay-oslo/pay-rome/g .strata/strong/index-*.db* .strata/strong/log/*/*
    pay 0
    ran 1
}

@test "ledger: restored exactly, it knows its keys" {
    pay 0
    with_grep oslo bergen
    try 1 doctor
    has "$output" "changed the ledger"
    try 0 doctor --fix
    no_index
    pay 0
    ran 1
    try 0 once --key new -- true
}

@test "ledger: a changed line never counts, and giving up doubts every key" {
    pay 0
    strata once --key later -- true
    with_grep pay-oslo pay-rome
    no_index
    pay 111
    try 1 doctor --fix
    pay 111
    try 4 doctor --fix --give-up-ledger
    person 1 doctor --fix --give-up-ledger
    strata init
    pay 116
    person 0 coordinator move --force --reason damaged
    pay 117
    ran 1
}

@test "ledger: no deleted line lets an effect run again" {
    pay 0
    cp .strata/strong/log/*/*.jsonl ../ledger
    for edit in 1d '$d' /pay-oslo/d; do
        sed "$edit" ../ledger >"$(echo .strata/strong/log/*/*.jsonl)"
        no_index
        try 1 doctor --fix
        pay 111
    done
    ran 1
}

@test "ledger: without a watermark, it is not cut at a changed line" {
    pay 0
    with_grep pay-oslo pay-rome
    : >.strata/strong/page
    rm .strata/strong/witness/*
    pay 111
    try 0 doctor --fix --replaced oslo --with rome
    person 0 coordinator move --force --reason repaired
    pay 0
    ran 1
}

@test "ledger: a copy that was made during a write is no damage" {
    pay 0
    cp -a . ../copy
    truncate -s -20 ../copy/.strata/strong/log/*/*
    try 0 -C ../copy doctor
}
