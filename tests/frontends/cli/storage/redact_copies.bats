#!/usr/bin/env bats
# redact_copies.bats - a redaction reaches every copy, and no exchange undoes it.
load ../../../support/helpers
load secrets

@test "merge-state carries the order, and the copy confirms it" {
    leak
    copy other
    strata --dir ../other fact set own note "also $SECRET"
    strata merge-state ../other
    redact --json
    json '.data.leftovers | map([.kind, .name]) == [["copy", "other"]]'
    try 0 --dir ../other merge-state "$PWD"
    has "$stderr" "was redacted"
    strata merge-state ../other
    clean . ../other
    same "$(digest ../other)" "$(digest)"
    same "$(ledger_head ../other)" "$(ledger_head)"
    try 0 redact --json
    json '.data.leftovers == []'
    healthy ../other
}

@test "the records of a copy that was away never reach the disk with the value" {
    strata fact set db port 1
    copy away
    strata --dir ../away fact set own note "also $SECRET"
    leak
    redact
    STRATA_DIE_AT=append.published run -137 "$STRATA_MORTAL" merge-state ../away
    has "$(strata fact get own note)" "also [redacted-"
    clean .
    strata --dir ../away merge-state "$PWD"
    clean ../away
}

@test "a snapshot or a ledger that arrives later does not bring it back" {
    leak
    copy other
    redact --dir ../other
    strata fact set db later "$SECRET"
    strata archive --older-than 0s
    strata --dir ../other merge-state "$PWD"
    clean ../other
    effect later "$SECRET"
    strata --dir ../other merge-state "$PWD"
    clean ../other
    strata merge-state ../other
    clean .
    same "$(ledger_head ../other)" "$(ledger_head)"
}

@test "two copies give the same order, and agree" {
    leak
    copy other
    redact
    redact --dir ../other
    strata merge-state ../other
    strata --dir ../other merge-state "$PWD"
    same "$(digest ../other)" "$(digest)"
    try 0 status --json
    json '.data.pending == 0'
}

@test "sync carries the order; the remote is named, and can then drop the value" {
    clones
    leak
    strata sync
    strata --dir ../two fact set own note "also $SECRET"
    strata --dir ../two sync
    redact --json
    json '.data.leftovers | any(.kind == "remote" and .name == "origin") and any(.kind == "repository")'
    for dir in . ../two . ../two .; do
        strata --dir "$dir" sync
        clean "$dir/.git/strata"
    done
    same "$(digest ../two)" "$(digest)"
    same "$(ledger_head ../two)" "$(ledger_head)"
    for dir in ../hub . ../two; do
        git -C "$dir" gc -q --prune=now
        git -C "$dir" cat-file --batch --batch-all-objects >../objects
        clean ../objects
    done
    try 0 redact --json
    json '.data.leftovers == []'
    git clone -q ../hub ../three
    strata --dir ../three init
    strata --dir ../three sync origin --yes
    has "$(strata --dir ../three fact get own note)" "also [redacted-"
}

@test "each replica redacts its staged texts, and stages nothing else" {
    clones
    mkdir notes
    echo "db: $SECRET" >notes/db.md
    strata track notes/
    strata sync
    cd ../two
    strata sync
    strata track notes/
    echo staged >>notes/db.md
    echo "own $SECRET" >unshared.txt
    git add notes/db.md unshared.txt
    echo unstaged >>notes/db.md
    redact --dir ../one
    strata --dir ../one sync
    strata sync
    has "$(git show :notes/db.md)" "db: [redacted-"
    same "$(git show :notes/db.md)" "$(head -n 2 notes/db.md)"
    same "$(tail -n 2 notes/db.md)" $'staged\nunstaged'
    same "$(git show :unshared.txt)" "own $SECRET"
}

@test "a locked index leaves the redaction unfinished, and says what to do" {
    clones
    echo "db: $SECRET" >db.md
    strata track db.md
    git add db.md
    touch .git/index.lock
    run ! strata redact - --yes <<<"$SECRET"
    has "$output" "do not commit"
    has "$output" ".git/index.lock"
    clean db.md .git/strata
    rm .git/index.lock
    strata sync
    has "$(git show :db.md)" "db: [redacted-"
}

@test "a staged view with an escaped value is named until it is staged again" {
    clones
    local value='Zq7xK9*_|abc1235'
    strata fact set db password "$value"
    strata view add facts
    git add -f FACTS.md
    run ! strata redact - --yes <<<"$value"
    has "$output" "FACTS.md still has the secret"
    git add -f FACTS.md
    try 0 redact
    hasnt "$(git show :FACTS.md)" Zq7xK9
}

@test "a remote that never got the value is not named" {
    clones
    leak
    redact --json
    json '.data.leftovers | all(.kind == "copy")'
    strata sync
    git -C ../hub cat-file --batch --batch-all-objects >../objects
    clean ../objects
}

@test "an earlier backup is named until it is replaced" {
    leak
    strata backup ../monday
    redact --json
    json '.data.leftovers | length == 1 and .[0].kind == "backup" and (.[0].name | endswith("/monday"))'
    rm ../monday
    strata backup ../monday
    clean ../monday
    try 0 redact --json
    json '.data.leftovers == []'
}

@test "an order that is imported into another workspace does nothing there" {
    leak
    redact
    strata export >../facts.jsonl
    mkdir ../foreign
    cd ../foreign
    strata init --new
    strata import ../facts.jsonl
    strata fact set db word "$SECRET"
    strata redact
    same "$(strata fact get db word)" "$SECRET"
}

checksums() { # checksums DIR FILE: how many saves of the file have one
    cat "$1"/.git/strata/log/*/*.jsonl | grep "\"file:$2\"" | grep -cE '"v":"([0-9]+ ){3}[0-9a-f]{16}' || true
}

@test "saves whose text had the value lose their checksums, also those of a replica that was away" {
    clones
    echo "password $SECRET" >NOTES.md
    echo other >OTHER.md
    strata track NOTES.md OTHER.md
    echo kept >>NOTES.md
    strata sync origin
    (cd ../two && strata sync origin && strata track NOTES.md)
    redact
    echo after >>NOTES.md
    strata sync origin
    (cd ../two && echo away >>NOTES.md && strata track NOTES.md && strata sync origin && strata sync origin)
    strata sync origin
    for replica in . ../two; do
        clean "$replica/.git/strata"
        same "$(grep -o saves: "$replica/.git/strata/redactions" | grep -c .)" 2
        healthy "$replica"
    done
    for replica in . ../two; do
        same "$(checksums "$replica" NOTES.md)" 1
        same "$(checksums "$replica" OTHER.md)" 1
    done
}
