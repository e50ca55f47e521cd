#!/bin/sh
# Stands in for strata. If the command begins with $KILL_AT, its caller dies of SIGKILL, and the command still runs.
# If it begins with $UNAVAILABLE_AT, it fails the first time.
case $* in
"--json $UNAVAILABLE_AT "*)
    mkdir "$MARKS/$UNAVAILABLE_AT" 2>/dev/null || exec "$STRATA" "$@"
    echo '{"schema_version":1,"error":{"code":"unavailable","message":"no quorum","hint":""}}' >&2
    exit 1
    ;;
"--json $KILL_AT "*)
    kill -9 $PPID
    "$STRATA" "$@" >/dev/null 2>&1
    touch "$MARKS/killed"
    ;;
*) exec "$STRATA" "$@" ;;
esac
