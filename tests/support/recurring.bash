# shellcheck shell=bash
# recurring.bash - what the tests of recurring tasks share. They need with_mishaps of pending.bash.

# at DAY CLOCK: the wall clock goes on from this time of January 2031, in UTC. The 6th is a Monday.
at() {
    at_time "2031-01-$1T$2Z"
}

at_time() {
    local now
    now=$(SOAK_CLOCK_S=0 date +%s)
    export SOAK_CLOCK_S=$(($(date -d "$1" +%s) - now + 1))
}

# occurrences [-C COPY] EXPECTED: the names and states of all occurrences, without the year and month
occurrences() {
    local expected=${*: -1}
    same "$(strata "${@:1:$#-1}" list --all --limit 0 --json |
        jq -r '[.data[] | select(.recurring and .every == null) |
            (.seq | sub("@203101"; "@") | sub("00Z"; "")) + " " + .state] | join(", ")')" "$expected"
}

# skips [-C COPY]: the timeline's entries about skips
skips() {
    strata "$@" log --all --limit 0 --json | jq -r '.data.entries[] | select(.action == "skipped").text'
}
