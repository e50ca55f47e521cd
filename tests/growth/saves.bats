#!/usr/bin/env bats
# saves.bats - one save of a shared queue makes three pushes at most, however many tasks it changes.
#
#   STRATA=$PWD/build/strata bats tests/growth/saves.bats

load ../support/beside_git

share_queue() { # share_queue TASKS
    seq -f '- [ ] errand %g' "$1" >a/QUEUE.md
    create
    join
    exchange
}

# The background process takes part, so its pushes count too.
sync_save() {
    patiently dismiss_background
    : >pushes
    mkdir -p hub/hooks
    put hub/hooks/pre-receive '#!/bin/sh' "cut -d' ' -f3 | xargs >>'$TOP/pushes'"
    chmod +x hub/hooks/pre-receive
    sed -i "$1" a/QUEUE.md
    strata -C a sync >/dev/null
    [ -n "${HAS_CLAIMS:-}" ] || patiently background_has_ended
    strata -C a sync >/dev/null
    (($(wc -l <pushes) <= 3)) || { cat pushes; false; }
    strata -C b sync >/dev/null
}

b_has() { # b_has COUNT STATE
    same "$(strata -C b list --all --limit 0 --json | jq --arg state "$2" '[.data[] | select(.state == $state)] | length')" "$1"
}

@test "300 ticks" {
    share_queue 310
    sync_save '/errand 30[1-9]\|errand 310/!s/\[ \]/[x]/'
    b_has 300 'done'
    same "$(grep -c '\[x\]' b/QUEUE.md) $(grep -c 'done?' a/QUEUE.md)" "300 0"
    nobody_asks
}

@test "ticks, their removal, and the same ticks again" {
    share_queue 8
    sync_save 's/\[ \]/[x]/'
    sync_save 's/\[x\]/[ ]/'
    b_has 8 ready
    sync_save 's/\[ \]/[x]/'
    b_has 8 'done'
    nobody_asks
}

@test "deleted lines, failures and tasks in progress" {
    share_queue 29
    sync_save '/errand 1[0-2]$/d; /errand 1[3-9]$/s/\[ \]/[-]/; /errand 2.$/s/\[ \]/[!]/; /errand .$/s/\[ \]/[~]/'
    b_has 10 cancelled
    b_has 10 failed
    b_has 9 in_progress
}

@test "ticks and cancellations of one's own claims" {
    export HAS_CLAIMS=1
    share_queue 8
    for task in {1..8}; do strata -C a claim "$task" >/dev/null; done
    exchange
    sync_save '/errand [1-4]/s/\[.\]/[x]/; /errand [5-8]/s/\[.\]/[-]/'
    b_has 4 'done'
    b_has 4 cancelled
}

@test "a tick that the ledger refuses does not affect the others of its push" {
    export HAS_CLAIMS=1
    share_queue 9
    strata -C b claim 3 --agent bob
    strata -C b claim 7 --agent bob
    sync_save 's/\[ \]/[x]/'
    b_has 7 'done'
    b_has 2 claimed
    for task in 3 7; do
        has "$(strata -C a show $task --json)" "task $task was claimed by bob meanwhile"
    done
}
