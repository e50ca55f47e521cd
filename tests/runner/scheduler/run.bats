#!/usr/bin/env bats
# run.bats - the jobs of `run` in a shared directory: attempts, "not now", signals, and when it ends.
# shellcheck disable=SC2016

load ../../support/helpers
load ../../support/run
load ../../support/clock

setup() {
    in_directory
}

teardown() {
    end_night
}

@test "a plan runs in its order, with a brief, and ends by itself" {
    strata add first
    strata add second --after 1
    agent 'cat >"brief$T"; echo "result of $T"'
    night 0
    has "$stderr" "all jobs share this directory"
    has "$output" "task 2 done"
    same "$(paste -sd, "$EFFECTS")" 1,2
    has "$(cat brief2)" "result of 1"
    night 0
    ran 2
}

@test "--jobs tasks run at once, and no more" {
    add_tasks 5
    agent 'until [ -e go ]; do sleep 0.02; done'
    start_night --jobs 3
    eventually has_run 3
    sleep 0.6
    same "$(fields holder)" agent-job-1,agent-job-2,agent-job-3,0,0
    touch go
    night_ends_with 0
}

@test "a run does not wait for a task that is held with the word of another stage" {
    add_tasks 2
    strata update 1 --state deferred
    strata update 2 --state waiting
    agent true
    night 1
    ran 0
}

@test "a task gets three attempts, unless a rule says otherwise" {
    strata add hopeless
    strata add after --after 1
    strata add patient --attempts 5
    agent '[ "$T" = 3 ] && [ "$N" = 5 ]'
    night 1
    states_are failed,waiting,done
    ran 8
}

@test "a silent agent is ended, and one that prints is not" {
    use_fake_clock
    add_tasks 1
    agent 'if [ "$N" = 1 ]; then '"$outlast_timeout"'; fi
        for i in 1 2 3 4 5 6; do
            echo "line $i"
            until $S output 1 | grep -q "line $i"; do sleep 0.05; done
            pass_time 20
        done'
    night 0 --silence 1m --term 10h
    has "$output" "no activity for"
    ran 2
}

# A task that has said "not now" twice goes last, so the probe may have any of them.
one_of_six_is_claimed() {
    [ "$("$STRATA" list --json | jq -r '.data | map(.state) | sort | join(",")')" = claimed,ready,ready,ready,ready,ready ]
}

@test "not now uses no attempt, pauses all jobs, and one job probes" {
    add_tasks 6
    agent '[ -e open ] || exit 75; touch probes; until [ -e go ]; do sleep 0.02; done'
    start_night --jobs 3 --retry-in 100ms --attempts 1
    eventually sh -c '[ "$(grep -c paused "$TOP/log")" -ge 3 ]'
    touch open
    eventually test -e probes
    sleep 0.6
    one_of_six_is_claimed
    touch go
    night_ends_with 0
    same "$(fields retries)" 0,0,0,0,0,0
}

@test "a usage limit lasts until the time that the client names, also for the next run" {
    add_tasks 2
    agent 'echo "{\"type\":\"rate_limit_event\",\"rate_limit_info\":{\"status\":\"rejected\",\"resetsAt\":$(($(date +%s) + 3600))}}"
        echo "{\"type\":\"result\",\"is_error\":true,\"api_error_status\":429,\"result\":\"limit\"}"; exit 1'
    start_night --retry-in 100ms
    eventually grep -q "paused until" "$TOP/log"
    kill -9 "$NIGHT"
    start_night --retry-in 100ms
    eventually grep -q "another run has paused" "$TOP/log"
    sleep 0.6
    ran 1
    states_are ready,ready

    agent true
    strata fact unset strata:usage-limit agent@desk
    night_ends_with 0
}

@test "under nohup, a run outlasts its terminal" {
    add_tasks 2
    agent 'until [ -e go ]; do sleep 0.02; done'
    nohup "$STRATA" run -- "$TOP/agent" >"$TOP/log" 2>&1 3>&- &
    NIGHT=$!
    eventually has_run 1
    kill -HUP "$NIGHT"
    touch go
    night_ends_with 0
}

@test "a limit that an agent only talks about is none" {
    add_tasks 1
    agent 'echo "{\"type\":\"result\",\"is_error\":false,\"result\":\"Usage limit reached, 429\"}"'
    night 0
    same "$(fields result)" "Usage limit reached, 429"
}

@test "quick failures of several tasks stop the run, give the attempts back, and open one case" {
    add_tasks 20
    agent '[ -e login ]'
    night 1 --jobs 2
    same "$(fields retries | tr -d 0,)$(fields state | sed 's/ready,*//g')" ""
    try 0 pending --json
    json '.data.cases | map(.kind) == ["stopped"]'

    touch login
    night 0 --jobs 2
    try 0 pending --json
    json '.data.cases == []'
}

@test "plain work fails a task at 75, and names the option; with it, work pauses" {
    add_tasks 2
    agent '[ "$N" = 2 ] || exit 75'
    try 0 work --wait 0s --limit 1 -- "$TOP/agent"
    has "$stderr" --not-now
    try 0 work --wait 0s --not-now --retry-in 100ms -- "$TOP/agent"
    states_are failed,done
}

@test "a task that was held, or got a dependency, during its run is not done" {
    add_tasks 3
    strata add later --after 1
    agent 'case $T in
        1) $S update 1 --state blocked ;;
        2) $S dep add 2 "$($S add -q key --for owner)" ;;
        3) $S release 3 --ask "which key?"; sleep 0.7; touch last-words ;;
        esac'
    try 0 work --wait 0s --limit 1 -- "$TOP/agent"
    night 1
    states_are blocked,waiting,asking,waiting,ready
    ran 3
    test -e last-words
}

@test "the first Ctrl-C lets running jobs finish" {
    add_tasks 3
    agent 'until [ -e go ]; do sleep 0.02; done'
    start_night --jobs 2
    eventually has_run 2
    kill -INT "$NIGHT"
    eventually grep -q "second Ctrl-C" "$TOP/log"
    touch go
    night_ends_with 130
    states_are done,done,ready
}

@test "the second Ctrl-C gives the tasks back, even if the agent then exits with 0" {
    add_tasks 1
    agent 'trap "exit 0" TERM; sleep 300 & echo $! >pid; wait'
    start_night
    eventually test -s pid
    kill -INT "$NIGHT"
    eventually grep -q "second Ctrl-C" "$TOP/log"
    kill -INT "$NIGHT"
    night_ends_with 130
    is_gone "$(cat pid)"
    same "$(fields state) $(fields retries)" "ready 0"
}

@test "after kill -9 no process is left, and the same command continues" {
    add_tasks 2
    agent 'sleep 300 & echo $! $PPID >>pids; [ -e go ] || wait'
    start_night --attempts 1
    eventually test -s pids
    kill -9 "$NIGHT"
    touch go
    night 0 --attempts 1
    for pid in $(<pids); do
        eventually is_gone "$pid"
    done
}

@test "a job that is killed is replaced" {
    add_tasks 1
    agent '[ "$N" = 2 ] || { kill -9 $PPID; sleep 300; }'
    night 0
    has "$stderr" "was killed"
}

@test "a run waits through a pause, and starts no agent meanwhile" {
    add_tasks 1
    strata pause --reason lunch
    agent true
    start_night
    eventually grep -q lunch "$TOP/log"
    ran 0
    strata resume
    night_ends_with 0
}

@test "a run waits for another agent's task, and --follow for a new one" {
    strata add theirs
    strata add ours --after 1
    strata claim 1 --agent bob
    agent true
    start_night
    sleep 0.6
    strata "done" 1 --agent bob
    night_ends_with 0

    start_night --follow
    sleep 0.6
    strata add late
    eventually states_are done,done,done
}

@test "channels choose the tasks, and decide the exit status" {
    strata add a -c build
    strata add b -c test
    strata add c -c docs
    agent true
    night 0 -c build -c test
    states_are done,done,ready
}

@test "the jobs stay within a budget, and use all of it" {
    strata budget set llm 5 USD
    add_tasks 8
    agent 'echo "{\"strata_cost\": \"1\"}"'
    night 4 --jobs 3 --budget llm --up-to 1
    ran 5
    same "$(fields retries | tr -d 0,)" ""
}

@test "another job reviews, and rejections end" {
    strata rules --review
    add_tasks 3
    agent '[ -z "$STRATA_REVIEW" ] || case $T in 1) $S accept 1 ;; 2) $S reject 2 --reason no ;; esac'
    night 1
    states_are done,failed,review
    ran 12
}

@test "--dry-run prints the command and the brief, and further arguments reach the client" {
    strata add "paint the fence"
    try 0 run claude --dry-run --model opus -- --agent painter
    has "$output" "--model opus"
    has "$output" "--agent painter"
    has "$output" "paint the fence"
    same "$(fields state) $(fields attempts)" "ready 0"

    try 2 run claude --job 4
    has "$stderr" "did you mean --jobs"
    try 2 run clod
    try 2 run -- ./missing
    try 2 run --jobs 0 -- true
}

@test "in a Git repository, a second run needs a target branch, or --land none" {
    git init -q -b trunk
    add_tasks 2
    agent '[ "$T" != 1 ] || until [ -e "$TOP/go" ]; do touch "$TOP/began"; sleep 0.1; done'
    start_night --task 1
    eventually test -e "$TOP/began"
    night 2 --task 2
    has "$stderr" "this run and one that is still working"

    touch "$TOP/go"
    night_ends_with 0
    night 0
}

@test "in a Git repository, several jobs need a target branch, or --land none" {
    git init -q -b trunk
    add_tasks 2
    agent true
    night 2 --jobs 2
    has "$stderr" "strata rules --land trunk"
    night 1 --jobs 2 --try
    has "$output" "strata rules --land none"

    # Neither a check nor the rule of another task keeps these two apart.
    strata add third
    person 0 rules --check true
    person 0 rules --task 3 --land none
    night 2 --jobs 2
    ran 0

    person 0 rules --check 0 --land none
    night 0 --jobs 2
    ran 3
}
