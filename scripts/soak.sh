#!/bin/sh
# soak.sh PROGRAM SECONDS [--seed N] - runs the four soaks side by side: copies that sync through Git, a cluster,
# landing, and histories for the independent checkers. The histories get a sixth of the time.
# Any finding fails.
set -u
tests=$(dirname "$0")/../tests
program=${1:?the program} seconds=${2:?seconds}
shift 2
export SOAK_SECONDS="$seconds"
failed=$(mktemp)
trap 'rm -f "$failed"' EXIT

soak() { # NAME SCRIPT OPTION...
    name=$1 script=$2
    shift 2
    { python3 -B -u "$tests/$script" "$program" "$@" 2>&1 </dev/null || echo "$name" >>"$failed"; } |
        sed -u "s/^/$name: /" >&3
}

# Unlike jobs in the background, all parts of a pipeline get a Ctrl-C.
exec 3>&1
soak copies soak --seconds "$seconds" "$@" |
    soak cluster outages/cluster_soak.py --seconds "$seconds" "$@" |
    soak landing soak/landing/land_soak.py --seconds "$seconds" "$@" |
    soak histories histories/record.py --seconds $((seconds / 6)) "$@"
sed 's/^/FAILED: /' "$failed"
[ ! -s "$failed" ]
