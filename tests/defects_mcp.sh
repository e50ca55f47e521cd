#!/bin/sh
# defects_mcp.sh - every deliberate defect of the MCP server and of sessions must be caught by a test of
# tests/mcp/session.py or tests/sessions/sessions.py. See defects.sh.
. "$(dirname "$0")/defects.sh"
defects_of src/mcp/*.c src/lib/ledger/agent_*.c src/output/prime.c src/store/system/other_process.c
program

# Only the one is run that has to notice it. (Without a defect they are a test of their own.)
caught_by() {
    case $1 in
    '') return ;;
    MCP_DEEP | MCP_DUPLICATE_KEYS) test=what_is_no_message ;;
    MCP_WAITS_ON) test=a_waiting_next_ends_in_time ;;
    MCP_CANCEL_IGNORED) test=cancellation ;;
    MCP_ID_TWICE) test=an_id_that_waits_is_taken ;;
    MCP_NEWS_OF_ALL) test=a_change_of_a_resource_is_told ;;
    MCP_KEEPS_AT_THE_END) test=what_is_held_is_given_back_when_the_client_closes ;;
    MCP_EXECUTOR_CLOSED) test=a_report_that_is_refused_can_be_made_again ;;
    MCP_REPORT_ONCE) test=a_report_that_met_a_lock_can_be_made_again ;;
    MCP_GO_IN_DOUBT) test=once ;;
    MCP_ONE_READER) test=a_write_over_something_unread_is_told ;;
    MCP_CLAIM_OUTLIVES) test=a_killed_server_holds_no_task ;;
    MCP_IMPORT_AGAIN) test=the_memory_file_is_taken_in_once ;;
    MCP_ANSWERS_PILE_UP) test=what_a_client_does_not_read_is_bounded ;;
    MCP_ANSWERS_ALL) test=what_is_there_is_not_made_again ;;
    SESSION_JUDGED_FROM_SANDBOX)
        bwrap --dev-bind / / --unshare-pid --proc /proc true || { echo "not tried: no name spaces here" && return; }
        test=a_sandbox_does_not_judge
        ;;
    SESSION_SANDBOX_IS_CLIENT) test=a_sandbox_is_not_the_client ;;
    SESSION_KEEPS_DEAD_CLIENT) test=an_agent_that_acts_again_is_not_gone ;;
    SESSION_CALL_WITHOUT_END) test=a_call_without_an_end_counts_for_an_hour ;;
    SESSION_QUOTE_ESCAPES) test=texts_of_others_are_quoted_and_short ;;
    *) return ;;
    esac
    link strata "$1"
    case $1 in
    SESSION_*) script=tests/sessions/sessions.py ;;
    *) script=tests/mcp/session.py ;;
    esac
    STRATA=$dir/strata timeout 100 "$script" -k "*.test_$test" >"$dir/out" 2>&1 || status=$?
    sed -n 's/^\(FAIL\|ERROR\): test_\([a-z_]*\).*/\2/p' "$dir/out" | sort -u
}

try_all
