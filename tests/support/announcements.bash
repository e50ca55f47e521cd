# shellcheck shell=bash
# announcements.bash - what the sender announces, without a service. Load shared_folders first.

listen() { # listen FOLDER [FILE OPTION...]: the events go to ~/FILE, by default ~/FOLDER.events
    touch ~/"${2:-$1.events}"
    person 0 -C "$1" notify add "${@:3}" -- tee -a "${2:-$1.events}"
}

# announced FOLDER COUNT: sends all that is due, and puts all events so far into $output as an array
announced() {
    "$STRATA" --notify-last "$TOP/$1" "$TOP/$1/.git/strata"
    output=$(jq -s . ~/"$1.events")
    json "length == $2"
}

pending_id() { # pending_id FOLDER
    strata -C "$1" pending --json | jq -er '.data.cases[0].id'
}

# An agent in `a` fails task 1. Only the ledger's entry leaves, so `b` writes its own record of the outcome.
fail_on_both() {
    "$STRATA" -C a claim 1 --agent claw
    syncs a b
    mkdir -p hub/hooks
    printf '#!/bin/sh\ngrep -q " %s$"\n' "$LEDGER_REF" >hub/hooks/pre-receive
    chmod +x hub/hooks/pre-receive
    "$STRATA" -C a fail 1 --agent claw --reason 'no network'
    "$STRATA" -C b lock fetch -- true
    pending_id b
    rm hub/hooks/pre-receive
}
