#!/bin/sh
# defects_lib.sh - every deliberate defect of the index, of intake and of the tasks must be caught by a test
# of the library; with small segments, several to a log. See defects.sh.
. "$(dirname "$0")/defects.sh"
defects_of src/store/index/*.c src/store/log/fork*.c src/store/log/log_receive.c src/store/log/log_swapped.c \
    src/store/log/log_restored.c src/lib/base/*.c src/lib/tasks/*.c src/lib/ledger/*.c
defects=$(echo "$defects" | grep -vxF "$(for part in plans mcp formats redact archive; do tests/defects_$part.sh --list; done)") # they try these
flags="$flags -O0 -DST_SEGMENT_SIZE=4096"
library
segments=$(grep -lr --include='*.c' ST_SEGMENT_SIZE src)
environment=-Wl,--wrap=st_env_posix

# PROGRAM TEST: the one that has to notice the defect; of a new defect it may be any.
test_of() {
    case $1 in
    ANEW_IN_MEMORY) echo million 'test_verifying*' ;;
    ADD_UNFLUSHED) echo task_ends test_power_fails ;;
    CYCLE_UNSEEN) echo tasks test_cycles ;;
    EARLY_SHOWN) echo tasks test_nothing_before_its_cause ;;
    END_WITHOUT_TOKEN | NO_COPY) echo tasks test_a_claim_is_one_agents ;;
    INDEX_AHEAD) echo index 'test_index_ahead*' ;;
    NAME_BEFORE_FLUSH) echo merge test_named_only_when_on_disk ;;
    MEND_BASES_STAY) echo mend test_bases_are_forgotten_by_append ;;
    MEND_CACHES_STAY) echo mend test_edits_replace_what_they_replaced ;;
    MEND_NEEDS_UNSEEN) echo mend test_told_where_it_cannot_be_mended ;;
    MEND_UNPLANNED) echo mend test_killed_at_every_step ;;
    MEND_*) echo mend test_both_lives_go_on ;;
    NUMBER_NOT_RAISED) echo tasks test_a_copy_that_joined_has_numbers_of_its_own ;;
    RESTORE_UNSEEN) echo identity test_restored_over_itself ;;
    REPLACED_UNSEEN) echo identity test_replaced_under_a_handle ;;
    OWN_FORK_UNSEEN | TAKE_UNCLOSED) echo identity test_two_lives_are_told ;;
    SEARCH_GATHERS) echo index test_search_for_a_beginning_is_bounded ;;
    STALE_ROWS) echo handles test_all_handles_show_the_same ;;
    ENDS_BEFORE_REPORTS) echo task_ends test_decided_while_settling ;;
    CLAIM_UNCHECKED) echo task_ends test_a_claim_looks_again ;;
    END_REPLACES) echo task_ends test_cancelled_and_done_at_once ;;
    OUTPUT_DECIDES) echo task_ends test_any_output_ends_a_task ;;
    UNTOLD_IS_FAILURE) echo task_ends test_accepted_and_not_told_is_no_failure ;;
    REPORT_DECIDED_TWICE) echo task_ends test_killed_while_deciding ;;
    VERSION_REPEATED) echo version 'test_it_is_told_once*' ;;
    VERSION_ANSWERED) echo version 'test_copies_that_only*' ;;
    REPORT_REPLACED) echo task_ends test_one_report_of_a_claim ;;
    *) printf '%s test_*\n' handles index identity tasks task_ends merge ;;
    esac
}

caught_by() {
    test_of "$1" | while read -r name TEST; do
        export TEST
        case $name in
        million) ldflags=$environment,--wrap=sqlite3_step ;;
        task_ends) ldflags=$environment,--wrap=st_claims_uncopied ;;
        *) ldflags=$environment ;;
        esac
        # shellcheck disable=SC2086 # a list of words
        link "test_lib_$name" "$1" $segments tests/lib_world.c "tests/test_lib_$name.c"
        if fails "test_lib_$name" 100; then
            failed_tests
            break
        fi
    done
}

try_all
