#!/usr/bin/env bats
# short_lived.bats - ordinary clones that vanish right after their last command.
# shellcheck disable=SC2016,SC2154

load ../../../../support/helpers
load ../../../../support/remote_ledger
load ../../../../support/clock

setup_file() {
    make_hub
}

teardown() {
    end_clones
}

setup() {
    use_fake_clock
    begin_clones
    move_ledger 0
}

add_and_send() { # add_and_send ARGUMENT...
    strata add -q "$@"
    strata sync
}

@test "a task is finished for all as soon as its entry is ordered" {
    add_and_send one
    add_and_send two --after 1
    job worker
    strata next
    strata "done" 1 --result "4,200 photos"
    destroy worker

    job later
    try 0 show 1 --json
    json '.data.state == "done" and .data.result == "4,200 photos"'
    on a
    try 0 next -q
    same "$output" 2
    try 0 pending --json
    json '.data.cases == []'
}

@test "the next holder takes a checkpoint and a retry from their entries" {
    add_and_send one
    job worker
    strata next
    strata checkpoint 1 --data "half way"
    strata fail 1 --retry-in 0s --reason "no disk"
    destroy worker

    # A wait would sleep, and each sleep would fetch again after a second.
    job later
    GIT_TRACE=$TOP/calls try 0 next --json
    json '.data.checkpoint == "half way" and .data.retries == 1'
    [ "$(grep -c 'built-in: git fetch' "$TOP/calls")" -le 2 ]
}

@test "a fresh clone does not wait anew for the record of an old submission" {
    person 0 rules --review
    add_and_send one
    job worker
    strata next
    strata "done" 1
    destroy worker

    pass_time 16
    job later
    try 0 show 1 --json
    json '.data.state == "review"'
}

@test "a join writes one record, which announces its version, and sends none" {
    for number in 1 2 3 4; do
        strata fact set step "$number" taken
        strata lock step -- true
    done

    job first
    same "$(jq -c '[.o[].op]' .git/strata/log/"$(strata status --json | jq -r .data.replica)"-*/*.jsonl)" '["seen","version"]'
    effect 0 first
    same "$(writer_count)" 1

    strata fact set step 5 taken
    effect 0 second
    same "$(writer_count)" 2
}

@test "one old push with a wrong date blocks nobody" {
    echo 2592000 >"$TOP/month"
    STRATA_CLOCK_AHEAD=$TOP/month job fast
    STRATA_CLOCK_AHEAD=$TOP/month strata lock step -- true
    pass_time 7200

    job fresh
    effect 0 brief --per day
    on a
    effect 0 report --per day
    ran 2
}

@test "in CI, init suggests --ephemeral, and a write says that it is not sent" {
    export CI=true
    job worker
    has "$stderr" "init --ephemeral"
    try 0 fact set release url here
    has "$stderr" "not sent yet"
    try 1 "done" 7 --json
    jq -es 'map(has("error")) == [true]' <<<"$stderr"
    try 0 fact get release url
    same "$stderr" ""
    try 0 sync
    same "$stderr" ""
}
