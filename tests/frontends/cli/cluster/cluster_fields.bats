#!/usr/bin/env bats
# cluster_fields.bats - the commands, options and JSON of `strata cluster`.

load ../../../support/helpers

setup() {
    STRATA_ETCD=${STRATA_ETCD:-$("$BATS_TEST_DIRNAME/../../../../scripts/debian-tool.sh" etcd)} || skip "needs etcd"
    export STRATA_ETCD XDG_STATE_HOME=$BATS_TEST_TMPDIR/state
    program_alone
    in_workspace
    unset STRATA_AGENT
}

teardown() {
    end_cluster_services
}

@test "the options" {
    while read -r command options; do
        for option in $options; do
            strata help cluster "$command" | grep -qe "^ *--$option\b"
        done
    done <<END
start name address port unit quota url cacert cert key login
join name address port unit guest
recover reason by address port
leave force
end by
END
}

@test "the life of a cluster" {
    try 0 status --json
    json '.data | has("cluster") and .cluster == null'
    try 1 cluster status
    net=127.$((RANDOM % 250 + 1)).$((RANDOM % 250))
    try 0 cluster start --name box --address "$net.1" --wait 2m --json
    json '.data | .name == "box" and .available and .leader == "box" and has("preferred") and .advice == []'
    json '.data.service | .running and .pid > 0 and .cluster_pid > 0 and .etcd_pid > 0'
    json '.data.ledger | .position > 0 and .bytes > 0 and .quota_bytes == 4000000000'
    json '.data.machines[0] | .name and .address and .port and .self and .role == "member" and .reachable and
        .position and .lag == 0 and .version and .etcd'
    try 0 cluster invite desk --json
    json '.data | .name == "desk" and .valid_until and (.invitation | startswith("strata://desk:"))'
    mkdir ../desk
    try 0 -C ../desk cluster join "$(strata cluster invite desk --quiet)" --address "$net.2" --wait 2m --json
    json '.data.machines[1].role == "guest"'
    try 0 cluster prefer box --json
    json '.data.preferred == "box"'
    try 0 status --json
    json '.data.cluster.name == "box"'
    try 0 -C ../desk cluster leave --wait 2m --json
    json '.data.left == "desk"'
    person 0 cluster end --json
    [[ $output == *'"here":true'* ]]
}
