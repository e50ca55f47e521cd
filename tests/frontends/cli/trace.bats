#!/usr/bin/env bats
# trace.bats - with STRATA_TRACE, a command tells what it decided, and shows nothing that users wrote.

load ../../support/helpers
load ../../support/clock

setup() {
    program_alone
    in_workspace
}

# traced STATUS ARGUMENT...: as `try`; $trace has the lines, without time and process
traced() {
    local file=$BATS_TEST_TMPDIR/trace
    : >"$file"
    STRATA_TRACE=$file try "$@" || return
    cat "$file" >>"$BATS_TEST_TMPDIR/all"
    trace=$(sed -E 's/^trace [0-9:.]{12} \[[0-9]+\] //' "$file")
}

@test "next says why it passes over each task" {
    strata add first
    strata add second --after 1
    strata add third --for cid
    strata add fourth --not-before 2999-01-01T00:00:00Z
    strata add fifth
    strata claim 1 --agent bob

    traced 0 next
    same "$(sed -E 's/[0-9]+ (m?s) more/N \1 more/' <<<"$trace")" "\
next: passes over #2: it waits for 1 of its dependencies
next: passes over #3: it is for cid
next: passes over #4: it is deferred for N s more
claim: #1 is not free: bob has claimed it for N ms more
ledger: lease-acquire claim #5: accepted; token 2"
}

@test "next says that a task is in another channel, or that a limit has no room" {
    strata add first --channel docs
    strata add second --channel code
    strata add third --channel code
    strata rules --channel code --at-once 1
    strata claim 2 --agent bob

    traced 5 next --channel code
    has "$trace" "next: passes over #1: it is in another channel"
    has "$trace" "claim: #3 would exceed a limit on parallel claims"
}

@test "a claim that lapses says why, and the ledger says what it refuses" {
    use_fake_clock
    strata add first
    strata claim 1 --term 1h

    pass_time 3601
    traced 0 next --agent bob
    has "$trace" "ledger: lease-lapse claim #1 (its lease has expired): accepted"
    has "$trace" "claim: #1 had expired for ann: no heartbeat before its lease expired"

    traced 3 done 1 --token 1
    has "$trace" "ledger: claim-finish #1: refused: the fencing token is stale"
}

@test "a once-only key says what it did" {
    traced 0 once --key deploy-1 -- true
    has "$trace" "ledger: start deploy-1: accepted; token 1; now executing"
    has "$trace" "once: deploy-1 is granted to this process"
    has "$trace" "ledger: report deploy-1: accepted; token 1; now committed"

    traced 0 once --key deploy-1 -- true
    same "$trace" "once: deploy-1 does not run: it has run before, and its result is given again"
}

@test "a copied state says which epoch it begins, and why" {
    cp -r . ../copy
    traced 0 -C ../copy fact set api port 8080
    has "$trace" "epoch: $(jq -r .epoch ../copy/.strata/identity) begins (copy: the state was copied or restored)"

    traced 0 -C ../copy fact set api port 9090
    same "$trace" ""
}

@test "a sync says what it sent and received, but not where" {
    git_alone "$BATS_TEST_TMPDIR"
    git init -q --bare SECRET-hub
    git clone -q SECRET-hub a
    git clone -q SECRET-hub b
    strata -C a init --new --name a
    strata -C a fact set api port SECRET
    traced 0 -C a sync origin --yes
    [[ $trace =~ "sync: sent refs/strata/"[0-9a-f]{16}": records "[1-9] ]]

    strata -C b init --name b
    strata -C a fact set api port SECRET-2
    traced 0 -C a sync
    traced 0 -C b sync origin --yes
    has "$trace" "sync: received: records 1, entries of the ledger 0"
    hasnt "$(<all)" SECRET
}

@test "the trace has nothing that users wrote" {
    traced 0 fact set api password SECRET
    traced 0 add SECRET
    traced 0 add "SECRET too" --after 1
    traced 0 next
    traced 0 checkpoint 1 --data SECRET
    traced 0 done 1 --result SECRET
    traced 0 once --key key -- echo SECRET
    has "$(<../all)" "claim-finish #1"
    hasnt "$(<../all)" SECRET
}

@test "what expires of another agent is not named" {
    use_fake_clock
    strata reserve SECRET.c --ttl 1h --agent bob
    pass_time 3601
    traced 0 once --key key -- true
    has "$trace" "ledger: lease-lapse path (its lease has expired): accepted"
    hasnt "$(<../all)" SECRET
}

@test "a line cannot steer a terminal" {
    cp -r . $'../a\e[2J\nb\xc2\x9b'
    traced 0 -C ../a?\[* fact set api port 8080
    has "$trace" 'a\x1b[2J\x0ab\xc2\x9b'
}

@test "1 means standard error, 0 means off, and a file that cannot be written fails no command" {
    for on in 1 true; do
        STRATA_TRACE=$on try 0 once --key "key-$on" --json -- true
        has "$stderr" "once: key-$on is granted"
        hasnt "$output" "once: "
    done
    for off in "" 0 false; do
        STRATA_TRACE=$off try 0 once --key "quiet-$off" -- true
        hasnt "$stderr" "once: "
    done
    same "$(find . -maxdepth 1 -name true -o -name false -o -name 1 -o -name 0)" ""

    STRATA_TRACE=missing/file try 0 once --key other -- true
    same "$(grep -c "cannot write to the file that STRATA_TRACE names" <<<"$stderr")" 1
}
