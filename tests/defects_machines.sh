#!/bin/sh
# defects_machines.sh - the tests must catch each rule that assumes one machine. See defects.sh.
. "$(dirname "$0")/defects.sh"
defects_named MACHINE
library

explored() { # explored DEFECT SCOPE SOURCE...
    defect=$1 scope=$2
    shift 2
    link explorer "$defect" "$@"
    if fails explorer 300 "$scope"; then
        sed -n 's/^VIOLATION in //p' "$dir/out"
    fi
}

in_library() { # in_library DEFECT TEST
    export TEST="$2"
    ldflags=-Wl,--wrap=st_env_posix
    link test_machines "$1" tests/lib_world.c tests/machines/test_machines.c tests/machines/shared_engine.c
    if fails test_machines 100; then
        failed_tests
    fi
}

caught_by() {
    case ${1#MACHINE_} in
    TERM_BEFORE_LEARNT | RENEWAL_UNLEARNT | REARM_EXTENDS | RUN_MISSING_IS_DEAD)
        explored "$1" all tests/machines/explore_machines.c tests/machines/shared_engine.c
        ;;
    KEY_REVIVED) explored "$1" keyed-slow-clock tests/explore_ledger.c ;;
    ALL_COPY) in_library "$1" '*copies_an_end*' ;;
    ANY_TIMES_OUT) in_library "$1" '*times_an_attempt' ;;
    CLOCK_TRUSTED) in_library "$1" '*wrong_clock*' ;;
    FOUNDER_FORGOTTEN) in_library "$1" '*before_the_cluster*' ;;
    GONE_UNCOMPARED) in_library "$1" '*is_back*' ;;
    LOST_IS_QUIET) in_library "$1" '*lost_machine*' ;;
    NAMESAKE_ENDS) in_library "$1" '*client_has_ended' ;;
    REARM_SHORTENS) in_library "$1" '*late_rearm*' ;;
    STALE_ANSWER) in_library "$1" '*fence*' ;;
    UNKNOWN_TASK_UNCOUNTED) in_library "$1" '*task_arrives' ;;
    esac
}

try_all
