#!/bin/sh
# real_fleet.sh STRATA EVENTS.gz - the findings in Gas Town's log are those that gastown-labels.txt judges.
set -eu
here=$(dirname "$0")
if [ ! -r "$2" ]; then
    echo "SKIP: $2 is missing; see docs/internals/real-data.md"
    exit 77
fi
found=$(mktemp)
trap 'rm -f "$found"' EXIT
gzip -dc "$2" | jq -c -f "$here/../../../examples/beads-events.jq" | "$1" audit - --json --limit 0 |
    jq -r '.data.findings[] | "\(.kind) \([.records[].id | tonumber?] | last)"' | sort >"$found"
awk '/^[a-z]/ { for (i = 3; i <= NF; i++) print $1, $i }' "$here/gastown-labels.txt" | sort | diff - "$found"
