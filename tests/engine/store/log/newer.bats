#!/usr/bin/env bats
# newer.bats - a line with a correct checksum that does not decode comes from a newer Strata. It is no damage.
#
#   STRATA=build/strata bats tests/engine/store/log/newer.bats

load ../../../support/helpers

UPDATE="made by a newer Strata; update Strata on this machine"
# Each keeps the length of a line.
NEW_HEAD='s/"t":/"T":/'
NEW_BODY='s/"v":/"V":/'

setup() {
    program_alone
    in_workspace
    strata fact set api port 1
    segment=$(echo .strata/log/*/*.jsonl)
}

checksum() {
    python3 -c 'import ctypes, sys
xxh3, line = ctypes.CDLL("libxxhash.so.0").XXH3_64bits, sys.argv[1].encode()
xxh3.restype = ctypes.c_uint64
print("%016x" % xxh3(line, ctypes.c_size_t(len(line))))' "$1"
}

make_newer() { # make_newer SED_SCRIPT SEGMENT: changes its last record, and seals that again
    local before line
    before=$(sed '$d' "$2")
    line=$(tail -1 "$2" | sed -e "$1" -e 's/,"x":.*//')
    printf '%s\n%s,"x":"%s"}\n' "$before" "$line" "$(checksum "$line")" >"$2"
}

asks_for_update() { # asks_for_update ARGUMENT...
    run -1 strata "$@"
    has "$output" "$UPDATE"
    hasnt "$output" damage
    same "$(find . -path '*/quarantine/*')" ""
}

# The newer process died before it noted its record in the page.
behind_the_tail() { # behind_the_tail SED_SCRIPT
    cp -a .strata ../before
    strata fact set api port 2
    make_newer "$1" "$segment"
    cp "$segment" "../before/${segment#.strata/}"
    roll_back ../before .strata
    rm .strata/index-*
}

stays_untouched() {
    cp "$segment" ../segment
    asks_for_update fact set api port 3
    asks_for_update doctor
    asks_for_update doctor --fix
    cp -a . ../copy
    asks_for_update -C ../copy status
    cmp "$segment" ../segment
    cmp "../copy/$segment" ../segment
}

@test "a newer head at the tail" {
    behind_the_tail "$NEW_HEAD"
    stays_untouched
}

@test "a newer operation at the tail" {
    behind_the_tail "$NEW_BODY"
    stays_untouched
}

@test "with a wrong checksum, the same line goes to quarantine" {
    behind_the_tail "$NEW_HEAD"
    printf '%s\n' "$(sed '$s/port/pork/' "$segment")" >../segment
    cp ../segment "$segment"
    try 0 fact set api port 3
    grep -q pork .strata/quarantine/*
}

@test "a read names a newer record" {
    strata fact set api port 2
    make_newer "$NEW_BODY" "$segment"
    rm .strata/index-*
    asks_for_update fact get api port
    asks_for_update doctor
}

@test "merge-state refuses newer records, and this copy goes on" {
    for change in "$NEW_HEAD" "$NEW_BODY"; do
        cp -a . ../copy
        strata -C ../copy fact set api port 2
        make_newer "$change" "$(grep -l '"v":"2"' ../copy/.strata/log/*/*)"
        asks_for_update merge-state ../copy
        same "$(strata fact get api port)" 1
        try 0 fact set api owner ann
        try 0 doctor
        rm -r ../copy
    done
}

@test "sync refuses a copy with newer records, and receives from the others" {
    cd ..
    git init -q --bare hub
    for copy in a b c; do
        git clone -q hub "$copy"
        strata init --new --name "$copy" "$copy"
        strata -C "$copy" sync origin --yes
    done
    strata -C c fact set api host c
    strata -C c sync
    strata -C b sync
    strata -C b fact set api owner b
    strata -C b fact set api port 2
    strata -C b sync
    ref=refs/strata/$(jq -r .replica b/.git/strata/identity)
    git clone -q hub newer
    git -C newer pull -q origin "$ref"
    piece=$(grep -l '"v":"2"' newer/log-*/*/*)
    make_newer "$NEW_BODY" "$piece"
    mv "$piece" "${piece%-*}-$(tail -1 "$piece" | jq -r .x)"
    git -C newer add .
    git -C newer -c user.name=t -c user.email=t@example.org commit -qm newer
    git -C newer push -q origin "HEAD:$ref"
    asks_for_update -C a sync
    has "$output" "$ref"
    try 0 -C a doctor
    same "$(strata -C a fact get api host)" c
}
