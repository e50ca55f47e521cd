#!/usr/bin/env bats
# intent.bats - what a command does under a lock or key is meant.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/remote_ledger
load ../../support/share_command
load ../../support/locked_folders
load ../../support/clock

fill_outbox() {
    for mail in {1..12}; do
        put "a/outbox/$mail.txt" "To: customer $mail" "Invoice $mail is due."
    done
}

pending_count() { # pending_count FOLDER
    strata -C "$1" pending --json | jq .data.total
}

@test "a rollback with its old time follows, and so does the counter" {
    put a/config.json '{"release": 1}'
    touch -d '2 days ago' a/config.json
    begin
    gives 1 locked a "cp -p config.json ../backup; echo '{\"release\": 2}' >config.json; $COUNT"
    gives 2 locked a "cp -p ../backup config.json; $COUNT"
    gives $'{"release": 1}\n3' locked b "cat config.json; $COUNT"
    same "$(pending_count a) $(pending_count b)" "0 0"
}

@test "a deleted file may return with its old time, under a key too" {
    put a/job.txt 'resize the pictures'
    begin
    locked a 'mv job.txt ../job.txt'
    locked b true
    cp -p job.txt old.txt && touch -d '2 days ago' old.txt
    (cd b && gives "" strata once --key requeue -- mv ../old.txt job.txt)
    gives 'resize the pictures' locked a 'cat job.txt'
}

@test "a drained outbox is not sent again, and only pending --unseen lists it" {
    fill_outbox
    begin
    gives "" locked a 'rm outbox/*'
    gives "" locked b 'find . -name "[0-9]*.txt"'
    same "$(pending_count a) $(pending_count b)" "0 0"

    try 0 -C b pending --unseen --json
    json '.data.removals[0] | .kind == "deletion" and .evidence.count == 12 and .answers[0].name == "restore"'
    try 0 -C b pending --unseen
    has "$output" "deleted 12 files"
    undo=$(grep -o 'strata resolve .* --restore.*' <<<"$output")
    (cd b && eval "$undo")
    gives "" locked b true
    gives 12 locked a 'ls outbox | wc -l'
    try 0 -C a pending --unseen --json
    json '.data | has("removals") | not'
}

@test "a later deletion without the lock does not add up with a drained outbox" {
    fill_outbox
    put a/note.md hello
    begin
    locked a 'rm outbox/*'
    rm a/note.md
    syncs a
    same "$(pending_count a)" 0
    try 0 -C a resolve --all --seen
    try 0 -C a pending --unseen
    has "$output" "no unseen changes"
}

@test "each drain is an item of its own, and only the latest twenty are kept" {
    mkdir own && cd own
    put keep.md hello
    strata init --new >/dev/null
    strata track ./ >/dev/null
    for turn in {1..22}; do
        strata lock outbox -- sh -c "mkdir -p outbox; echo one $turn >outbox/1.md; echo two $turn >outbox/2.md"
        strata lock outbox -- rm -r outbox
    done
    try 0 pending --unseen --json
    json '.data.removals | length == 20'
}

@test "mails that move into a local folder are gone for the next holder" {
    fill_outbox
    put a/.gitignore sent/
    begin
    gives "" locked a 'mv outbox sent'
    gives "" locked b 'find . -name "[0-9]*.txt"'
}

@test "if no shared file is left, the deletions are held" {
    fill_outbox
    begin_without_dependencies
    run -0 --separate-stderr locked a 'rm -r outbox count.txt'
    has "$stderr" "did not follow the release"
    run -0 --separate-stderr locked b 'ls outbox | wc -l'
    same "$output" 12
}

@test "what was done before the lock keeps its guard" {
    fill_outbox
    begin
    rm -r a/outbox
    run -0 locked a true
    run -0 --separate-stderr locked b 'ls outbox | wc -l'
    same "$output" 12
    same "$(pending_count a)" 1
}

@test "a grant of over ten minutes gets the usual guards" {
    use_fake_clock
    fill_outbox
    begin
    token=$(strata -C a lock acquire standby --ttl 1h)
    pass_time 601
    rm -r a/outbox
    try 0 -C a lock release standby --token "$token"
    has "$stderr" "over half of its files"
    syncs b
    [ -e b/outbox/1.txt ]
}

@test "a line that arrives during the command is merged" {
    put a/log.md '- one' '- two'
    begin
    run -0 locked a 'cp log.md ../read; echo "- the plumber comes on Friday" >>../b/log.md
        '"$STRATA"' -C ../b sync; '"$STRATA"' sync; { cat ../read; echo "- twelve invoices sent"; } >log.md'
    syncs b
    has "$(cat b/log.md)" "- the plumber comes on Friday"
    has "$(cat b/log.md)" "- twelve invoices sent"
}

@test "a job that commits the deletion of an uncommitted file has deleted it" {
    begin
    git -C a commit -qm one && git -C a push -q origin HEAD:main
    locked a 'echo "call Ida" >errand.md'
    job j --ephemeral
    try 0 share --yes
    cd "$TOP"
    gives "" locked j 'rm errand.md && git add -A && git commit -qm done --allow-empty' --strict-files
    gives "" locked b 'test ! -e errand.md'
}

@test "a stash and its pop do not overrule the holder" {
    begin
    git -C a commit -qm one && git -C a push -q
    gives 1 locked b "$COUNT"
    gives 2 locked a "git stash -q && git pull -q --rebase && git stash pop -q && { $COUNT; }"
    gives 3 locked b "$COUNT"
}

@test "another writer's outdated save during a key loses no line silently, and a holder's own removal asks nothing" {
    put a/MEMORY.md '# People' '- Ida likes tea.' '' '# To do' '- Book the train.'
    begin
    cp a/MEMORY.md read-by-editor
    sed -i '/Ida/a - Bob is allergic to nuts.' b/MEMORY.md
    syncs b
    syncs a
    (cd a && strata once --key brief -- sh -c '{ cat ../read-by-editor; echo "- Feed the cat."; } >MEMORY.md')
    same "$(pending_count a)" 1
    (cd a && strata track --merge MEMORY.md)
    has "$(cat a/MEMORY.md)" "Bob is allergic"
    has "$(cat a/MEMORY.md)" "Feed the cat"

    syncs a
    syncs b
    sed -i '/Ida/a - Eve has moved to Bergen.' b/MEMORY.md
    syncs b
    (cd a && strata lock MEMORY.md -- sh -c 'sed -i /Eve/d MEMORY.md; echo "- Water the plants." >>MEMORY.md')
    same "$(pending_count a) $(grep -c Eve a/MEMORY.md)" "0 0"
}

@test "a machine that spells the lock's file differently waits for the holder, and gets its edit" {
    begin
    try 0 -C a lock acquire count.txt
    echo 41 >a/count.txt
    run -115 under ./count.txt b "$COUNT"
    has "$output" "count.txt is held by"
    try 0 -C a unlock count.txt
    gives 42 under ./count.txt b "$COUNT"
}
