#!/usr/bin/env bats
# turn_numbers.bats - the runs of a job for which Gateways take turns.
# shellcheck disable=SC2154

load ../../support/helpers
load ../../support/remote_ledger
load ../../support/share_command
load ../../support/locked_folders

# Plays the plugin on machine a. The hook ends the run when it hears the word.
turn() { # turn WORD
    rm -f answer
    { echo '{"job": "brief"}' && until [ -s answer ]; do sleep 0.1; done && echo "$1"; } | strata -C a hook turn >answer
    jq -r .note answer
}

@test "finished and failed runs raise no item, and pruning keeps their numbers" {
    begin
    echo take-turns >>a/.git/strata/wired
    strata -C a fact set strata:replicas 00000000000000ab.takes_turns yes
    has "$(turn done)" '/1)'
    has "$(turn failed)" '/2)'

    try 0 -C b sync
    try 0 -C b status --json
    json '.data.pending == 0'
    try 0 -C b doctor
    try 0 -C b audit
    try 0 -C b op prune --older-than 0s

    has "$(turn done)" '/2)'
    has "$(turn done)" '/3)'
}
