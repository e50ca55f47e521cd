#!/bin/sh
# defects_operator.sh - the deliberate defects of answers, `top` and search must be caught by the test of
# tests/operator/ that is named here. See defects.sh.
. "$(dirname "$0")/defects.sh"
defects_of src/cli/operator/*.c src/store/system/terminal.c src/lib/facts/search.c
program

caught_by() {
    [ -n "$1" ] || return 0 # without a defect they are a test of their own
    link strata "$1"
    case $1 in
    ANSWERS_AT_ONCE) set -- bats -f 'keeps its turn' tests/operator/cases.bats ;;
    SEARCH_ALL_MESSAGES) set -- bats -f 'search finds' tests/operator/cases.bats ;;
    TOP_CASE_MOVES) set -- tests/operator/top.py -k settled_case ;;
    *) set -- tests/operator/top.py -k restores ;;
    esac
    STRATA=$dir/strata "$@" >"$dir/out" 2>&1 || grep -E '^(not ok|FAIL:)' "$dir/out" || true
}

try_all
