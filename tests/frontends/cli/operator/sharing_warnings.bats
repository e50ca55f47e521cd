#!/usr/bin/env bats
# sharing_warnings.bats - what `status`, `health` and `doctor` say of a shared folder.

load ../../../support/helpers
load ../../../support/remote_ledger
load ../../../support/shared_folders

setup_file() {
    make_hub
}

setup() {
    begin_folders
}

teardown() {
    end_folders
}

# The lines of `status` before the running tasks.
beginning() {
    strata -C "$1" status | sed '/^running/,$d'
}

all_three() { # all_three has|hasnt TEXT
    for command in status health doctor; do
        try 0 -C a "$command"
        "$1" "$output" "$2"
    done
}

has_sender() {
    pgrep -P "$1" -f -- --notify >/dev/null
}

@test "nothing syncs unless a watcher runs, whoever has started it" {
    share_folders a
    all_three has "nothing syncs in the background"
    all_three hasnt healthy
    all_three hasnt "in order"
    has "$(strata -C a status | sed -n 1p)" "nothing syncs"

    for _ in 1 2; do
        start_watcher a 1h
        patiently has_sender $!
    done
    kill -9 "${started[0]}"
    wait "${started[0]}" || true
    all_three hasnt "not running"
    stop_all
    has "$(strata -C a sync --no-unit)" "may still send your edits"
    all_three has "nothing syncs"
    all_three has "sent only when you run a command"
    person 0 -C a uninit
    hasnt "$(strata -C a status)" "nothing syncs"
}

@test "status begins with a failed sync, and with a file that is held here or elsewhere" {
    echo one >a/note.md
    share_folders a b
    echo "ghp_$(printf 'A1b2%.0s' {1..9})" >>a/note.md
    syncs a b
    has "$(beginning b)" "laptop: it holds back note.md"
    mv hub away
    run ! strata -C a sync
    has "$(beginning a)" "the last sync with"
    has "$(beginning a)" "note.md: may have a secret"
}

@test "status names the newest file that is left out, until it is gone or excepted" {
    share_folders a
    hasnt "$(beginning a)" "left out"
    ln -s nowhere a/link
    has "$(beginning a)" "1 file is left out: link ("
    head -c 6000000 /dev/urandom >a/photo.jpg
    has "$(beginning a)" "2 files are left out, most recently photo.jpg ("
    rm a/link
    (cd a && strata untrack photo.jpg)
    hasnt "$(beginning a)" "left out"
}

@test "a claim of another machine names that machine" {
    printf -- '- [ ] %s\n' first second >a/QUEUE.md
    share_folders a b
    strata -C a next --agent ann
    strata -C b next --agent ann
    syncs b a b
    has "$(strata -C a status)" "first (ann)"
    has "$(strata -C b status)" "first (ann on laptop)"
    for command in status board list "show 2"; do
        # shellcheck disable=SC2086
        has "$(strata -C a $command)" "ann on pi"
    done
}

@test "a memory of Hermes is named if it has more characters than its configured limit" {
    mkdir a/memories
    echo 'model: small' >a/config.yaml
    printf '§%.0s' {1..2200} >a/memories/MEMORY.md
    share_folders a
    all_three hasnt "Hermes refuses"
    echo x >>a/memories/MEMORY.md
    printf 'x%.0s' {1..1376} >a/memories/USER.md
    all_three has "memories/MEMORY.md has 2201 characters"

    printf 'memory:\n  memory_char_limit: 3000 # more\n  # user_char_limit: 3000\n' >a/config.yaml
    all_three hasnt "MEMORY.md has"
    all_three has "memories/USER.md has 1376 characters"
}
