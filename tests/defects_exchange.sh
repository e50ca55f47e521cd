#!/bin/sh
# defects_exchange.sh - the tests in tests/exchange must catch every deliberate defect of the exchange between
# machines, and one of receiving in general. See defects.sh.
. "$(dirname "$0")/defects.sh"
defects_of src/store/log/parcel*.c src/lib/cluster/exchange*.c src/serve/peers/*.c src/serve/exchange/*.c
[ -n "$wanted" ] || defects="$defects NAME_BEFORE_FLUSH"
flags="$flags -O0 -DST_SEGMENT_SIZE=4096"
program
link strata ""
export STRATA="$dir/strata" PYTHONDONTWRITEBYTECODE=1

by_letters() { # by_letters DEFECT WORDS
    ldflags=-Wl,--wrap=st_env_posix
    link test_letters "$1" tests/exchange/test_letters.c tests/lib_world.c src/store/log/log_append.c
    export TEST="*$2*"
    ! fails test_letters 300 || failed_tests
}

by_links() { # by_links DEFECT WORDS
    libs="$libs -lmicrohttpd -lcurl -lgnutls -pthread"
    link node "$1" tests/exchange/node.c src/serve/peers/*.c src/serve/exchange/*.c
    NODE=$dir/node PATIENCE_S=5 tests/exchange/links.py -k "$2" 2>&1 | sed -n 's/^FAIL: \([a-z_]*\).*/\1/p'
}

caught_by() { # without a defect they are tests of their own
    case $1 in
    EXCHANGE_ANY_WORKSPACE) by_letters "$1" other_workspaces ;;
    EXCHANGE_FORK_UNSEEN) by_letters "$1" shorter_fork ;;
    EXCHANGE_UNDURABLE) by_letters "$1" only_durable ;;
    EXCHANGE_UNINDEXED) by_letters "$1" receiver_indexes ;;
    NAME_BEFORE_FLUSH) by_letters "$1" dies_at_every_step ;;
    PARCEL_NOT_PASSED_ON | PARCEL_SEEN_ANSWERED) by_letters "$1" passed_on_and_traffic ;;
    PARCEL_UNCOMPARED) by_letters "$1" while_a_parcel_travels ;;
    PARCEL_UNVERIFIED) by_letters "$1" every_byte ;;
    PARCEL_WITHOUT_CONTEXT) by_letters "$1" counts_at_once ;;
    LINK_NEVER_DROPPED) by_links "$1" that_left ;;
    LINK_NEVER_PUSHED) by_links "$1" only_connect ;;
    LINK_NEWS_WAITS) by_links "$1" does_not_wait ;;
    PEER_UNVERIFIED) by_links "$1" certificates ;;
    esac
}

try_all
