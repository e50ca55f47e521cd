#!/usr/bin/env bats
# flushes.bats - a file is on disk before a record or the list describes it. tests/guest/ cuts a real machine's power.

load ../../../support/helpers
load ../../../support/remote_ledger
load ../../../support/share_command

begin() {
    put a/notes/plan.md '- first'
    put a/QUEUE.md '- [ ] rent'
    create
}

# Prints the flushes and writes of a sync, each as "CALL PATH".
calls_of_sync() { # calls_of_sync FOLDER
    strace -o trace true || skip "this machine cannot trace"
    ASAN_OPTIONS=detect_leaks=0 strace -y -o trace -e trace=fsync,fdatasync,syncfs,pwrite64 "$STRATA" -C "$1" sync -q
    sed -n "s|^\([a-z0-9]*\)([0-9]*<$PWD/\([^>]*\)>.*|\1 \2|p" trace
}

# Prints the lines of the input before the first that matches. It fails if none does.
before() { # before PATTERN
    awk -v pattern="$1" '$0 ~ pattern { found = 1; exit } { print } END { exit !found }'
}

RECORD='^pwrite64 .*[.]jsonl$'
LIST='^pwrite64 .*/views/tracked'

@test "a new file, an edit, a deletion and a tick are flushed before their records" {
    begin
    put a/notes/new.md '- new'
    flushed=$(calls_of_sync a | before "$RECORD")
    has "$flushed" $'fsync a/notes/new.md\nfsync a/notes'

    echo '- second' >>a/notes/plan.md
    flushed=$(calls_of_sync a | before "$RECORD")
    has "$flushed" 'fsync a/notes/plan.md'

    rm -r a/notes
    flushed=$(calls_of_sync a | before "$RECORD")
    grep -x 'fsync a' <<<"$flushed"

    sed -i 's/\[ \]/[x]/' a/QUEUE.md
    flushed=$(calls_of_sync a | before "$RECORD")
    has "$flushed" 'fsync a/QUEUE.md'
}

@test "a count and an agent's status are flushed before the answer, unless --no-flush is given" {
    begin
    strace -o trace true || skip "this machine cannot trace"
    last_call_on_log() {
        ASAN_OPTIONS=detect_leaks=0 strace -y -o trace -e trace=fsync,fdatasync,pwrite64 "$STRATA" -C a "$@" >/dev/null
        grep '/strata/log/.*[.]jsonl>' trace | tail -1 | cut -d'(' -f1
    }
    has "$(last_call_on_log count builds +1)" sync
    same "$(last_call_on_log count builds +1 --no-flush)" pwrite64
    has "$(last_call_on_log beat --agent ann 'at work')" sync
}

@test "a file that is written again with the same text is flushed, and an untouched one is not" {
    begin
    put a/notes/plan.md '- first'
    has "$(calls_of_sync a)" 'fsync a/notes/plan.md'
    syncs a
    hasnt "$(calls_of_sync a)" plan.md
}

@test "the name of a received file is flushed before the list, and the list is flushed too" {
    begin
    join
    echo '- second' >>a/notes/plan.md
    syncs a
    calls=$(calls_of_sync b)
    grep -x 'fsync b/notes' <(before "$LIST" <<<"$calls")
    has "$calls" 'fdatasync b/.git/strata/views/tracked.new'
}

@test "many files take one call" {
    begin
    for number in {1..40}; do
        put "a/notes/$number.md" "- note $number"
    done
    calls=$(calls_of_sync a)
    same "$(before "$RECORD" <<<"$calls" | grep -c '^syncfs a/')" 1
    hasnt "$calls" 'fsync a/notes'
}

@test "a push to a local path flushes the folder of its refs" {
    begin
    echo '- second' >>a/notes/plan.md
    calls_of_sync a | grep -x 'fsync hub/refs/strata'
}
