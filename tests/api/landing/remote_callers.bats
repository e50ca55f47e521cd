#!/usr/bin/env bats
# remote_callers.bats - what a caller with an access token is told under a rule of landing, and a second `done`.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/plans
load ../../support/landing_rules

setup() {
    program_alone
    in_own_tree
    person 0 access grant ci --json
    secret=$(jq -r .data.secret <<<"$output")

    mkfifo "$BATS_TEST_TMPDIR/started"
    "$STRATA" serve --port 0 --json -q >"$BATS_TEST_TMPDIR/started" 3>&- &
    server=$!
    url=$(head -n 1 "$BATS_TEST_TMPDIR/started" | jq -r .data.url)
}

teardown() {
    kill "$server"
}

remotely() { # remotely STATUS ARGUMENT ...
    STRATA_URL=$url STRATA_SECRET=$secret STRATA_AGENT=job try "$@"
}

@test "a caller with a secret gets no task under a rule of landing, and is told why" {
    person 0 rules --land main --check false
    person 0 rules --channel free --land none --check none
    strata add parser
    strata add assigned --for ci.job

    remotely 5 next
    has "$stderr" 'cannot be handed in through a server'
    remotely 4 claim 1
    has "$stderr" 'cannot be handed in through a server'
    remotely 0 work --wait 0 -- touch ran
    [ ! -e ran ]
    same "$(grep -c 'cannot be handed in through a server' <<<"$stderr")" 1

    strata add research --channel free --priority 4
    remotely 0 work --limit 1 -- true
    states ready ready 'done'
}

@test "the end of a remote worker does not say that the task has no code" {
    strata add parser
    remotely 0 next
    person 0 rules --land main --check false
    run curl -q -s --noproxy '*' "${url}v1/work/end" -d '{"words": [["id", "1"], ["state", "done"]]}' \
        -H "Authorization: Bearer $secret" -H "Strata-Agent: job" -H "Content-Type: application/vnd.strata.call+json"
    has "$output" 'handed in from a work tree'
    states claimed
}

@test "a second done takes a fix with status 0, and refuses one of another agent with 3" {
    person 0 rules --land main
    strata add parser
    commit work
    try 0 'done' 1 --agent ann
    commit fix
    try 3 'done' 1 --agent bob
    try 0 'done' 1 --agent ann --json
    json '.data.state == "landing"'
    same "$(strata show 1 --json | jq -r .data.commit)" "$(git rev-parse HEAD)"
}
