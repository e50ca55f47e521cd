#!/usr/bin/env bats
# deleted_lines.bats - a line of QUEUE.md is deleted on a machine that has not heard of the task's claim.
# shellcheck disable=SC2154

load ../../../../support/helpers
load ../../../../support/remote_ledger

setup_file() {
    make_hub
}

# Task 2 is a subtask of the group 1. The test goes on in `a`, which has the file.
setup() {
    begin_clones
    strata add -q release --group
    strata add -q deploy --parent 1
    strata add -q water
    strata view add queue >/dev/null
    person 0 coordinator move --to-remote origin --yes
    clone b
    on a
}

teardown() {
    end_clones
}

bob() { # bob COMMAND...
    (on b && try 0 "$@" --agent bob)
}

delete() { # delete PATTERN
    grep -Eq "$1" QUEUE.md
    sed -Ei "/$1/d" QUEUE.md
    try 0 status
}

syncs() { # syncs CLONE...
    local clone
    for clone; do (on "$clone" && strata sync >/dev/null); done
}

everywhere() { # everywhere TASK STATE: and nothing is pending
    local clone
    for clone in a b; do
        on $clone
        try 0 show "$1" --json
        json ".data.state == \"$2\" and (.data.reason // \"\") == \"\""
        try 0 pending --json
        json '.data.total == 0'
    done
    on a
}

@test "the claimed task comes back with its line, and an unclaimed one stays cancelled" {
    bob claim 3
    delete 'water|deploy'
    syncs a b
    has "$(strata list && cat QUEUE.md)" "[claimed:bob] water"
    bob "done" 3 --result wet
    syncs b a b
    everywhere 3 "done"
    same "$(strata show 2 --json | jq -r .data.state)" cancelled
}

@test "an outcome that crosses the deletion wins, in either order" {
    bob claim 3
    bob claim 2
    bob "done" 3
    delete 'water|deploy'
    bob fail 2 --reason broken
    syncs a b a b
    for clone in a b; do
        on $clone
        same "$(strata show 2 --json | jq -r '.data.state + .data.reason')" failedbroken
    done
    strata cancel 2
    syncs b a
    everywhere 3 "done"
}

@test "an outcome that was saved offline is accepted" {
    bob claim 3
    mv "$TOP/hub" "$TOP/away"
    bob "done" 3 --wait 100ms
    delete water
    mv "$TOP/away" "$TOP/hub"
    syncs a b a b
    everywhere 3 "done"
}

@test "the line of a group does not cancel a claimed subtask, known or not" {
    bob claim 2
    delete release
    syncs a b
    strata list >/dev/null
    delete release
    has "$stderr" "claimed by bob, so not cancelled"
    bob "done" 2
    syncs b a b
    everywhere 1 "done"
}

@test "cancel still ends a claimed task, and a deletion one whose claim was released" {
    bob claim 3
    bob claim 2
    bob release 2
    delete 'water|deploy'
    syncs a b
    strata cancel 3
    syncs a b
    everywhere 3 cancelled
    same "$(strata show 2 --json | jq -r .data.state)" cancelled
}

@test "a claim under the name of the file's own agent counts too" {
    strata claim 3
    delete water
    has "$stderr" "claimed by ann, so not cancelled"
}
