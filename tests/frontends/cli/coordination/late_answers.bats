#!/usr/bin/env bats
# late_answers.bats - the ledger grants or renews a lease, but its answer comes too late.

load ../../../support/helpers
load ../../../support/clock

setup() {
    program_alone
    in_workspace
    export STRATA_SLOW_DISK=$PWD/slow
    use_fake_clock
}

@test "a renewal that succeeds after the watchdog has struck does not hide the loss" {
    try 113 lock db --ttl 3s -- sh -c 'trap "rm slow; exit 0" TERM; touch slow; sleep 60 & wait'
}

@test "a command does not start if its term was over before the grant arrived" {
    strata lock acquire other
    touch slow
    (if eventually test -s slow; then pass_time 61; fi; rm slow) 3>&- &
    echo '#!/no/such/shell' >broken && chmod +x broken # any start would be reported
    try 113 lock db --ttl 1m -- ./broken
}

@test "a signal while the grant is flushed leaves the key free" {
    # shellcheck disable=SC2016 # the shell at that point expands it
    STRATA_DIE_AT=append.written STRATA_THERE='kill -HUP $PPID' try 129 once --key mail -- touch sent
    [ ! -e sent ]
    hasnt "$(strata pending)" mail
    try 0 once --key mail -- touch sent
    [ -e sent ]
}
