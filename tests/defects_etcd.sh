#!/bin/sh
# defects_etcd.sh - every deliberate defect of the etcd engine must be caught. See defects.sh.
. "$(dirname "$0")/defects.sh"
defects_named ETCD
program
export PYTHONDONTWRITEBYTECODE=1
ldflags=-Wl,--wrap=st_env_posix

test_of() {
    case $1 in
    ETCD_RESENT_RENAMED) echo requests_come_late ;;
    ETCD_FORGOTTEN_LATE) echo sender_dies ;;
    ETCD_GUARD_UNCOMPARED) echo missed_many_segments ;;
    ETCD_TICKETS_IGNORED) echo answer_is_archived ;;
    ETCD_ARCHIVED_RESENT) echo archived_long_ago ;;
    ETCD_SETTLED_TWICE) echo search_settles_a_request ;;
    ETCD_OLD_SEARCH_COUNTS) echo overtaken_search ;;
    ETCD_READ_TRUSTED) echo stale_reads ;;
    ETCD_LEVEL_IGNORED) echo newer_level ;;
    ETCD_COPY_IS_MACHINE) echo copied_machine ;;
    ETCD_MACHINE_IS_REPLICA) echo without_its_run_file ;;
    *) echo back_in_time ;;
    esac
}

caught_by() {
    link service_calls "$1" tests/etcd/service_calls.c tests/lib_world.c
    link strata "$1" tests/die_at.c
    STRATA=$dir/strata SERVICE_CALLS=$dir/service_calls tests/etcd/etcd_engine.py -k "$(test_of "$1")" >"$dir/out" 2>&1 ||
        sed -n 's/^FAIL: \([a-z_]*\).*/\1/p' "$dir/out"
}

try_all
