#!/usr/bin/env bats
# run_names.bats - the names of jobs, reviewers and landers, on one machine and on several.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/run

setup() {
    STRATA_ETCD=${STRATA_ETCD:-$("$BATS_TEST_DIRNAME/../../../scripts/debian-tool.sh" etcd)} || skip "needs etcd"
    export STRATA_ETCD
    in_landing_repository
    agent 'echo "$STRATA_AGENT" >>"$TOP/names"
        if [ -n "$STRATA_REVIEW" ]; then "$S" accept "$T"; else echo work >"task-$T"; fi'
}

teardown() {
    end_cluster_services
}

run_has_tag() { # run_has_tag TAG
    rm -f "$TOP/names"
    task=$(strata add -q work --review)
    night 0
    same "$(paste -sd, "$TOP/names")" "agent$1-job-1,agent$1-reviewer-1"
    try 0 show "$task" --json
    json --arg name "lander$1" 'any(.data.history[]; .agent == $name)'
}

own_tag() {
    strata status --json | jq -r '"-" + .data.replica[:6]'
}

@test "names tell the machines of a cluster apart, and stay plain on one machine" {
    run_has_tag ""
    net=127.$((RANDOM % 250 + 1)).$((RANDOM % 250))
    try 0 cluster start --name box --address "$net.1" --wait 2m
    first=$(own_tag)
    run_has_tag "$first"

    invitation=$(strata cluster invite guest --quiet)
    git clone -q . ../guest
    cd ../guest
    try 0 cluster join "$invitation" --address "$net.2" --wait 2m
    eventually states_are done,done
    person 0 rules --land main --check true
    [ "$(own_tag)" != "$first" ]
    run_has_tag "$(own_tag)"
}
