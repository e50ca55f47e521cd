#!/usr/bin/env bats
# local_locks.bats - each wait for a lock of the state directory has a deadline, and the time for work is not that.
# shellcheck disable=SC2154

load ../../support/helpers

setup() {
    program_alone
    git_alone "$BATS_TEST_TMPDIR"
    in_workspace git
}

teardown() {
    exec 9<&-
}

take_lock() { # take_lock NAME: until the end of the case, or `flock -u 9`
    exec 9>>".git/strata/$1.lock"
    flock 9
}

@test "a stopped process with the lock of the rules, the private files or a backup blocks nobody for ever" {
    echo one >note.md
    echo '*.log' >.gitignore
    strata track ./ --all

    take_lock rules
    try 0 track --except note.md --wait 100ms
    has "$stderr" "another process is changing the rules"

    take_lock private
    echo two >other.md
    run timeout 30 "$STRATA" status --wait 100ms
    has "$output" "another process is surveying private files"

    take_lock backup
    try 5 backup ../state.backup --wait 100ms
    has "$stderr" "another process is writing a backup"
}

@test "a wait of 0s for work still waits for another writer" {
    strata add one && strata add two
    for words in 'work -q -- true' 'lock deploy -- true' 'once --key mail -- true' 'inbox'; do
        take_lock append
        (sleep 0.3 && flock -u 9) 3>&- &
        # shellcheck disable=SC2086
        try 0 --wait 0s $words
        wait $!
    done
    try 0 list --json
    json '.data == []'
}
