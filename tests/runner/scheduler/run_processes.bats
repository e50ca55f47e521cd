#!/usr/bin/env bats
# run_processes.bats - an attempt or a check ends all that it has started, and nothing else.
# shellcheck disable=SC2016,SC2030,SC2031,SC2154

load ../../support/helpers
load ../../support/run
load ../../support/clock

RESULT='echo "{\"type\":\"result\",\"is_error\":false,\"result\":\"ok\"}"'

# `daemon NAME` starts a process with no parent, no environment and its own session. It holds the lock $TOP/NAME,
# and ends by itself after the test.
setup() {
    [ "$(uname)" = Linux ] || skip "it needs setsid and flock"
    in_landing_repository
    add_tasks 1
    touch "$TOP/testing"
    fake_program daemon 'exec 9>"$TOP/$1"; flock -s 9
        setsid env -i sh -c "(while [ -e $TOP/testing ]; do sleep 0.3; done) &" </dev/null >/dev/null 2>&1 3>&- 4>&-'
}

teardown() {
    rm -f "$BATS_TEST_TMPDIR/testing"
    end_night
}

has_ended() { # has_ended NAME
    [ -e "$TOP/$1" ] && flock -n "$TOP/$1" true
}

lives() { # lives NAME
    ! flock -n "$TOP/$1" true
}

@test "the daemons of an agent and a check end; those of the user and the setup stay" {
    daemon user
    person 0 rules --setup 'daemon "setup$STRATA_TASK"' --check 'flock -n "$TOP/server" true && daemon server'
    agent 'daemon server; touch work'
    night 0 --attempts 1
    has "$stderr" "the setup leaves a daemon running"
    has_ended server
    lives user
    lives setup
    lives setup1
}

@test "an attempt spares the daemons of another, which end if their job is killed" {
    add_tasks 1
    agent '[ "$N" = 1 ] || exec touch again
        daemon "of$T"
        [ "$T" = 1 ] || { echo $PPID >"$TOP/job"; exec sleep 100; }
        until [ -s "$TOP/job" ]; do sleep 0.1; done; touch work'
    start_night --jobs 2
    eventually test -e work
    has_ended of1
    lives of2

    kill -9 "$(cat "$TOP/job")"
    eventually has_ended of2
}

@test "land kills a check's daemon that ignores the request to end" {
    person 0 rules --check 'trap "" TERM; daemon server'
    git checkout -qb side
    echo more >file
    git commit -qam more
    strata claim 1 --agent ann
    strata "done" 1 --agent ann
    try 0 land
    has_ended server
}

@test "a finished client that lingers is ended, and its work lands" {
    use_fake_clock
    fake_program claude 'echo "$CLAUDE_CODE_DISABLE_BACKGROUND_TASKS" >work; '"$RESULT"'
        echo "{\"type\":\"system\",\"subtype\":\"hook_response\"}"; '"$outlast_timeout; exit 1"
    without_sandbox
    try 0 run claude --attempts 1 --silence 10h --term 10h
    same "$(git show main:work)" 1
}

@test "a command that falls silent succeeds only if its last event is a result" {
    use_fake_clock
    add_tasks 1
    agent 'touch "work$T"; '"$RESULT"'
        [ "$T" = 1 ] || echo "{\"type\":\"system\",\"subtype\":\"init\"}"; '"$outlast_timeout; exit 1"
    night 1 --jobs 1 --attempts 1 --silence 3m --term 10h
    states_are done,failed
}

@test "a run keeps the machine awake until it ends" {
    fake_program systemd-inhibit 'shift 3; exec flock "$TOP/awake" "$@"'
    agent 'for _ in $(seq 300); do flock -n "$TOP/awake" true || exec touch work; sleep 0.1; done'
    night 0 --attempts 1
    eventually has_ended awake
}
