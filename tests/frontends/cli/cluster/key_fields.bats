#!/usr/bin/env bats
# key_fields.bats - the options and fields of `strata cluster` for locking machines out, and for finding them.

load ../../../support/helpers

setup() {
    STRATA_ETCD=${STRATA_ETCD:-$("$BATS_TEST_DIRNAME/../../../../scripts/debian-tool.sh" etcd)}
    export STRATA_ETCD XDG_STATE_HOME=$BATS_TEST_TMPDIR/state
    program_alone
    in_workspace
    unset STRATA_AGENT
}

teardown() {
    end_cluster_services
}

@test "pin-keys, and the fields of leave" {
    try 1 cluster pin-keys
    net=127.$((RANDOM % 250 + 1)).$((RANDOM % 250))
    try 0 cluster start --name box --address "$net.1" --wait 2m
    mkdir ../desk
    try 0 -C ../desk cluster join "$(strata cluster invite desk --quiet)" --address "$net.2" --wait 2m
    try 0 cluster pin-keys --wait 2m --json
    json '.data | .name == "box" and (.machines | length) == 2'
    try 0 cluster leave desk --wait 2m --json
    json '.data | .left == "desk" and .locked_out == true and .unaware == []'
}

@test "start has --find" {
    try 1 cluster start --find 127.0.0.2
    try 2 cluster start --find 127.0.0.2:7421
}
