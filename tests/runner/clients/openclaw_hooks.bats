#!/usr/bin/env bats
# openclaw_hooks.bats - what the plugin for OpenClaw asks and reads. An installed plugin outlasts an update of Strata.

load ../../support/pending
load ../../support/plans

setup() {
    program_alone
    export HOME=$BATS_TEST_TMPDIR
    in_workspace
    unset STRATA_AGENT
}

hook() { # hook STATUS NAME INPUT
    try "$1" hook "$2" --client openclaw <<<"$3"
}

@test "what waits, and the stored consent" {
    strata add job --for deploy
    hook 0 waiting '{"agents": ["deploy", "main"]}'
    json '.wake == false and .skip_heartbeats == false and .waiting == {deploy: ["task 1"], main: []}'

    strata send deploy hello --agent bob
    printf 'wake\nskip-heartbeats\n' >.strata/wired
    hook 0 waiting '{"agents": ["deploy"]}'
    json '.wake and .skip_heartbeats and .waiting.deploy == ["message 2", "task 1"]'
}

@test "a run has a name, gets the tasks for its id, and is asked about them" {
    strata add job --for deploy
    hook 0 session-start '{"session_id": "deploy/a"}'
    json '.hookSpecificOutput.additionalContext | contains("deploy-openclaw-1")'

    STRATA_OPENCLAW_SESSION=deploy/a try 0 next --json
    json '.data.seq == 1'
    hook 0 stop '{"session_id": "deploy/a"}'
    json '.reason | contains("task 1")'
}

# With another key, a job that has sent under an earlier version would send again.
@test "the key of a job, and the form of a refusal" {
    person 0 rules --once-tool message --key-from target
    call='{"session_id": "deploy/a", "tool_name": "message", "tool_input": {"target": "42"}, "occasion": "brief 7"}'
    hook 0 pre-tool "$call"
    strata op show tool:message:432e760bb5174173:job-6a95310c7a229589:1

    hook 2 pre-tool "$call"
    [[ $stderr == Strata:* ]]
}

@test "the options of init" {
    try 0 init --agents --wake --skip-heartbeats --dry-run
}
