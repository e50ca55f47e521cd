#!/bin/sh
# defects_redact.sh - the tests in tests/redact catch each deliberate defect of redacting and shrinking. See defects.sh.
. "$(dirname "$0")/defects.sh"
defects_of src/store/log/redaction.c src/store/index/index_purge.c src/ledger/rewrite.c \
    src/ledger/file_engine_replace.c src/lib/storage/redact*.c
program
ldflags=-Wl,--wrap=st_env_posix

by_function() { # by_function DEFECT FILE TEST
    link test "$1" "tests/redact/$2.c" tests/lib_world.c
    export TEST="$3"
    ! fails test 250 || failed_tests
}

by_case() { # by_case DEFECT FILE CASE
    link strata "$1" tests/die_at.c
    STRATA=$dir/strata STRATA_MORTAL=$dir/strata timeout 250 bats -f "$3" "tests/redact/$2.bats" >"$dir/out" 2>&1 || true
    sed -n 's/^not ok [0-9]* //p' "$dir/out"
}

caught_by() { # without a defect they are tests of their own
    case $1 in
    SHRINK_* | REDACT_CHANGES_HEAD) by_function "$1" test_rewrite 'test_random*' ;;
    REPLACE_*) by_function "$1" test_rewrite '*in_flight' ;;
    REDACT_OPEN_SEGMENT) by_function "$1" test_redact_mishaps 'test_a_write*' ;;
    REDACT_BREAKS_CHAIN | PURGE_KEEPS_PAGES) by_case "$1" redact 'their history' ;;
    REDACT_ALL_NAMES) by_case "$1" redact 'Strata needs' ;;
    REDACT_ONLY_ONCE) by_case "$1" copies 'arrives later' ;;
    REDACT_NOT_AT_INTAKE) by_case "$1" copies 'was away' ;;
    esac
}

try_all
