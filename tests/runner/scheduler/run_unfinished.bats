#!/usr/bin/env bats
# run_unfinished.bats - a client that exits with 0 in the middle of its turn has not done its task.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/run

TRANSCRIPTS=$BATS_TEST_DIRNAME/../clients/transcripts

agent_is() { # agent_is CLIENT
    fake_program "$1" '[ "$1" = --version ] || exec "$TOP/agent"'
}

@test "after a stop at a tool call, the task goes on in its worktree, and its dependent waits" {
    in_landing_repository
    strata add Cart
    strata add Checkout --after 1
    agent 'reason=end_turn
        case $T.$N in
        1.1) echo cart >cart; reason=tool_use ;;
        1.2) cat >"$TOP/prompt"; cp cart coupons ;;
        2.1) cp coupons checkout ;;
        esac
        echo "{\"type\":\"result\",\"is_error\":false,\"result\":\"\",\"stop_reason\":\"$reason\"}"'
    agent_is claude
    without_sandbox
    try 0 run claude --retry-in 10ms
    same "$(xargs <"$EFFECTS")" "1 1 2"
    same "$(git show main:checkout)" cart
    has "$(cat "$TOP/prompt")" "stopped at a tool call"
}

@test "each real client's output finishes a task only with its last line" {
    local client
    in_directory
    for client in claude codex gemini opencode copilot; do
        strata add "$client"
        agent "if [ \$N = 1 ]; then sed '\$d'; else cat; fi <'$TRANSCRIPTS/$client.txt'"
        agent_is "$client"
        try 0 run "$client" --retry-in 10ms
        has "$output$stderr" "the client exited before it had finished"
    done
    same "$(xargs <"$EFFECTS")" "1 1 2 2 3 3 4 4 5 5"
}

@test "plan takes no answer from an unfinished client" {
    in_landing_repository
    fake_program codex "sed '\$d' '$TRANSCRIPTS/codex.txt'"
    try 1 plan codex "Build a shop" --yes
    has "$stderr" "the client exited before it had finished"
}
