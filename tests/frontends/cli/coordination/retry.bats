#!/usr/bin/env bats
# retry.bats - `once --retry`. explore_ledger.c checks its rule in all interleavings.

load ../../../support/helpers

setup() {
    program_alone
    in_workspace
    export EFFECTS=$PWD/effects
    touch effects calls
}

# A service that refuses its first three calls.
service='echo >>calls; [ "$(wc -l <calls)" -gt 3 ] || exit 75; echo >>effects; echo sent'
once=(once -k mail --nothing-happened-on 75)

@test "--retry runs it again, with growing pauses, until it happens" {
    try 0 "${once[@]}" --retry 5 --retry-in 500ms -- sh -c "$service"
    has "$stderr" "retry 2 of 5 in 1 s"
    has "$stderr" "retry 3 of 5 in 2 s"
    try 0 "${once[@]}" --retry 5 -- sh -c "$service"
    same "$output" sent
    ran 1
}

@test "a later call runs it only with --retry, and op begin never does" {
    try 75 "${once[@]}" --retry 2 --retry-in 0s -- sh -c "$service"
    try 113 "${once[@]}" -- sh -c "$service"
    has "$stderr" "--retry"
    try 113 "${once[@]}" --retry 1 -- echo another action
    try 0 "${once[@]}" --retry 0 -- sh -c "$service"
    ran 1
    token=$(strata op begin -k steps)
    strata op start steps --token "$token"
    strata op refuse steps --token "$token" --evidence busy
    try 9 op begin -k steps
}

@test "agents that retry at once cause one effect" {
    for agent in a{1..8}; do
        strata "${once[@]}" --agent "$agent" --retry 3 --retry-in 0s -- sh -c "$service" >>answers 3>&- &
    done
    wait
    ran 1
    same "$(grep -c sent answers)" 8
}

@test "each run needs an approval, and a rejection stays" {
    call=("${once[@]}" --needs-approval --retry 3 --retry-in 0s -- sh -c "$service")
    try 115 "${call[@]}"
    person 0 op approve mail
    try 115 "${call[@]}"
    person 0 op reject mail --reason "exit status 75"
    try 113 "${call[@]}"
    EFFECTS=calls ran 1
}

@test "a doubt waits for a person, whose decision stays" {
    call=("${once[@]}" --retry 3 -- sh -c 'echo >>effects; kill -9 $$')
    try 117 "${call[@]}"
    try 117 "${call[@]}"
    person 0 op settle mail --outcome failed --evidence "not in the outbox"
    try 113 "${call[@]}"
    ran 1
}

@test "another exit status is a result, and is not retried" {
    try 1 "${once[@]}" --retry 3 -- sh -c 'echo >>effects; exit 1'
    ran 1
    try 112 once -k other --retry 3 -- true
    try 112 "${once[@]}" --retry 1001 -- true
}
