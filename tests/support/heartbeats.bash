# shellcheck shell=bash
# heartbeats.bash - the heartbeats of the services in shared folders. Load shared_folders and clock first.

# Like a night's sleep, this time does not count towards the timeout of a running command.
use_calendar() {
    use_fake_clock
    export STRATA_SUSPENDED=$STRATA_CLOCK_AHEAD
    pass_minutes 0
}

pass_minutes() {
    pass_time $(($1 * 60)) "$STRATA_CLOCK_AHEAD"
}

pass_hours() {
    pass_minutes $(($1 * 60))
}

id_of() { # id_of FOLDER
    [ -s "$1.id" ] || strata -C "$1" status --json | jq -r .data.replica >"$1.id"
    cat "$1.id"
}

heartbeats() { # heartbeats FOLDER: its refs on the hub
    git -C hub for-each-ref --format='%(refname)' "refs/strata/heartbeat-$(id_of "$1")-*"
}

has_replaced() { # has_replaced FOLDER HEARTBEAT
    local now
    now=$(heartbeats "$1")
    [[ -n $now && $now != "$2" && $now != *$'\n'* ]]
}

# Runs the service until its first heartbeat, and kills it.
serve_once() { # serve_once FOLDER [INTERVAL]
    local before
    before=$(heartbeats "$1")
    start_watcher "$1" "${2:-auto}"
    patiently has_replaced "$1" "$before"
    stop_all
}

alarms() { # alarms FOLDER: the IDs of its pending items
    strata -C "$1" pending --json | jq -r '.data.cases[].id'
}
