#!/usr/bin/env bats
# strata backup and strata restore, as a person uses them.
load ../../../support/helpers

setup() {
    program_alone
    git_alone "$BATS_TEST_TMPDIR"
    in_workspace git
    FILE=$BATS_TEST_TMPDIR/backup.tar.gz EFFECTS=$BATS_TEST_TMPDIR/effects
    strata fact set api port 1
}

pay() { # pay STATUS KEY
    try "$1" once --key "$2" -- sh -c "echo paid | tee -a '$EFFECTS'"
}

digest() {
    strata status --json | jq -r .data.digest
}

elsewhere() {
    mkdir ../new
    cd ../new || return
}

@test "a restore has the facts, tasks, history, ledger and output, and a new identity" {
    strata add first
    pay 0 one
    strata archive --older-than 0
    strata fact set api port 2
    try 0 backup "$FILE" --json
    json ".data.digest == \"$(digest)\""
    same "$(find "$FILE" -perm 600)" "$FILE"
    before=$(digest)
    elsewhere
    try 0 restore "$FILE"
    same "$(digest)" "$before"
    try 0 history api port
    has "$output" "= 1"
    try 0 op output one
    has "$output" paid
    has "$(strata add second)" @desk-
    strata doctor
    strata log verify
    strata -C ../work add third
    strata merge-state ../work
    same "$(strata list | grep -c 'first\|second\|third')" 3
}

@test "a backup leaves out the server's answers, which no redaction reaches" {
    state=$(strata status --json | jq -r .data.state_dir)
    echo "an old answer" | tee "$state/requests.db" >"$state/requests.db-wal"
    try 0 backup "$FILE"
    elsewhere
    person 0 restore "$FILE"
    same "$(find . -name 'requests.db*')" ""
}

@test "a state with dropped archives and a shrunk ledger" {
    pay 0 one
    person 0 archive --older-than 0 --drop --yes
    strata backup "$FILE"
    elsewhere
    person 0 restore "$FILE" --decide
    same "$(strata fact get api port)" 1
    run pay 0 one
    ran 1
    strata doctor
}

@test "nothing is decided twice" {
    pay 0 one
    strata backup "$FILE"
    pay 0 two
    elsewhere
    try 4 restore "$FILE" --decide
    try 0 restore "$FILE"
    has "$output" "coordinator move --force"
    pay 116 two
    person 0 restore "$FILE" --replace --decide
    pay 0 one
    pay 117 two
    ran 2
}

@test "--replace keeps the earlier state and a whole ledger, and says what is newer" {
    strata add first
    strata backup "$FILE"
    strata fact set api port 2
    pay 0 one
    try 1 restore "$FILE"
    same "$(strata fact get api port)" 2
    try 0 restore "$FILE" --replace --json
    json '.data | .newer == 1 and .ledger_kept and .here'
    aside=$(jq -r .data.replaced <<<"$output")
    same "$(strata fact get api port)" 1
    pay 0 one
    pay 0 two
    STRATA_STATE_DIR=$aside pay 116 two
    ran 2
    strata merge-state "$aside"
    same "$(strata fact get api port)" 2
}

@test "after --replace, a task that was done since the backup is not handed out" {
    strata add first
    strata backup "$FILE"
    strata add lost
    strata next
    strata "done" 1
    strata next
    strata restore "$FILE" --replace
    try 5 next --agent bob
    has "$(strata show 1)" "done"
    strata add second
    try 0 next --agent bob
    has "$output" second
    strata doctor
}

@test "a damaged state gives no backup, and a damaged ledger is replaced" {
    pay 0 one
    strata backup "$FILE"
    cp "$FILE" ../good
    for log in .git/strata/{strong/,}log/*/*.jsonl; do
        printf X | dd of="$log" bs=1 seek=100 conv=notrunc 2>/dev/null
        run ! strata backup "$FILE" --overwrite
        cmp "$FILE" ../good
    done
    try 0 restore "$FILE" --replace --json
    json '.data | .ledger_kept or .here | not'
    strata doctor
    strata log verify
}

@test "a file that is cut, changed or no backup changes nothing" {
    strata beat working
    strata backup "$FILE"
    mkdir ../bad ../unpacked
    size=$(wc -c <"$FILE")
    for n in 0 10 $((size / 2)) $((size - 1)); do
        head -c "$n" "$FILE" >"../bad/cut-$n"
    done
    { head -c 300 "$FILE" && printf XX && tail -c +303 "$FILE"; } >../bad/changed
    strata export >../bad/export
    tar -czf ../bad/by-hand -C .git strata
    tar -xzf "$FILE" -C ../unpacked
    rm ../unpacked/strata/board/ann
    tar -czf ../bad/incomplete -C ../unpacked strata-backup strata
    before=$(ls -Ai .git)
    for file in ../bad/*; do
        try 1 restore "$file" --replace
        has "$stderr" "is damaged, or is not a backup"
        try 1 restore "$file" --dry-run
    done
    echo "strata-backup 2" >../unpacked/strata-backup
    tar -czf ../newer -C ../unpacked strata-backup strata
    run ! strata restore ../newer --replace
    has "$output" "update Strata on this machine"
    try 0 restore "$FILE" --dry-run
    same "$(ls -Ai .git)" "$before"
}

@test "newer records come from the remote, and no line of a file is doubled" {
    git init -q --bare ../hub
    git remote add origin "$HOME/hub"
    echo one >NOTES.md
    strata track NOTES.md
    strata sync origin --yes
    strata backup "$FILE"
    strata append NOTES.md two
    strata sync
    git clone -q "$HOME/hub" ../new
    cp NOTES.md ../new
    cd ../new
    published=$(git ls-remote origin)
    try 0 restore "$FILE"
    has "$output" "received from origin: 1"
    same "$(git ls-remote origin)" "$published"
    strata sync
    same "$(cat NOTES.md)" $'one\ntwo'
    rm -rf ../hub
    try 0 restore "$FILE" --replace
    has "$stderr" "origin may have newer records"
}

@test "older and missing files of the work tree remove nothing" {
    echo one | tee NOTES.md >MORE.md
    strata track NOTES.md MORE.md
    strata view add facts
    strata view add queue
    mkdir ../new
    cp NOTES.md FACTS.md ../new
    strata append NOTES.md two
    strata fact set api host desk
    strata backup "$FILE"
    cd ../new
    strata restore "$FILE"
    same "$(cat NOTES.md MORE.md)" $'one\ntwo\none'
    grep host FACTS.md
    [ -s QUEUE.md ]
}

@test "--replace puts files back too, and their newer lines return once" {
    echo one >NOTES.md
    strata track NOTES.md
    strata view add queue
    strata backup "$FILE"
    strata append NOTES.md two
    strata append NOTES.md three
    strata add later
    strata restore "$FILE" --replace
    restored=$(cat NOTES.md)
    strata merge-state .git/strata.replaced-*
    same "$(cat NOTES.md)" $'one\ntwo\nthree'
    same "$restored" one
    same "$(strata list | grep -c later)" 1
}

@test "if the state is lost, a file's new lines stay, and lines that others removed do not return" {
    git init -q --bare ../hub
    printf 'one\nold\n' >NOTES.md
    strata track NOTES.md
    strata sync "$HOME/hub" --yes
    strata backup "$FILE"
    strata append NOTES.md newer
    strata sync
    git clone -q "$HOME/hub" ../other
    (cd ../other && strata init && strata track NOTES.md && echo one >NOTES.md && strata sync origin --yes)
    strata append NOTES.md unsent
    rm -r .git/strata
    strata restore "$FILE"
    same "$(cat NOTES.md)" $'one\nunsent'
}

@test "redact names the backups, and a restore warns of the secret" {
    strata fact set db password hunter2-hunter2
    strata backup "$FILE"
    person 0 redact --fact db password --yes
    has "$output" "$FILE"
    strata backup ../clean
    hasnt "$(tar -xzOf ../clean | tr -d '\0')" hunter2
    try 0 restore "$FILE" --replace
    has "$stderr" "older than a redaction"
}

@test "names of files" {
    try 0 backup .. --quiet
    [[ $output == ../strata-20*.tar.gz ]]
    try 1 backup "$output"
    strata backup -- '-a b:c'
    strata restore --dry-run -- '-a b:c'
    try 2 backup -
    try 2 backup .git/strata/inside
    run ! strata backup missing/file
    try 1 restore missing
    try 2 restore --replace --state-dir "$PWD" -- '-a b:c'
    run ! env PATH="$PWD" "$STRATA" backup other
    has "$output" "tar and gzip"
    same "$(ls -A | LC_ALL=C sort)" $'-a b:c\n.git'
}

@test "an unpacked backup repairs a line, and merges" {
    strata fact set api host desk
    strata backup "$FILE"
    tar -xzf "$FILE" -C ..
    log=$(echo .git/strata/log/*/*.jsonl)
    printf XXXX | dd of="$log" bs=1 seek=130 conv=notrunc 2>/dev/null
    rm .git/strata/index-*
    strata doctor --fix --from ../strata
    same "$(strata fact get api port)" 1
    elsewhere
    strata init
    strata merge-state ../strata
    same "$(strata fact get api host)" desk
}

@test "an empty state, and one of version 0.1.0" {
    mkdir ../empty ../old
    strata -C ../empty init
    tar -xzf "$BATS_TEST_DIRNAME/../../../compat/state-v1.tar.gz" -C ../old
    for state in "$HOME/empty/.strata" "$(find "$HOME/old" -name strong | sort | head -n 1)/.."; do
        strata backup --state-dir "$state" "$FILE" --overwrite
        strata restore "$FILE" --replace --other-project --offline
        same "$(digest)" "$(STRATA_STATE_DIR=$state digest)"
        strata fact set api port 2
        strata doctor
    done
}
