#!/bin/sh
# misuse.sh STRATA - makes calls that a sound program refuses, and fails if the audit then finds anything.
# Some deliberate defects let such a call through, and the audit of that same program must name the broken
# guarantee. So the audit does not depend on the rules that it checks.
set -eu
strata=$1
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT INT TERM
unset STRATA_DIR STRATA_STATE_DIR

on() { # on COPY ARGUMENT...: a sound program refuses some of these calls
    copy=$1
    shift
    "$strata" --dir "$dir/$copy" --agent ann "$@" || true
}

misuse_ledger() {
    old=$(on a lock acquire deploy)
    for _ in 1 2; do
        on a lock release deploy --token "$old"
        on a lock acquire deploy --wait 100ms
    done
    on a add task
    old=$(on a claim 1 --json | jq .data.token)
    on a release 1
    on a claim 1
    on a "done" 1 --token "$old"
    token=$(on a op begin --key mail)
    for shown in "$old" "$token" "$token"; do on a op start mail --token "$shown"; done
    for result in 1 2; do on a op report mail --token "$token" --result "$result"; done
    # shellcheck disable=SC2016 # the command kills the process that runs it
    for _ in 1 2; do on a once --key pay -- sh -c 'kill -9 $PPID'; done
}

# Two copies answer each other, and the third receives it all at once.
converse() {
    on b merge-state "$dir/a"
    on b add answer
    on a merge-state "$dir/b"
    on c merge-state "$dir/a"
}

{
    for name in a b c; do
        mkdir "$dir/$name"
        on "$name" init --new --name "$name"
    done
    misuse_ledger
    converse
} >"$dir/out" 2>&1

findings=$(for name in a c; do on "$name" audit --json; done | jq -r '"finding: " + .data.findings[].kind')
if [ -n "$findings" ]; then
    echo "$findings"
    exit 1
fi
