#!/usr/bin/env bats
# run_causes.bats - what ends an attempt without being the task's fault, on the side of a job.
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

claude_fails() { # claude_fails STATUS TEXT: a command for an agent
    echo "echo '{\"type\":\"result\",\"is_error\":true,\"api_error_status\":$1,\"result\":\"$2\"}'; exit 1"
}

# Two agents that print the events of Codex.
STOPS_AFTER_A_STEP='echo "{\"type\":\"item.completed\",\"item\":{\"type\":\"command_execution\"}}"
    echo "{\"type\":\"turn.failed\",\"error\":{\"message\":\"Selected model is at capacity.\"}}"
    exit 1'
SUCCEEDS='touch work; echo "{\"type\":\"turn.completed\",\"usage\":{\"input_tokens\":500}}"'

# Runs one task in a new repository on a small disk, which its agent fills with $TOP/fill. There is
# room again as soon as the worker waits for it. $output gets the task's state.
on_small_disk() { # on_small_disk 'COMMAND OPTION...'
    unshare -rm true 2>/dev/null || skip "it needs a mount namespace"
    mkdir "$TOP/disk"
    cat >"$TOP/fill" <<<"#!/bin/sh"$'\n'"cat /dev/zero >'$TOP/disk/fill' 2>/dev/null; exit 0"
    chmod +x "$TOP/fill"
    run unshare -rm bash -ec '
        mount -t tmpfs -o size=16m none "$TOP/disk" || exit 77
        cd "$TOP/disk"
        export XDG_STATE_HOME=$TOP/disk/state
        git init -q -b main work && cd work && git commit -q --allow-empty -m start
        "$STRATA" init --new --name desk >/dev/null
        script -qec "\"$STRATA\" rules --land main --check true" /dev/null </dev/null >/dev/null
        "$STRATA" add -q one --attempts 1 >/dev/null
        timeout 100 "$STRATA" '"$1"' -- "$TOP/agent" >"$TOP/log" 2>&1 </dev/null &
        until grep -qs "keeps trying" "$TOP/log" || ! kill -0 $!; do sleep 0.05; done
        rm "$TOP/disk/fill"
        wait $! || cat "$TOP/log"
        "$STRATA" show 1 --json | jq -r .data.state' 3>&-
    [ "$status" -ne 77 ] || skip "it cannot mount a small disk"
}

@test "an overloaded service uses no attempt" {
    "$STRATA" add -q one --attempts 1
    agent '[ "$N" -gt 2 ] || { '"$(claude_fails 529 Overloaded)"'; }; touch work'
    night 0 --retry-in 10ms
    states_are "done"
    has_run 3
}

@test "one 401 is retried if the login has worked in this run" {
    add_tasks 2
    agent '[ "$T$N" != 21 ] || { '"$(claude_fails 401 Refused)"'; }; touch "work$T"'
    night 0 --jobs 1 --attempts 1 --retry-in 10ms
    has_run 3
}

@test "a plain worker stops at a refused login, and leaves its tasks as they were" {
    add_tasks 2
    agent "$(claude_fails 401 'Invalid API key')"
    try 114 work --wait 0s -- "$TOP/agent"
    has "$stderr" "the client's login was refused: Invalid API key"
    has_run 1
    states_are ready,ready
}

@test "a commit that finds no room is repeated, and the agent is not" {
    "$STRATA" add -q one --attempts 1
    printf '#!/bin/sh\n[ -e "$TOP/failed" ] && exit\ntouch "$TOP/failed"; echo No space left on device >&2; exit 1\n' \
        >.git/hooks/pre-commit
    chmod +x .git/hooks/pre-commit
    agent 'touch work'
    night 0
    [ -e "$TOP/failed" ]
    has_run 1
}

@test "a hand-in that finds no room is repeated, and its job goes on" {
    "$STRATA" add -q one --attempts 1
    mkdir "$TOP/bin"
    cat >"$TOP/bin/git" <<END
#!/bin/sh
case "\$*" in
*update-ref*refs/strata-landing/*) ! rm "$TOP/full" 2>/dev/null || { echo No space left on device >&2; exit 1; } ;;
esac
exec "$(command -v git)" "\$@"
END
    chmod +x "$TOP/bin/git"
    agent 'touch work "$TOP/full"'
    PATH=$TOP/bin:$PATH night 0
    has "$stderr" "the worker keeps trying"
    has_run 1
}

@test "a set-up that finds no room is repeated" {
    "$STRATA" add -q one --attempts 1
    agent 'touch work'
    night 0 --setup 'if mkdir "$TOP/preflight" || mkdir "$TOP/worker"; then echo No space left on device >&2; exit 1; fi'
    [ -d "$TOP/worker" ]
    states_are "done"
}

@test "finished work is committed when the disk has room again" {
    agent 'echo text >work; "$TOP/fill"'
    on_small_disk run
    same "$output" "done"
    has_run 1
}

@test "an agent that fails on a full disk uses no attempt" {
    agent '[ "$N" -gt 1 ] || { "$TOP/fill"; exit 1; }; touch work'
    on_small_disk 'run --retry-in 10ms'
    same "$output" "done"
    has_run 2
}

@test "a claim that lapses while the machine sleeps uses no attempt" {
    use_fake_clock
    "$STRATA" add -q one --attempts 1
    agent '[ "$N" -gt 1 ] || { pass_time 3600 "$STRATA_SUSPENDED"; exec sleep 100; }
           touch work'
    night 0 --jobs 1 --term 10s
    has "$output$stderr" "the machine was asleep"
    has_run 2
}

@test "the steps of a client that was cut short are booked as an estimate" {
    add_tasks 1
    agent '[ "$N" -gt 1 ] || { '"$STOPS_AFTER_A_STEP"'; }; '"$SUCCEEDS"
    night 0 --retry-in 10ms
    try 0 report
    has "$output" "10000 estimated-tokens and 500 tokens"
}

@test "a budget counts that estimate, and its spend says so" {
    add_tasks 1
    "$STRATA" budget set llm 100000 tokens
    agent '[ "$N" -gt 1 ] || { '"$STOPS_AFTER_A_STEP"'; }; '"$SUCCEEDS"
    night 0 --retry-in 10ms --budget llm --up-to 20000
    has "$stderr" "10000 tokens are an estimate"
    try 0 op show "$(sed -n 's/.*spend settle \(.*\) COST.*/\1/p' <<<"$stderr")"
    has "$output" "its cost is an estimate"
    try 0 report
    has "$output" "10500 tokens"
}

@test "the last message of an agent that runs done reaches the next task, unless it gave a result" {
    "$STRATA" add -q api
    "$STRATA" add -q client --after 1
    # The first agent speaks only when another job has claimed the task that waits for it.
    agent 'cat >"$TOP/brief$T"; touch "work$T"; git add .; git commit -qm work
           if [ "$T" = 1 ]; then
               $S done 1 >/dev/null 2>&1
               until $S show 2 --json | jq -e ".data.state | IN(\"waiting\", \"ready\") | not" >/dev/null; do sleep 0.05; done
           else
               $S done 2 --result given >/dev/null 2>&1
           fi
           echo "The port is 8123."'
    night 0 --jobs 2
    has "$(cat "$TOP/brief2")" "The port is 8123."
    same "$(fields result)" "The port is 8123.,given"
}

@test "a run does not wait for a task that is held with the word deferred" {
    add_tasks 1
    "$STRATA" update 1 --state deferred
    agent true
    run timeout 100 "$STRATA" run -- "$TOP/agent"
    [ "$status" -ne 124 ]
    has_run 0
}
