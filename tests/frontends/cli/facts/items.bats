#!/usr/bin/env bats
# items.bats - importing a knowledge graph of items.json files.
# shellcheck disable=SC2154 # try() sets $stderr
load ../../../support/helpers

ANN=life/areas/people/ann/items.json

setup() {
    program_alone
    in_workspace
    mkdir -p life/areas/people/ann life/projects/shed
    cat >$ANN <<'END'
[
  {"id": "a-2", "fact": "Lives in Köln", "category": "status", "timestamp": "2026-06-01",
   "status": "active", "supersededBy": null, "relatedEntities": ["projects/shed"]},
  {"id": "a-1", "fact": "Lives in Ulm", "category": "status", "timestamp": "2024-04-01",
   "status": "superseded", "supersededBy": "a-2", "relatedEntities": ["places/ulm", "projects/shed"]}
]
END
    echo '[{"id":"s-1","fact":"Needs a roof","relatedEntities":["areas/people/ann"]}]' >life/projects/shed/items.json
}

shown() {
    strata fact list "$@" | sed 's/ (ann, [^)]*)$//'
}

edit() {
    jq "$1" $ANN >edited
    mv edited $ANN
}

@test "only the active fact is shown; the history has the other with its date" {
    try 0 import $ANN
    has "$output" "people/ann: 1 fact added, 1 superseded"
    same "$(shown)" $'people/ann a-2 = Lives in Köln (status, 2026-06-01)\npeople/ann related has -> projects/shed'
    try 0 history people/ann
    has "$output" "Lives in Ulm (status, 2024-04-01) [superseded by a-2]"
    has "$output" places/ulm
    [[ $output == *Köln*Ulm* ]]
    same "$(strata search Ulm 2>/dev/null)" ""
    try 0 pending --json
    hasnt "$output" people/ann
}

@test "a tree has an entity for each directory, and its links meet" {
    mkdir -p life/old/projects/shed life/.trash/x life/projects/empty
    echo '[{"id":"s-1","fact":"Was red"}]' | tee life/.trash/x/items.json >life/old/projects/shed/items.json
    echo '[]' >life/projects/empty/items.json
    ln -s .. life/loop
    try 0 import life/
    has "$output" "4 entities: 3 facts added"
    has "$stderr" "so this one is old/projects/shed"
    same "$(shown projects/shed)" $'projects/shed related has -> people/ann\nprojects/shed s-1 = Needs a roof'

    try 0 import $ANN --json
    json '.data.written == 0'
    cd life/areas/people/ann
    try 0 import items.json --json
    json '.data.written == 0'
}

@test "a second import adds only what changed" {
    strata import life
    edit '.[0].accessCount = 9'
    try 0 import life --json
    json '.data | .written == 0 and .records == 0 and .same == 3'

    edit '.[0] += {status: "superseded", supersededBy: "a-3"} | . + [{id: "a-3", fact: "Lives in Kiel", timestamp: "2026-09-09"}]'
    try 0 import life --json
    json '.data | .added == 1 and .superseded == 1 and .same == 2 and .links == 1'
    same "$(shown people/ann)" "people/ann a-3 = Lives in Kiel (2026-09-09)"

    edit '.[2].fact = "Lives near Kiel"'
    try 0 import life
    has "$stderr" 'people/ann a-3: the file replaces "Lives in Kiel'

    edit '.[0] += {status: "active", supersededBy: null}'
    strata import life
    has "$(shown people/ann)" "a-2 = Lives in Köln"
    has "$(shown people/ann)" "-> projects/shed"
}

@test "what was changed in the workspace stays while the file is the same" {
    strata import life
    strata fact set people/ann a-2 "Lives in Bonn"
    strata fact unset projects/shed s-1
    strata fact remove people/ann related projects/shed --link
    try 0 import life --json
    json '.data | .written == 0 and .kept == 2'
}

@test "the forms that agents write" {
    cat >$ANN <<'END'
// kept by the nightly job
{"name": "Ann", "facts": [
  {"Fact": "Plays chess", "date": "2026-01-30", "status": "Pending"},
  {"fact": "Plays go", "superseded_by": "gave it up"},
  {"id": 1, "fact": "Has a cat", "ts": 1780000000000},
  {"id": 1, "fact": "Has a dog"},
  {"id": 2, "fact": "Rents"},
  {"id": 3, "fact": "Owns", "supersedes": 2},
  {"id": "related", "fact": "Has a sister", "related": "#12"},
]}
END
    try 0 import $ANN
    has "$stderr" "used twice"
    same "$(shown | sed 's/^people.ann //; s/^fact-[0-9a-f]*/fact/')" "1 = Has a cat (2026-05-28)
1.2 = Has a dog
3 = Owns
fact = Plays chess (Pending, 2026-01-30)
related has -> entity:#12
related.2 = Has a sister"
    has "$(strata history people/ann)" "Plays go [superseded by gave it up]"
    try 0 import $ANN --json
    json '.data.written == 0'
}

@test "other encodings and line ends are the same graph" {
    strata import $ANN
    cp $ANN plain
    for encoding in UTF-16 UTF-32; do
        sed 's/$/\r/' plain | iconv -f UTF-8 -t $encoding >$ANN
        try 0 import $ANN --json
        json '.data | .written == 0 and .same == 2'
    done
}

@test "a file in a code page is refused" {
    printf '[\n{"id":"x","fact":"caf\xe9"}]\n' >$ANN
    try 2 import $ANN
    has "$stderr" "$ANN, line 2"
    has "$stderr" "save the file as UTF-8"
}

@test "one broken file of a tree writes nothing, unless it is skipped" {
    printf '[{"id":"x","fact":"fine"},\n{"id":"y"}]\n' >$ANN
    try 2 import life
    has "$stderr" "$ANN, line 2"
    try 0 import life --dry-run --skip-broken
    same "$(shown)" ""

    try 0 import life --skip-broken --json
    json '.data | .added == 2 and (.unread[0].file | endswith("ann/items.json")) and .unread[0].from == 2'
}

@test "--entity names the entity of one file" {
    try 2 import - --format items <$ANN
    has "$stderr" --entity
    try 0 import - --entity Ann <$ANN
    has "$(shown Ann)" Köln
    try 2 import life --entity Ann
    try 2 import $ANN --entity Ann --format csv
}

@test "another format in a file of that name stays what it is" {
    echo '[{"entity":"a","attribute":"b","value":"c","fact":true}]' >items.json
    try 0 import items.json --json
    json '.data.format == "jsonl"'
}
