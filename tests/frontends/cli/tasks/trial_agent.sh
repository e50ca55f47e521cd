#!/usr/bin/env bash
# trial_agent.sh SESSION - an agent in a shared directory, until it is told to end. The first agent on
# task 2 is killed, and the first on task 3 is stopped. $NOTES gets what happened.
set -eu
unset STRATA_AGENT
export CLAUDE_CODE_SESSION_ID=$1 CLAUDE_PID=$$

until [ -e "$NOTES/over" ]; do
    task=$("$STRATA" wait --wait 1s --json) || continue
    n=$(jq 'select(.data.kind == "task") | .data.seq' <<<"$task")
    [ -n "$n" ] || continue
    echo "$task" >>"$NOTES/got-$n"
    "$STRATA" reserve "part$n.c" || continue
    echo "$1" >>"part$n.c"
    "$STRATA" checkpoint "$n" --data "begun by $1" || continue
    if [ "$n" = 2 ] && mkdir "$NOTES/killed"; then
        kill -9 $$
    elif [ "$n" = 3 ] && mkdir "$NOTES/stopped"; then
        echo $$ >"$NOTES/stopped/pid"
        kill -STOP $$
    elif [ "$n" = 11 ]; then
        "$STRATA" once --key release -- sh -c "echo released >>'$NOTES/releases'"
    fi
    if "$STRATA" "done" "$n" --result "$1" 2>>"$NOTES/refused-$n"; then
        echo "$n" >>"$NOTES/accepted"
    fi
done
