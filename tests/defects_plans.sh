#!/bin/sh
# defects_plans.sh - the tests in tests/plans must catch the deliberate defects of reviews, limits and
# take-over. See defects.sh.
. "$(dirname "$0")/defects.sh"
defects_of tests/defects_plans.sh
program
at_once=2

in_bats() { # in_bats DEFECT FILE CASE
    link strata "$1"
    STRATA=$dir/strata bats -f "$3" "tests/plans/$2.bats" | sed -n 's/^not ok [0-9]* //p'
}

in_library() { # in_library DEFECT TEST
    export TEST="$2"
    ldflags=-Wl,--wrap=st_env_posix
    link test_lib_plans "$1" tests/lib_world.c tests/plans/test_lib_plans.c
    if fails test_lib_plans 100; then
        failed_tests
    fi
}

caught_by() {
    case ST_DEFECT"_$1" in
    ST_DEFECT_AHEAD_DONE_EARLY) in_bats "$1" waiting 'work ahead is handed in' ;;
    ST_DEFECT_COMMIT_UNFLUSHED) in_library "$1" 'test_a_needed_commit*' ;;
    ST_DEFECT_FOREIGN_TREE_READ) in_bats "$1" code 'another repository' ;;
    ST_DEFECT_GONE_AGENT_HOLDS) in_bats "$1" handover 'its client has ended' ;;
    ST_DEFECT_OWN_REVIEW | ST_DEFECT_REVIEW_SKIPPED) in_bats "$1" planning 'reviewed work' ;;
    ST_DEFECT_LIMIT_UNCHECKED) in_bats "$1" planning 'limits at once' ;;
    ST_DEFECT_LIMITED_CLAIM_REVIVED)
        link explore_claims "$1" tests/explore_claims.c
        if fails explore_claims 300 limit; then
            in_library "$1" 'test_a_checkpoint*'
        fi
        ;;
    esac
}

try_all
