#!/usr/bin/env bats
# v10-notify.bats - the IDs of events, and the items that can wait, in version 0.10.0.
# shellcheck disable=SC2154

load ../support/helpers
load ../support/remote_ledger
load ../support/shared_folders
load ../support/announcements

setup_file() {
    make_hub
}

setup() {
    begin_folders
}

teardown() {
    end_folders
}

@test "a failure that 0.9.0 announced is not announced again, and its IDs still work" {
    find_old 0.9.0
    echo '- [ ] renew the domain' >a/QUEUE.md
    STRATA=$old share_folders a b
    STRATA=$old listen b
    STRATA=$old fail_on_both
    ids=("$(STRATA=$old pending_id a)" "$(STRATA=$old pending_id b)")
    STRATA=$old syncs a b a
    STRATA=$old announced b 1

    announced b 1
    STRATA=$old announced b 1
    for id in "${ids[@]}"; do
        try 0 -C b pending "$id" --json
        json '.data.case.kind == "failed"'
    done
    try 0 -C b log --all --json
    json '[.data.entries[] | select(.action == "failed") | .replica] == ["laptop"]'
    person 0 -C b reopen 1 --case "${ids[1]}"
}

@test "0.9.0 finds no conflict in the record of another machine's outcome" {
    find_old 0.9.0
    echo '- [ ] renew the domain' >a/QUEUE.md
    share_folders a b
    fail_on_both
    syncs b
    STRATA=$old syncs a
    STRATA=$old try 0 -C a log --json --limit 0
    json 'any(.data.events[]; .attribute == "copied" and (.value | endswith(" laptop")))'
    STRATA=$old try 0 -C a status --json
    json '.data | .pending == 0 and .unseen == 0'
    STRATA=$old try 0 -C a doctor
    STRATA=$old person 0 -C a reopen 1
    STRATA=$old try 0 -C a claim 1
}

@test "of the destinations of 0.9.0, only one that names silent agents hears of a short lease" {
    find_old 0.9.0
    git init -q a
    "$old" -C a init --new
    STRATA=$old listen a
    STRATA=$old listen a named --on needs-you,silent
    env -u STRATA_AGENT bash -c 'CLAUDE_CODE_SESSION_ID=one CLAUDE_PID=$$ "$0" -C a lock acquire git; true' "$old"
    announced a 0
    same "$(jq -r .id ~/named)" "$(STRATA=$old pending_id a)"
    try 0 -C a pending --json
    json '.data.cases[0].can_wait'
}
