#!/bin/sh
# defects_cli.sh - every deliberate defect of the wrappers (`lock --`, `work --`), of the clock that terms are on,
# and of what the program prints must be caught by the case of tests/once.bats or tests/outcome.bats that is named
# here. See defects.sh.
. "$(dirname "$0")/defects.sh"
defects_of src/cli/main.c src/cli/cmd_notify.c src/cli/base/*.c src/cli/ledger/*.c src/cli/tasks/*.c \
    src/store/system/env_posix.c src/store/system/this_process.c src/store/system/watchdog.c
program
at_once=6

# a part of the name of the case that has to say no; of a new defect it may be any
case_of() {
    case $1 in
    GUARD_NONE) echo 'a holder that was stopped' ;;
    GUARD_ASKS_ONLY) echo 'does not listen' ;;
    GUARD_FORGETS_WRAPPER) echo 'a wrapper that was killed: its command is ended, with grace' ;;
    GUARD_TIMER_STOPS | WRAPPER_CLOCK_STOPS | CLOCK_STOPS) echo 'a suspended machine' ;;
    READ_UNWRITTEN | CLOSED_OUTPUT_READS) echo 'a message is read' ;;
    ANSWER_LOST_SAYS_NOTHING_DONE) echo 'what was recorded is never' ;;
    STOP_LEAVES_GROUP) echo 'cancel stops the whole' ;;
    NOTIFY_BY_AGENTS) echo 'only a person adds' ;;
    *) echo '' ;;
    esac
}

cases_of() {
    case $1 in
    READ_UNWRITTEN | CLOSED_OUTPUT_READS | ANSWER_LOST_*) echo tests/outcome.bats ;;
    STOP_LEAVES_GROUP) echo tests/evidence/work.bats ;;
    NOTIFY_BY_AGENTS) echo tests/evidence/notify.bats ;;
    *) echo tests/once.bats ;;
    esac
}

caught_by() {
    [ -n "$1" ] || return 0 # without a defect they are a test of their own
    link strata "$1"
    ldflags=-Wl,--wrap=st_env_posix,--wrap=clock_gettime
    link strata_mortal "$1" tests/die_at.c tests/suspended.c
    ldflags=
    STRATA=$dir/strata STRATA_MORTAL=$dir/strata_mortal timeout 250 \
        bats -f "$(case_of "$1")" "$(cases_of "$1")" >"$dir/out" 2>&1 || status=$?
    sed -n 's/^not ok [0-9]* \([^:,]*\).*/\1/p' "$dir/out"
}

try_all
