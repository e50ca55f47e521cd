#!/usr/bin/env bats
# `strata run` under `rules --via`.
# shellcheck disable=SC2016,SC2030,SC2031

load ../../support/helpers
load ../../support/lander
load ../../support/requests

ADDRESS=https://forge.example/pulls

setup() {
    with_forge
    unset STRATA_AGENT
}

teardown() {
    [ -z "${NIGHT:-}" ] || { kill "$NIGHT" && wait "$NIGHT"; } || true
}

@test "a run ends when only pull requests are left, the next goes on, and --follow waits" {
    strata add first
    strata add second --after 1
    local agent=(-- sh -c 'touch "work$STRATA_TASK"')
    run strata run "${agent[@]}"
    has "$output" "first: waits for its pull request $ADDRESS/1"

    forge_merges 1
    run strata run "${agent[@]}"
    has "$output" "second: waits for its pull request $ADDRESS/2"
    state_is 1 "done"

    : >"$TOP/asked"
    STRATA_ASK_PAUSE_MS=50 "$STRATA" run --follow "${agent[@]}" >/dev/null 2>&1 3>&- &
    NIGHT=$!
    eventually test -s "$TOP/asked"
    forge_merges 2
    eventually state_is 2 "done"
}

@test "the next brief quotes the comments, and the same pull request gets the new work" {
    strata add first
    local agent=(-- sh -c 'cat >"$TOP/brief"; mktemp work.XXXXXX')
    run strata run "${agent[@]}"
    forge_wants 1 'ann: -n `rename` "it"'
    run strata run "${agent[@]}"
    has "$(cat "$TOP/brief")" '| ann: -n `rename` "it"'
    has "$(strata report --markdown)" "$ADDRESS/1"
    same "$(files_of "$(branch_of 1)" | wc -w | xargs)" 2
    requests_are 1
    cases_are 0
}

@test "the next agent finds what people have pushed to the pull request, and may edit it" {
    strata add first
    local agent=(-- sh -c 'echo agent >>work')
    run strata run "${agent[@]}"
    has "$output" "task 1 waits for its pull request"
    team_commits "$(branch_of 1)" 'echo person >work'
    try 5 land
    forge_wants 1 more
    run strata run "${agent[@]}"
    same "$(git -C "$TOP/hub" show "$(branch_of 1):work" | xargs)" "person agent"

    forge_merges 1
    try 0 land
    state_is 1 "done"
    requests_are 1
}

is_not_blamed_for() { # is_not_blamed_for METHOD_OF_THE_FORGE
    export -f forge_merges as_team branch_of forge_says
    strata add first
    run timeout 60 "$STRATA" run -- touch work
    forge_wants 1 more
    run strata run -- bash -c "forge_merges 1 $1 && touch more"
    has "$output" "task 1 submitted"
    hasnt "$output" "by itself"
    hasnt "$output" "bypassing the merge queue"
    cases_are 0
}

@test "an agent is not blamed if the forge squashes its pull request while it works" {
    is_not_blamed_for squash
}

@test "an agent is not blamed if the forge rebases its pull request while it works" {
    is_not_blamed_for rebase
}

@test "cancel names the pull request that stays open" {
    strata add first
    run timeout 60 "$STRATA" run -- touch work
    has "$(strata cancel 1 2>&1)" "can still be merged: $ADDRESS/1"
}

@test "the trial misses Gitea's token, and the agent does not get it" {
    land_on origin/main --via gitea
    strata add first
    GITEA_TOKEN='' run strata run --try -- true
    has "$output" "GITEA_TOKEN is not set"

    GITEA_TOKEN=secret run strata run -n 1 -- sh -c 'echo "${GITEA_TOKEN-none}" >"$TOP/seen"; exit 1'
    same "$(cat "$TOP/seen")" none
}

@test "the trial does not say that main takes a push, and misses a main that was renamed" {
    strata add first
    try 0 run --try -- true
    has "$output" "origin accepts a dry-run push of a task's branch"
    [[ $output != *"origin/main takes"* ]]
    same "$(git -C "$TOP/hub" for-each-ref --format='%(refname)' refs/heads)" refs/heads/main

    git -C "$TOP/hub" branch -m main trunk
    try 1 run --try -- true
    has "$output" "origin/main is no longer on the remote"
}

@test "the trial misses the program that a forge's script needs" {
    land_on origin/main --via github
    strata add first
    mkdir "$TOP/few"
    ln -s "$(command -v git)" "$(command -v sh)" "$TOP/few"
    run env PATH="$TOP/few" "$STRATA" run --try -- sh
    same "$status" 1
    has "$output" "the program gh is missing"
}

@test "a remote's branch named strata stops no pull request" {
    git push -q origin HEAD:refs/heads/strata
    strata add first
    run timeout 60 "$STRATA" run -- touch work
    has "$output" "first: waits for its pull request $ADDRESS/1"
    has "$(git ls-remote origin)" refs/heads/strata-
}
