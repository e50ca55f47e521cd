#!/usr/bin/env bats
# run_morning.bats - what a person reads about a task that a night has left unfinished.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/run

setup() {
    in_landing_repository
    add_tasks 1
}

teardown() {
    end_night
}

@test "a task that is given back gets neither the person's commit nor the person's edits" {
    git switch -q -c private
    git commit -q --allow-empty -m private
    echo mine >>file

    mkfifo "$TOP/started"
    agent 'echo >"$TOP/started"; exec sleep 600'
    start_night
    read -r <"$TOP/started"
    kill "$NIGHT"
    night_ends_with 130

    try 0 show 1 --json
    json '.data | .state == "ready" and .commit == "" and .missing_commits == [] and .bring_command == null'
    json '.data.left | .why == "its worker was stopped" and .uncommitted == []'
}

@test "show does not advise merging work that waits to land, or was cancelled" {
    person 0 rules --guard file --review
    agent 'if [ -n "$STRATA_REVIEW" ]; then "$S" accept "$T"; else echo weaker >file; fi'
    night 1

    try 0 show 1
    has "$output" "it changes guarded files"
    hasnt "$output" "git merge"
    hasnt "$output" "accept it"

    try 0 cancel 1
    try 0 show 1 --json
    json '.data.missing_commits == []'
}

@test "the case of a task whose check has failed shows the cause, and no steps for an agent" {
    person 0 rules --check 'seq 20; test ! -e broken'
    agent 'touch broken'
    night 1 --attempts 1

    try 0 pending
    has "$output" "  reason: the check failed with this change, but passes on main without it"
    hasnt "$output" "strata done"
}
