#!/usr/bin/env bash
# branch_agent.sh - an agent in its own work tree, until it is told to end. A task's title names the
# file to commit, and its data the files that it builds on. $NOTES gets what happened.
set -eu

field() {
    jq -r ".data | $1" <<<"$news"
}

# The first two stories wait for each other and for the test, which then looks at the limit.
write_story() {
    touch "$NOTES/running/$1"
    find "$NOTES/running" -type f | wc -l >>"$NOTES/at-once"
    until [ -e "$NOTES/go" ]; do sleep 0.05; done
    rm "$NOTES/running/$1"
}

until [ -e "$NOTES/over" ]; do
    news=$("$STRATA" wait --wait 1s --json) || continue
    n=$(field .seq) file=$(field .title)
    eval "$(field '.missing_commits[].command')"
    if [ "$(field .kind)" = review ]; then
        [ -e "$file" ] || echo "the review of $n lacks $file" >>"$NOTES/faults"
        "$STRATA" accept "$n" || [ $? = 3 ] # the other agent may be faster
        continue
    fi
    for needed in $(field '.data // ""'); do
        [ -e "$needed" ] || echo "$n lacks $needed" >>"$NOTES/faults"
    done
    [ "$(field .parent)" = null ] || write_story "$n"
    echo "$n" >"$file"
    git add "$file"
    git commit -qm "$file"
    "$STRATA" "done" "$n"
done
