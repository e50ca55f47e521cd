#!/usr/bin/env bats
# stops.bats - each state in which Strata refuses work until a person acts is a case, and its answer
# lets the work go on.

load ../../support/pending

setup() {
    program_alone
    in_workspace
}

teardown() {
    [ -z "${service:-}" ] || kill "$service" 2>/dev/null || true
    end_cluster_services
}

own_home() {
    export HOME=$BATS_TEST_TMPDIR XDG_STATE_HOME=$BATS_TEST_TMPDIR/state
}

second_copy() {
    mkdir ../pi
    strata fact set a b c >/dev/null
    strata -C ../pi init --new --name pi >/dev/null
    strata -C ../pi merge-state . >/dev/null
}

@test "after a restore: the role, then new keys, then the budget" {
    strata budget set ads 10 EUR
    cp -a . ../restored
    cd ../restored
    try 116 once --key a -- true
    waits coordinator "copied or restored"
    try 0 doctor
    has "$output" "copied or restored"
    hasnt "$output" "in order"

    answer force
    try 0 pending --json
    json '[.data.cases[].subject] == ["new-keys", "ads"]'
    try 0 prime
    has "$output" "every new idempotency key starts in doubt"
    answer clear
    answer confirm 0
    nothing_waits
    try 0 spend ads 1 --key b -- true
}

@test "a copy that is meant not to decide asks once" {
    second_copy
    cp -a . ../copy
    cd ../copy
    try 4 coordinator ack
    answer elsewhere
    nothing_waits
    try 116 once --key a -- true
    cd ../pi
    nothing_waits
    person 1 coordinator ack
}

@test "a sealed ledger waits on both copies, until the move is complete" {
    second_copy
    person 0 coordinator move --reason trip --to "$(strata -C ../pi coordinator show --json | jq -r .data.place)"
    waits coordinator "sealed for a move to another replica"
    cd ../pi
    strata merge-state ../work
    waits coordinator "waits to be accepted"
    answer accept
    nothing_waits
    cd ../work
    strata merge-state ../pi
    nothing_waits
}

@test "a cycle that two copies made, once no other work is left" {
    for title in "behind it" one two other; do strata add "$title"; done
    second_copy
    strata dep add 1 3
    strata dep add 2 3
    strata -C ../pi dep add 3 2
    strata merge-state ../pi
    nothing_waits
    strata claim 4
    nothing_waits
    strata "done" 4
    waits cycle "tasks wait for each other: 3 -> 2 -> 3"
    has "$output" "strata dep remove 2 3"

    answer remove-1
    nothing_waits
    try 0 next
    has "$output" two
}

@test "a group that waits is no cycle, but one that waits for its own part is" {
    strata add first
    strata add group --group --after 1
    strata add part --parent 2
    second_copy
    strata fail 1 --reason broken
    waits failed first

    strata cancel 1
    strata add late
    strata -C ../pi merge-state .
    strata -C ../pi dep add 2 4
    strata dep add 4 3
    strata merge-state ../pi
    waits cycle "tasks wait for each other"
    answer remove-1
    nothing_waits
}

@test "a full disk" {
    with_mishaps
    second_copy
    cp -a ../pi ../copy # it needs room for a new epoch
    cd ../copy
    export SOAK_DISK=$PWD
    touch "$SOAK_DISK.full"
    run ! strata fact set a b d
    waits storage "disk of this workspace is full"
    rm "$SOAK_DISK.full"
    nothing_waits
}

@test "a damaged log" {
    strata fact set a b c
    strata fact set a b d
    change_last_checksum .strata/log/*/*.jsonl
    run ! strata fact set a b f
    waits storage "log of this replica is damaged"
    answer repair
    try 0 fact set a b f
    try 0 pending
    hasnt "$output" damaged
}

@test "a ledger that takes no further entry" {
    strata once --key first -- true
    change_last_checksum .strata/strong/log/*/*.jsonl
    try 111 once --key second -- true
    waits storage "ledger of this replica is damaged"
    has "$output" "strata doctor --fix --give-up-ledger"

    person 1 doctor --fix --give-up-ledger
    waits storage "ledger of this replica is gone"
    answer force
    answer clear
    nothing_waits
    try 0 once --key third -- true
}

@test "a ledger that cannot be read" {
    strata once --key first -- true
    cp -a . ../backup
    sed -i.old s/first/worst/ .strata/strong/log/*/*.jsonl
    rm -r .strata/strong/log/*/*.old .strata/strong/index*
    try 111 once --key second -- true
    try 0 pending
    has "$output" "ledger of this replica is damaged"
    has "$output" "strata doctor --fix"

    strata doctor --fix --from ../backup
    try 0 pending
    hasnt "$output" damaged
}

@test "a cycle is a notification" {
    [ -x "$STRATA-serve" ] || skip "needs strata-serve"
    own_home
    strata add one
    strata add two
    second_copy
    person 0 notify add -- sh -c 'cat >>events'
    "$STRATA" serve --port 0 3>&- &
    service=$!

    strata dep add 1 2
    strata -C ../pi dep add 2 1
    strata merge-state ../pi
    eventually grep -q "tasks wait for each other" ~/events
    kill "$service"
    flock -w 30 ~/state/strata/serve/*/notify/sender true
}

@test "a copy does not take its own new epoch for records of another" {
    second_copy
    cp -a . ../copy
    cd ../copy
    strata fact set a b d
    try 0 log --all
    has "$output" "began a new epoch"
    hasnt "$output" received

    try 0 -C ../pi log --all
    has "$output" "it received records"
    hasnt "$output" epoch
    hasnt "$(strata -C ../pi log)$(strata -C ../pi log --since 1h)" received
}

@test "a budget that cannot tell its period" {
    with_mishaps
    strata budget set ads 10 EUR --per day
    export SOAK_CLOCK_S=$((40 * 86400))
    try 114 spend ads 1 --key a -- true
    has "$stderr" "strata budget confirm ads --lost 0"
    waits budget "budget ads"
    answer confirm
    nothing_waits
    try 0 spend ads 1 --key a -- true
}

@test "an agent that has used up its own limit" {
    strata budget set ads 100 EUR
    strata budget set ads 2 --agent '*' --each
    strata spend ads 2 --key a -- true
    waits budget "each agent"
    answer raise 3
    try 0 spend ads 0.5 --key b -- true
    nothing_waits
}

@test "a worker that stops although the budget is not low" {
    strata budget set llm 10 USD
    strata spend llm 6 --key a -- true
    strata add one
    nothing_waits
    try 114 work --budget llm --up-to 5 --wait 0s -- true
    waits budget "budget llm"
    has "$output" "it needs 5"
    answer raise 20
    nothing_waits
}

@test "a cluster whose service is down" {
    STRATA_ETCD=${STRATA_ETCD:-$("$BATS_TEST_DIRNAME/../../../scripts/debian-tool.sh" etcd)} || skip "needs etcd"
    export STRATA_ETCD
    [ -x "$(dirname "$STRATA")/strata-serve" ] || skip "needs strata-serve"
    own_home
    unset STRATA_AGENT
    strata cluster start --address 127.0.0.1 >/dev/null 3>&-
    nothing_waits

    kill "$(strata cluster status --json | jq -r .data.service.pid)"
    is_down() { strata cluster status --json | jq -e '.data.service.running == false' >/dev/null; }
    eventually is_down
    waits cluster "service does not run"
    has "$output" "strata cluster start"
    try 0 doctor
    has "$output" "service does not run"
    hasnt "$output" "in order"
    try 0 prime
    has "$output" "service does not run"
    hasnt "$output" "strata once"

    strata cluster start >/dev/null 3>&-
    nothing_waits
}

@test "the last status of a cluster that has ended is no case" {
    mkdir .strata/cluster
    echo '{"overview": {"available": false, "advice": ["the cluster has ended"]}}' >.strata/cluster/status.json
    try 0 pending --json
    json '.data.cases == []'
}

@test "hints name the real task and file" {
    strata add one
    try 3 checkpoint 1 --data x
    has "$stderr" "strata claim 1"
    try 1 untrack "my notes.md"
    has "$stderr" "strata track 'my notes.md'"
}

@test "where another copy decides, prime offers only what works" {
    second_copy
    strata add "for anyone"
    strata add "for the pi" --for ann@pi
    cd ../pi
    strata merge-state ../work
    STRATA_AGENT=bob strata status >/dev/null
    try 0 prime
    has "$output" "for the pi"
    hasnt "$output" "for anyone"
    for refused in next checkpoint once reserve lock claim spend; do
        hasnt "$output" "strata $refused"
    done
    try 0 wait --wait 0s
    try 0 show 2
    try 0 "done" 2
}
