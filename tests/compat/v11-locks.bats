#!/usr/bin/env bats
# v11-locks.bats - a machine with 0.10.0 takes turns with a newer one.
# shellcheck disable=SC2154

load ../support/helpers
load ../support/remote_ledger
load ../support/share_command
load ../support/locked_folders

@test "0.10.0 follows a drained outbox without an item, and both agree on the holder" {
    find_old 0.10.0
    for mail in {1..12}; do
        put "a/outbox/$mail.txt" "Invoice $mail is due."
    done
    STRATA=$old begin

    gives 1 locked a "rm outbox/*; $COUNT" --strict-files
    STRATA=$old gives 2 locked b "test ! -e outbox/1.txt && { $COUNT; }"
    STRATA=$old try 0 -C b status --json
    json '.data | .pending == 0 and .unseen == 0'
    STRATA=$old try 0 -C b doctor
    try 0 -C a pending --unseen --json
    json '.data.removals[0] | .kind == "deletion" and .evidence.count == 12 and .answers[0].name == "restore"'

    token=$(STRATA=$old strata -C b lock acquire numbers --agent bob)
    run -115 locked a true
    STRATA=$old try 0 -C b lock release numbers --token "$token" --agent bob
    gives 3 locked a "$COUNT" --strict-files
}
