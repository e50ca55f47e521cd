#!/usr/bin/env bats
# dead_jobs.bats - what an operator sees of a job that has died, and how they settle its operation.
# shellcheck disable=SC2016,SC2154

load ../../../../support/helpers
load ../../../../support/remote_ledger
load ../../../../support/clock

setup_file() {
    make_hub
}

teardown() {
    touch "${TOP:?}/end"
    end_clones
}

setup() {
    unset GITHUB_RUN_ID GITHUB_RUN_ATTEMPT CI_JOB_ID
    use_fake_clock
    begin_clones
    move_ledger 0
}

deploy() { # deploy STATUS [OPTION...]: the first run kills Strata
    try "$1" once --key deploy "${@:2}" -- sh -c 'mkdir "$TOP/died" && kill -9 $PPID || echo deploy >>"$EFFECTS"'
}

machine_off() { # machine_off STATUS [OPTION...]
    person "$1" op machine-off deploy --evidence "the runner is destroyed" "${@:2}"
}

settle() { # settle STATUS [OUTCOME]
    person "$1" op settle deploy --outcome "${2:-retry}" --evidence checked
}

unnamed_job() { # unnamed_job FOLDER
    git clone -q --template= "$TOP/hub" "$TOP/$1"
    on "$1"
    try 0 init --ephemeral
    mkdir -p .git/strata/strong/git/background.lock
}

shows() { # shows FILTER
    try 0 op show deploy --json
    json "$1"
}

@test "a killed job is named, also after an archive, and a fresh clone settles it at once" {
    export GITHUB_RUN_ID=471108 GITHUB_RUN_ATTEMPT=2
    unnamed_job shop
    strata lock acquire production
    deploy 137
    unset GITHUB_RUN_ID GITHUB_RUN_ATTEMPT
    on a
    strata sync
    archive_all

    job operator --ephemeral
    local name="job-471108 (attempt 2)"
    has "$(strata op show deploy)" "CI job: $name, which last pushed"
    has "$(strata lock list)" "$name"
    settle 6
    has "$output" "strata op machine-off deploy"
    try 4 op machine-off deploy --evidence "an agent guesses"

    machine_off 0
    has "$output" "$name, which last pushed"
    has "$(strata pending)" "$name"
    deploy 117
    settle 0
    deploy 0
    deploy 0
    same "$(cat "$EFFECTS")" deploy
    shows '.data.job == "operator"'
}

@test "a rerun says which job it waits for, and ends after machine-off" {
    job dead --ephemeral
    strata op begin --key deploy >token
    strata op start deploy --token "$(<token)"
    try 137 once --key other -- sh -c 'kill -9 $PPID'
    job rerun --ephemeral
    strata once --key other -- sh -c 'kill -9 $PPID' 2>"$TOP/said" 3>&- &
    local waiter=$! code=0
    patiently grep -q "waiting for the CI job dead.*machine-off" "$TOP/said"
    person 0 op machine-off other --evidence cancelled
    wait "$waiter" || code=$?
    same "$code" 117

    # An operation with a term does not wait for its end either.
    settle 6
    machine_off 0
    settle 0
}

@test "machine-off fetches first, and any later push of the job cancels it, also across an archive" {
    job slow --ephemeral
    deploy 137
    on a
    machine_off 0
    strata -C ../slow fact set job is back
    settle 6
    settle 6 committed
    try 0 pending --json
    json '[.. | .answers? // empty | .[].name] | index("machine-off")'

    archive_all
    job operator --ephemeral
    settle 6
    machine_off 0
    strata fact set another job pushes
    on a
    settle 0
}

@test "a job that was wrongly declared gone sends heartbeats, runs alone, and reports" {
    local once=(once --key deploy --class idempotent -- sh -c 'echo deploy >>"$EFFECTS"; until [ -e "$TOP/end" ]; do sleep 0.1; done')
    job slow --ephemeral
    allow_background
    strata "${once[@]}" 3>&- &
    local running=$! before
    patiently test -s "$EFFECTS"
    machine_off 6
    on a
    machine_off 0
    before=$(tip)
    on slow
    settle 6

    # A clock that keeps jumping would time out each slow push. One jump makes the heartbeat due.
    pass_time 80
    has_pushed() { [ "$(tip)" != "$before" ]; }
    patiently has_pushed
    on a
    settle 6
    try 117 "${once[@]}"
    touch "$TOP/end"
    wait "$running"
    try 0 "${once[@]}"
    same "$(cat "$EFFECTS")" deploy
    machine_off 3
}

@test "machine-off frees what a job has not started, and waits for a lasting clone" {
    deploy 137
    job dead --ephemeral
    machine_off 6
    shows '.data | has("job") | not'
    strata op begin --key granted >token
    on a
    person 0 op machine-off granted --evidence cancelled
    has "$output" "had not started"
    on dead
    try 3 op start granted --token "$(<token)"
}

@test "an archive does not make a dead job look alive" {
    job dead --ephemeral
    deploy 137
    on a
    strata sync
    pass_time 360
    shows '.data.alive == false'
    archive_all
    shows '.data.alive == false'

    pass_time 900
    archive_all
    job operator --ephemeral
    shows '.data.alive == false'
    settle 6
    settle 0 committed
}

@test "a failure names its job, and quotes no line from the middle of its output" {
    export CI_JOB_ID=9017
    unnamed_job shop
    try 1 once --key deploy -- sh -c 'yes middle | head -20000 | tr a-z A-Z; echo end; exit 1'
    on a
    strata sync
    try 0 pending
    has "$output" job-9017
    run ! grep MID <<<"$output"
    has "$(strata op show deploy | tail -1)" "the log of job-9017 has the end"
}

@test "the answers in pending settle a job whose command has left a process behind" {
    local words
    job cancelled --ephemeral
    try 117 once --key deploy -- sh -c '(until [ -e "$TOP/end" ] || [ ! -d "$TOP" ]; do sleep 0.1; done) >&- 2>&- & kill $$' 3>&-
    on a
    strata sync
    for name in machine-off failed; do
        mapfile -t words < <(strata pending --json |
            jq -r --arg name "$name" 'first(.. | .answers? // empty)[] | select(.name == $name).argv[]')
        person 0 "${words[@]/TEXT/checked}"
    done
    shows '.data.state == "failed"'
}
