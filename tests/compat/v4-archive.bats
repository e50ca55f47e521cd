#!/usr/bin/env bats
# v4-archive.bats - snapshots and archives of version 0.4.0, and earlier releases beside them.

load ../support/helpers

setup() {
    program_alone
    in_workspace
    strata fact set api port 1
}

@test "the fields of the commands" {
    try 0 archive --older-than 0 --force --json
    json '.data | [.dry_run, .records, .ledger_entries, .segments_removed, .archives_removed] == [false, 1, 0, 1, 0]
        and .bytes_before > 0 and .bytes_after > 0'
    try 0 archive list --json
    json '.data.parts[0] | .first == 1 and .last == 1 and .bytes > 0 and .from == .to and (.path | endswith(".jsonl.gz"))'
    try 0 archive --older-than 0 --drop --yes
    person 0 archive auto --older-than 1s --drop --yes
    try 0 archive list --json
    json '.data | .parts[0].path == null and .rule == {on: true, older_than_ms: 1000, drop: true}'
    try 0 archive auto --off --json
    json '.data.on == false'
}

@test "a stored snapshot with each kind of line opens whole" {
    mkdir ../new .strata/snapshot
    cp "$BATS_TEST_DIRNAME/snapshot-v4.jsonl" .strata/snapshot/0000000000000001.jsonl
    cd ../new
    strata init --new
    strata merge-state ../work
    same "$(strata fact get db host) $(strata count runs) $(strata fact get file:N.md text | xargs)" "c 3 uno two"
    try 0 status --json
    json '.data | [.pending, .unseen] == [1, 1]'
    same "$(strata add next | cut -d @ -f 1)" 2
}

@test "the states of earlier releases are the same after an archive" {
    for version in 1 2 3; do
        mkdir "../v$version"
        tar -xzf "$BATS_TEST_DIRNAME/state-v$version.tar.gz" -C "../v$version"
        while read -r identity; do
            state=(--state-dir "${identity%/*}")
            before=$(strata "${state[@]}" status --json | jq -c '.data | [.digest, .pending, .unseen, .tasks]')
            try 0 "${state[@]}" archive --older-than 0 --force --json
            json '.data.records > 0'
            same "$(strata "${state[@]}" status --json | jq -c '.data | [.digest, .pending, .unseen, .tasks]')" "$before"
            touch "checked-$version"
        done < <(find "../v$version" -path '*strata/identity')
        [ -e "checked-$version" ]
    done
}

# Without the page of the ledger, in which the doctor of 0.3.0 notes that it takes a lock.
files() { find . ../old/.strata/log -type f ! -path '*/strong/page' -exec cksum {} + | sort; }

@test "an earlier release asks for an update, and changes nothing" {
    old=$("$BATS_TEST_DIRNAME/build-old.sh" "$STRATA_OLD_DIR") || { [ $? -eq 77 ] && skip "it is not in this history"; }
    mkdir ../old
    (cd ../old && "$old" init --new --name slow && "$old" merge-state ../work && "$old" fact set own note 1)
    strata merge-state ../old
    try 3 archive --older-than 0
    has "$stderr" "cannot read a snapshot: slow"
    strata fact set api port 2
    timeout 60 "$old" log --follow >../running 2>&1 3>&- &
    eventually grep -q "port = 2" ../running
    strata archive --older-than 0 --force
    wait $! || true
    has "$(cat ../running)" "made by a newer"
    before=$(files)
    for command in "fact get api port" "fact set api port 3" "add task" "once --key k -- touch ran" "doctor --fix" init \
        "--dir ../old merge-state $PWD"; do
        # shellcheck disable=SC2086 # words
        run ! "$old" $command
        has "$output" "made by a newer"
    done
    same "$(files)" "$before"
}
