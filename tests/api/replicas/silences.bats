#!/usr/bin/env bats
# silences.bats - when the laptop (`a`) reports the sync service of the pi (`b`) as silent.
# shellcheck disable=SC2154

load ../../support/helpers
load ../../support/remote_ledger
load ../../support/shared_folders
load ../../support/clock
load ../../support/heartbeats

setup_file() {
    make_hub
}

setup() {
    begin_folders
    use_calendar
    echo "- first" >a/notes.md
    share_folders a b
    syncs a
    serve_once b
    syncs a
}

teardown() {
    end_folders
}

# Also the older alarm, for a change without confirmation, would come in this time.
stays_quiet() {
    echo "- more" >>a/notes.md
    syncs a
    pass_hours 25
    syncs a
    same "$(alarms a)" ""
}

@test "a dead service is one item with one ID on all machines, and a second death is another" {
    mkdir c
    try 0 -C c share "$TOP/hub" --yes --name desk
    try 0 -C c sync --no-unit
    pass_hours 23
    syncs a
    same "$(alarms a)" ""
    pass_hours 2
    syncs a c
    first=$(alarms a)
    has "$first" "replica:$(id_of b):"
    same "$(alarms c)" "$first"
    for command in status health doctor; do
        try 0 -C a $command
        has "$output" "pi has stopped syncing"
        hasnt "$output" healthy
    done
    try 0 -C a status --json
    json '.data.replica_states[] | select(.name == "pi") | .state == "silent" and .heartbeat_at'

    echo "- unconfirmed" >>a/notes.md
    syncs a
    pass_hours 48
    syncs a
    same "$(alarms a)" "$first"
    serve_once b
    syncs a
    same "$(alarms a)" ""
    pass_hours 25
    syncs a
    has "$(alarms a)" "replica:$(id_of b):"
    hasnt "$(alarms a)" "$first"
}

@test "a machine that wakes accuses nobody before its first sync, even if its network comes late" {
    pass_hours 72
    mv hub away
    run ! syncs a
    same "$(alarms a)" ""
    mv away hub
    syncs a
    has "$(alarms a)" "replica:$(id_of b):"
}

outage() { # outage HOURS
    mv hub away
    run ! syncs a
    pass_hours "$1"
    mv away hub
    syncs a
}

@test "after a long outage, a service has 15 minutes; a known silence stays" {
    echo "- unconfirmed" >>a/notes.md
    syncs a
    outage 72
    syncs a
    same "$(alarms a)" ""
    pass_minutes 16
    syncs a
    has "$(alarms a)" "replica:$(id_of b):"
    outage 2
    has "$(alarms a)" "replica:$(id_of b):"
}

@test "a clock that is days behind is no silence, even for a machine that has slept" {
    pass_hours 72
    syncs a
    for hours in 0 48; do
        pass_hours $hours
        pass_time $((hours * 3600)) behind
        STRATA_CLOCK_AHEAD=$PWD/behind serve_once b
        syncs a
        hasnt "$(alarms a)" "$(id_of b)"
    done
}

@test "records from other commands do not hide a dead service" {
    pass_hours 20
    echo "- by hand" >>b/notes.md
    syncs b
    pass_hours 20
    syncs a
    has "$(alarms a)" "replica:$(id_of b):"
}

@test "a clock that is a year ahead hides no death" {
    echo $((365 * 86400)) >ahead
    STRATA_CLOCK_AHEAD=$PWD/ahead serve_once b
    syncs a
    pass_hours 25
    syncs a
    has "$(alarms a)" "replica:$(id_of b):"
}

@test "often off is one answer for good, which all can see and take back" {
    pass_hours 25
    syncs a
    eval "$(strata -C a pending "$(alarms a)" | grep -o 'strata fact set .* yes') -C a"
    same "$(alarms a)" ""
    syncs a
    serve_once b
    has "$(strata -C b status)" "marked as often off"
    stays_quiet

    strata -C a fact unset strata:replicas "$(id_of b).may_be_off"
    syncs a
    has "$(alarms a)" "replica:$(id_of b):"
}

@test "a removed service is not missed, until it is set up again" {
    try 0 -C b sync --no-unit
    stays_quiet
    try 0 -C b sync --unit
    serve_once b
    pass_hours 25
    syncs a
    has "$(alarms a)" "replica:$(id_of b):"
}

@test "uninit signs off, and sends no edit" {
    echo "- private" >>b/notes.md
    try 0 -C b uninit --yes
    stays_quiet
    hasnt "$(cat a/notes.md)" private
}

@test "a removal without the remote says what to do; a watcher without a unit is not missed" {
    mv hub away
    try 0 -C b sync --no-unit
    has "$stderr" "run \`strata sync\` within a day"
    mv away hub
    before=$(heartbeats b)
    start_watcher b
    for line in one two; do
        echo "- $line" >>b/notes.md
        patiently eval "syncs a; grep -q $line a/notes.md"
    done
    stop_all
    same "$(heartbeats b)$(heartbeats a)" "$before"
    stays_quiet
}

@test "a retired replica is not missed" {
    try 0 -C a sync --retire "$(id_of b)"
    stays_quiet
}

@test "a service with a long interval gets that much more time" {
    serve_once b 48h
    pass_hours 70
    syncs a
    has "$(strata -C a status)" "pi: up to date"
}

@test "heartbeats add no object, ref or record" {
    sizes() { find hub/objects hub/refs {a,b}/.git/{objects,strata/log} -type f -printf '%s\n' | sort; }
    syncs b a b
    before=$(sizes)
    for _ in 1 2 3; do
        pass_hours 12
        serve_once b
        syncs a
    done
    same "$(sizes)" "$before"

    # The user's fetch does not prune, but the next sync does.
    pass_hours 12
    serve_once b
    git -C a fetch -q
    syncs a
    same "$(git -C a for-each-ref | grep -c heartbeat)" 1
    hasnt "$(strata -C a status | grep "pi: ")" "h ago"
}

@test "a refused heartbeat is reported as a refusal, and nobody is accused" {
    syncs b a
    mkdir hub/hooks
    printf '#!/bin/sh\necho quota exceeded >&2; exit 1\n' >hub/hooks/pre-receive
    chmod +x hub/hooks/pre-receive
    pass_hours 26
    start_watcher a
    patiently eval 'alarms a | grep -q remote-refuses'
    syncs a
    fail_after 1 a
    fail_after 20 a
    hasnt "$(alarms a)" replica:
    rm hub/hooks/pre-receive
    patiently eval '! alarms a | grep -q remote-refuses'
    patiently has_replaced a ""
    same "$(alarms a)" ""
}

@test "a host that refuses deletions gets three refs, and raises no alarm" {
    mkdir hub/hooks
    printf '#!/bin/sh\necho "$3" | grep -q "[^0]"\n' >hub/hooks/update
    chmod +x hub/hooks/update
    for _ in 1 2 3; do
        start_watcher b 2>errors
        patiently grep -q "cannot renew this service's heartbeat" errors
        stop_all
    done
    same "$(heartbeats b | wc -l)" 3
    pass_hours 25
    syncs a
    same "$(alarms a)" ""
}

@test "health warns of a silent service" {
    pass_hours 25
    syncs a
    try 0 -C a health --json
    json '.data | any(.warnings[]; .kind == "silent_replica") and .replica_states[1].heartbeat_at'
}

@test "a replica does not claim a service that was killed" {
    own_state() { strata -C b status --json | jq -c '.data.replica_states[0] | [.service, .service_stopped]'; }
    is_running() { [ "$(own_state)" = '[true,null]' ]; }
    "$STRATA" -C b sync --watch auto 3>&- &
    eventually is_running
    kill -9 $!
    wait $! || true
    same "$(own_state)" '[false,true]'
}
