#!/bin/sh
# defects_archive.sh - can the tests of snapshots and archives fail? See defects.sh.
. "$(dirname "$0")/defects.sh"
defects_of src/core/snapshot*.c src/store/*/*snapshot*.c src/store/archive/*.c src/lib/facts/archived_history.c \
    src/store/log/leftover_segments.c
program

in_bats() { # in_bats DEFECT CASE
    link strata "$1"
    STRATA=$dir/strata bats -f "$2" tests/archive/archive.bats | sed -n 's/^not ok [0-9]* //p'
}

in_library() { # in_library DEFECT TEST
    export TEST="$2"
    ldflags=-Wl,--wrap=st_env_posix
    link test_archive "$1" tests/lib_world.c tests/archive/test_archive.c
    if fails test_archive 300; then
        failed_tests
    fi
}

caught_by() {
    case $1 in
    CONTEXT_AFTER_SNAPSHOT_LOST) in_bats "$1" 'goes on in a segment' ;;
    FORK_IN_SNAPSHOT_UNSEEN) in_bats "$1" 'after a rollback' ;;
    FINGERPRINTS_UNREAD) in_bats "$1" 'no record to compare' ;;
    SNAPSHOT_LINES_UNCOUNTED) in_bats "$1" 'doctor restores' ;;
    LEFTOVER_STAYS) in_bats "$1" 'records which are gone' ;;
    LEFTOVER_WITHOUT_RESTORE) in_bats "$1" 'keeps its own records' ;;
    GAP_UNTOLD | FUTURE_COUNTS_AS_OLD) in_library "$1" 'test_only_old*' ;;
    UNCOVERED_SEGMENT_REMOVED) in_library "$1" 'test_random*' ;;
    READERS_NOT_AWAITED) in_library "$1" 'test_a_slow_reader*' ;;
    UNNAMED_SNAPSHOT_COUNTS) in_library "$1" 'test_a_merge_is_killed*' ;;
    *)
        link explore "$1" tests/archive/explore_snapshots.c tests/archive/snapshot_world.c tests/spec.c
        if fails explore 300 1 30; then
            echo "explore_snapshots ($(sed -n 's/^MISMATCH: //p' "$dir/out"))"
        fi
        ;;
    esac
}

try_all
