#!/bin/sh
# sanitize.sh - runs a command, and fails if a sanitizer reports anything in a process that it starts.
#
#   scripts/sanitize.sh COMMAND...
#
# Strata recovers from the death of a job or a merge queue, so a test can pass although one has crashed. Therefore the
# reports go to files.
set -eu

reports=$(mktemp -d)
trap 'rm -rf "$reports"' EXIT
chmod 1777 "$reports" # some tests run as other users
export ASAN_OPTIONS="${ASAN_OPTIONS:-}:abort_on_error=1:log_path=$reports/report"
export UBSAN_OPTIONS="halt_on_error=1:abort_on_error=1:print_stacktrace=1:log_path=$reports/report"

status=0
"$@" || status=$?

for report in "$reports"/*; do
    if grep -sqE 'ERROR: [A-Za-z]+Sanitizer|runtime error:' "$report"; then
        head -n 40 "$report"
        status=1
    fi
done
exit "$status"
