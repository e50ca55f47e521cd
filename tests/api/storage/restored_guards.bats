#!/usr/bin/env bats
# restored_guards.bats - a restore says which protections it has taken away.
# shellcheck disable=SC2154 # try() sets $stderr

load ../../support/helpers

setup() {
    program_alone
    export XDG_STATE_HOME=$BATS_TEST_TMPDIR/state
    in_workspace git
    person 0 rules --once-tool kept
    person 0 access grant robot
    strata backup ../old.tar.gz >/dev/null
}

@test "--replace names each pause, rule and revocation that is gone" {
    person 0 pause
    person 0 rules --review --check true
    person 0 rules --once-tool mail
    person 0 access revoke robot
    person 0 access grant later

    try 0 restore ../old.tar.gz --replace
    has "$stderr" "undone the pause or rule \`paused\`"
    has "$stderr" "undone the pause or rule \`review\`"
    has "$stderr" "undone the landing rule \`check\`"
    has "$stderr" "undone the rule for the once-only tool \`mail\`"
    has "$stderr" "undone the revocation of the access token \`robot\`"
    hasnt "$stderr" "\`kept\`"
    hasnt "$stderr" "\`later\`"
}

@test "--replace warns of nothing if nothing is gone" {
    strata fact set api port 80 >/dev/null
    try 0 restore ../old.tar.gz --replace
    hasnt "$output$stderr" "undone"
    hasnt "$output$stderr" "may be gone"
}

@test "without an earlier state, a restore says what to check" {
    rm -r .git/strata
    try 0 restore ../old.tar.gz
    has "$output" "revocations of access tokens that are newer than the backup may be gone"
}
