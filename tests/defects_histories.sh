#!/bin/sh
# defects_histories.sh - each checker that this machine has must reject a recorded history of a program with
# one of these defects. docs/checkers.md has the table. See defects.sh.
. "$(dirname "$0")/defects.sh"
defects_of tests/defects_histories.sh
program
at_once=2

caught_by() {
    case ST_DEFECT_$1 in
    ST_DEFECT_RELEASE_ANY_TOKEN) kinds=lock ;;
    ST_DEFECT_CLAIM_STALE_TOKEN | ST_DEFECT_END_WITHOUT_TOKEN) kinds=claim ;;
    ST_DEFECT_START_AGAIN | ST_DEFECT_START_ANY_TOKEN | ST_DEFECT_REPORT_AGAIN) kinds=operation ;;
    ST_DEFECT_EARLY_SHOWN) kinds="task message" ;;
    *) return 0 ;; # without a defect, the histories are a test of their own
    esac
    link strata "$1"
    # shellcheck disable=SC2086 # a list of words
    python3 -B tests/histories/record.py "$dir/strata" --defective --kinds $kinds | sed -n 's/^rejected by //p'
}

try_all
