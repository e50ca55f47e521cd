#!/bin/sh
# demo-agent.sh - the scripted agent of demo-night.sh. It needs no account: for each task it writes one
# page, and it has each mishap of a real night once.
set -eu

is_first() {
    mkdir "${DEMO_MEMORY:?}/$1" 2>/dev/null
}

page=$(printf %s "$STRATA_TASK_TITLE" | sed 's/.* //')
text="All about the $page."
sleep 0.5
echo '{"strata_cost": "0.25"}'

case $page in
prices) if is_first limit; then exit 75; fi ;; # the account is at its usage limit
cart) if is_first crash; then kill -9 $$; fi ;;
checkout) if is_first draft; then text=TODO; fi ;; # the check refuses this
moon)
    echo "there is no parcel service to the moon" >&2
    exit 1
    ;;
esac

echo "$text" >"$page.md"
cp "$page.md" "$DEMO_MEMORY"
echo "wrote $page.md"
