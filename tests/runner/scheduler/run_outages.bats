#!/usr/bin/env bats
# run_outages.bats - a night goes on when a service, a remote or a disk fails, and tells of it.
# shellcheck disable=SC2016,SC2030,SC2031,SC2154

load ../../support/helpers
load ../../support/run
load ../../support/clock

setup() {
    in_landing_repository
}

teardown() {
    end_night
}

@test "a task at which the service fails lets the others pass" {
    add_tasks 3
    agent 'if [ "$T" = 1 ] && ! grep -qx 3 "$EFFECTS"; then
            echo "{\"type\":\"result\",\"is_error\":true,\"api_error_status\":500}"
            exit 1
        fi
        touch "work$T"'
    night 0 -j 1 --retry-in 10ms
    same "$(paste -sd, "$EFFECTS")" 1,1,2,1,3,1
}

@test "a task whose command always exits with 75 lets the others pass" {
    add_tasks 3
    agent '[ "$T" != 1 ] || grep -qx 3 "$EFFECTS" || exit 75; touch "work$T"'
    night 0 -j 1 --retry-in 10ms
    same "$(paste -sd, "$EFFECTS")" 1,1,2,1,3,1
}

@test "land says that a remote is away, and not that it refuses" {
    git init -q --bare "$TOP/remote"
    git remote add origin "$TOP/remote"
    git push -q origin main
    person 0 rules --land origin/main
    add_tasks 1
    git checkout -qb mine
    touch work && git add work && git commit -qm work
    strata "done" 1
    mv "$TOP/remote" "$TOP/away"

    run "$STRATA" land
    has "$output" "cannot land on origin/main: the remote cannot be fetched"
}

@test "a client that is ended amid its own retries uses no attempt" {
    use_fake_clock
    "$STRATA" add -q one --attempts 1
    agent 'while [ "$N" = 1 ]; do
            echo "{\"type\":\"error\",\"message\":\"Reconnecting... waiting for network\"}"
            $S output 1 | grep -q Reconnecting && pass_time 20
            sleep 0.1
        done
        touch work'
    night 0 --retry-in 10ms --silence 1m --term 10h
    has_run 2
}

@test "a run waits for a remote that is away" {
    git init -q --bare "$TOP/remote"
    git remote add origin "$TOP/remote"
    git push -q origin main
    person 0 rules --land origin/main
    add_tasks 1
    agent 'mv "$TOP/remote" "$TOP/away"; touch work'

    start_night
    eventually sh -c '"$STRATA" pending | grep -q "the remote cannot be fetched"'
    mv "$TOP/away" "$TOP/remote"
    night_ends_with 0
}

@test "a pause outlasts its run, and resume ends it" {
    add_tasks 1
    agent 'exit 75'
    start_night --retry-in 1h
    eventually sh -c '"$STRATA" status | grep -q "no run of agent@desk starts an agent before"'
    end_night

    has "$("$STRATA" resume 2>&1)" resumed
    same "$("$STRATA" status | grep -c "no run of")" 0
}

@test "the trial repeats a check as the rule says" {
    person 0 rules --check "! mkdir $TOP/once" --check-retries 1
    add_tasks 1
    agent true
    night 0 --try
    has "$output" "passed on a retry"
}

@test "the report marks an estimate that a budget has booked" {
    add_tasks 1
    "$STRATA" budget set llm 500000 tokens
    agent 'if [ "$N" = 1 ]; then
            echo "{\"type\":\"item.completed\",\"item\":{\"type\":\"command_execution\"}}"
            echo "{\"type\":\"turn.failed\",\"error\":{\"message\":\"Selected model is at capacity.\"}}"
            exit 1
        fi
        touch work
        echo "{\"type\":\"turn.completed\",\"usage\":{\"input_tokens\":500}}"'
    night 0 --budget llm --up-to 100000 --retry-in 10ms
    has "$("$STRATA" report)" "10000 tokens were booked as an estimate"
}

@test "status names the disk of the trees if it has no inode left" {
    unshare -rm true 2>/dev/null || skip "it needs a mount namespace"
    add_tasks 1
    agent 'touch work'
    night 0

    run unshare -rm bash -c '
        trees=$(echo "$HOME"/.local/state/strata/trees/*/)
        mount -t tmpfs -o nr_inodes=8 none "$trees" || exit 77
        touch "$trees"/{1..8} 2>/dev/null
        "$STRATA" status'
    [ "$status" -ne 77 ] || skip "it cannot mount a small disk"
    has "$output" "no space is left for"
}
