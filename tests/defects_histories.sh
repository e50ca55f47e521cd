#!/bin/sh
# defects_histories.sh - each checker that this machine has must reject a recorded history of a program with
# one of these defects. docs/checkers.md has the table. See defects.sh.
. "$(dirname "$0")/defects.sh"
choose "$(printf '%s\n' RELEASE_ANY_TOKEN CLAIM_STALE_TOKEN END_WITHOUT_TOKEN START_AGAIN START_ANY_TOKEN \
    REPORT_AGAIN EARLY_SHOWN)"
program
at_once=2

caught_by() {
    case $1 in
    RELEASE_ANY_TOKEN) kinds=lock ;;
    CLAIM_STALE_TOKEN | END_WITHOUT_TOKEN) kinds=claim ;;
    START_AGAIN | START_ANY_TOKEN | REPORT_AGAIN) kinds=operation ;;
    EARLY_SHOWN) kinds="task message" ;;
    *) return 0 ;; # without a defect, the histories are a test of their own
    esac
    link strata "$1"
    # shellcheck disable=SC2086 # a list of words
    TMPDIR=$dir python3 -B tests/histories/record.py "$dir/strata" --defective all --kinds $kinds |
        sed -n 's/^rejected by //p'
}

try_all
