#!/bin/sh
# demo.sh - `make demo` in a clone whose remote does not answer.
#
#   BUILD=build tests/fleet/demo.sh
set -eu

: "${BUILD:?build directory}"
out=$(mktemp)
trap 'rm -f "$out"' EXIT INT TERM

fail() {
    echo "demo.sh: $*" >&2
    cat "$out" >&2
    exit 1
}

GIT_CONFIG_COUNT=1 GIT_CONFIG_KEY_0=remote.gone.url \
    GIT_CONFIG_VALUE_0=/nonexistent/gone.git \
    "$(dirname "$0")/../../scripts/demo.sh" >"$out" 2>&1 || fail "it ended with status $?"

scene() { # scene TITLE PLAIN_FILES STRATA
    grep -A 2 "^$1$" "$out" | grep -q "^   plain files  $2$" || fail "$1: plain files should have $2"
    grep -A 3 "^$1$" "$out" | grep -q "^   Strata       $3 (layer" || fail "$1: Strata should have $3"
}

grep -q '^   The photos are backed up.$' "$out" || fail "the shared script did not run on pi"
grep -q '^   Demo on laptop .* - Deploy only from main.$' "$out" || fail "pi's note lacks laptop's line"
grep -q '^   Demo on pi .* - Backups are in /srv.$' "$out" || fail "pi's note lacks its own line"
scene '1. Concurrent file write' '2 of 3 lines lost' '0 of 3 lines lost'
scene '2. Agent dies mid-task' '3 of 4 steps redone' '0 of 4 steps redone'
scene '3. Duplicate execution' '3 sent for 1 due' '1 sent for 1 due'
scene '4. Stale dependent read' '1 of 1 reads stale' '0 of 1 reads stale'
scene '5. Coordinator down' '0 of 5 requests refused, 5 sent for 2 due' '0 of 5 requests refused, 2 sent for 2 due'
for event in 'paused' 'sent back' 'gets another attempt'; do
    grep -q "$event" "$out" || fail "the night has no event \`$event'"
done
grep -q '^6 tasks done, 1 failed; 1 item needs you' "$out" || fail "the night did not end as planned"
grep -q '^The agents wrote 6 pages, and main has 6 ' "$out" || fail "main lacks a page"
