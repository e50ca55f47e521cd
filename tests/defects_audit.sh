#!/bin/sh
# defects_audit.sh - a program with one of these defects breaks a guarantee, and its own audit says which.
# So the audit does not depend on the rules that it checks. See defects.sh.
. "$(dirname "$0")/defects.sh"
choose "$(printf '%s\n' RELEASE_ANY_TOKEN CLAIM_STALE_TOKEN START_AGAIN START_ANY_TOKEN REPORT_AGAIN FENCED_RETRY EARLY_SHOWN)"
program
flags="$flags -O0"
unset STRATA_DIR STRATA_STATE_DIR

on() { # on COPY ARGUMENT...: a sound program refuses some of these calls
    copy=$1
    shift
    "$dir/strata" --dir "$dir/$copy" --agent ann "$@" || true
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

caught_by() {
    case $1 in
    RELEASE_ANY_TOKEN) kind=two_holders ;;
    CLAIM_STALE_TOKEN | START_ANY_TOKEN) kind=stale_decision ;;
    START_AGAIN | REPORT_AGAIN | FENCED_RETRY) kind=repeated_effect ;;
    EARLY_SHOWN) kind=cause_after_effect ;;
    *) kind=. ;;
    esac
    link strata "$1"
    {
        for name in a b c; do mkdir "$dir/$name" && on "$name" init --new --name "$name"; done
        misuse_ledger
        converse
    } >"$dir/out" 2>&1
    for name in a c; do on "$name" audit --json; done | jq -r '.data.findings[].kind' | grep "$kind" | sort -u
}

try_all
