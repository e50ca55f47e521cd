#!/bin/sh
# defects_budgets.sh - the tests in tests/budgets must catch each way to overrun a budget. See defects.sh.
. "$(dirname "$0")/defects.sh"
defects_named BUDGET
library

explored() { # explored DEFECT SCOPE
    link explore_budgets "$1" tests/budgets/explore_budgets.c
    if fails explore_budgets 300 "$2"; then
        sed -n 's/^VIOLATION in //p' "$dir/out"
    fi
}

in_library() { # in_library DEFECT TEST
    export TEST="$2"
    ldflags=-Wl,--wrap=st_env_posix,--wrap=st_ledger_run_begin
    link test_budgets "$1" tests/lib_world.c tests/budgets/test_budgets.c
    if fails test_budgets 300; then
        failed_tests
    fi
}

caught_by() {
    case ${1#BUDGET_} in
    ASIDE_AFTER_RUN | REFUND_TWICE) [ -z "$(explored "$1" clocks)" ] || in_library "$1" '*kills' ;;
    DOUBT_RETURNS | TIME_GOES_BACK) explored "$1" clocks ;;
    UNAPPROVED) explored "$1" approval ;;
    NOT_FROZEN) explored "$1" forced ;;
    VERDICT_IGNORED) in_library "$1" '*last_ten_euros' ;;
    esac
}

try_all
