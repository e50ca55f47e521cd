#!/bin/sh
# Stands in for strata. If the command begins with $KILL_AT, its caller dies of SIGKILL, and the command still runs.
case $* in
"--json $KILL_AT "*)
    kill -9 $PPID
    "$STRATA" "$@" >/dev/null 2>&1
    touch "$MARKS/killed"
    ;;
*) exec "$STRATA" "$@" ;;
esac
