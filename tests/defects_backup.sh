#!/bin/sh
# defects_backup.sh - the tests in tests/backup must catch every deliberate defect of backups. See defects.sh.
. "$(dirname "$0")/defects.sh"
defects_of src/lib/storage/backup*.c src/lib/storage/restore.c
program

by_case() { # by_case DEFECT WORDS
    link strata "$1"
    STRATA=$dir/strata bats -f "$2" tests/backup/backup.bats tests/safety/backup.bats |
        sed -n 's/^not ok [0-9]* //p'
}

by_function() { # by_function DEFECT NAME
    ldflags=-Wl,--wrap=st_env_posix
    link test_backup "$1" tests/backup/test_backup.c tests/lib_world.c
    export TEST="$2"
    ! fails test_backup 300 || failed_tests
}

caught_by() { # without a defect they are tests of their own
    case $1 in
    BACKUP_UNCUT) by_function "$1" test_it_ends_at_its_cut ;;
    BACKUP_CHANGE_UNSEEN) by_function "$1" test_an_archive_run_meanwhile ;;
    BACKUP_UNSUMMED) by_case "$1" 'cut, changed' ;;
    BACKUP_REPLACES) by_case "$1" 'appears meanwhile' ;;
    RESTORE_BASES_KEPT) by_case "$1" 'older and missing' ;;
    RESTORE_ANY_LEDGER) by_case "$1" 'damaged ledger' ;;
    esac
}

try_all
