#!/bin/sh
# defects_files.sh - every deliberate defect of views and tracked documents must be caught. See defects.sh.
. "$(dirname "$0")/defects.sh"
defects_of src/markdown/markdown*.c src/markdown/view*.c src/markdown/queue*.c src/markdown/line_merge.c src/store/system/file_replace.c \
    src/store/system/env_linux_events.c src/lib/files/*.c
program
ldflags=-Wl,--wrap=st_env_posix

# PROGRAM TEST: the one that has to notice the defect; of a new defect it may be any. (Without a defect they
# are tests of their own.)
test_of() {
    case $1 in
    '') ;;
    DISPLACED_UNSEEN | PLAIN_RENAME) echo views test_document_written_in_between ;;
    DROPS_NEWEST_MARKS) echo files test_marks_that_are_full ;;
    EXCLUDE_UNLOCKED) echo files test_many_trees_one_exclude_file ;;
    GIT_EDITS) echo documents test_git_takes_an_older_text ;;
    GIT_HOLDS) echo documents test_git_takes_what_was_edited ;;
    LATE_WRITES_LOST) echo files test_a_write_to_a_replaced_file ;;
    MOVED_NEVER) echo views test_what_the_log_says_is_rendered ;;
    MERGE_IGNORES_STATE) echo view_merge test_board_with_both_logs ;;
    MERGE_KEEPS_DELETED) echo view_merge test_facts_without_logs ;;
    MERGE_TRUSTS_STATE) echo view_merge test_board_without_logs ;;
    LINES_ONE_ADDITION | LINES_UNTOLD) echo lines test_merge ;;
    ONE_NAME_BESIDE) echo files test_same_rendering_in_two_trees ;;
    QUEUE_ANEW) echo queue test_written_anew ;;
    QUEUE_KNOWS_ALL) echo view_merge test_queue_without_logs ;;
    QUEUE_KNOWS_NOTHING) echo view_merge test_queue_with_both_logs ;;
    QUEUE_NO_LEDGER) echo queue test_of_another_is_not_ended ;;
    QUEUE_TWICE) echo queue test_an_old_text_is_saved_again ;;
    RECOVER_FORGETS) echo views test_killed_at_every_step_interrupted ;;
    REMOVES_UNSEEN) echo files test_killed_while_a_view_goes ;;
    VIEW_IGNORES_BASE) echo views test_board_edit_behind_a_newer_status ;;
    VIEW_TAKES_TWICE) echo views test_edit_taken_in_before ;;
    WRITERS_UNSEEN) echo files test_a_file_that_is_being_written ;;
    WATCH_DIRECTORIES) echo files test_watch_directories_that_change ;;
    WATCH_OVERFLOW) echo files test_watch_overflow ;;
    *) printf '%s test_*\n' views files documents queue view_merge ;;
    esac
}

# A part of the name of the case in tests/markdown/views.bats or tests/adopt/adopt.bats that has to notice the defect.
case_of() {
    case $1 in
    ADOPTED_ADDS_TWICE | ADOPTED_LOSES_UNSEEN) echo 'saved twice' ;;
    ADOPTED_MOVES_WITHOUT_HEADING) echo 'deleting a heading' ;;
    MERGE_COMPARES_BYTES) echo 'one branch is reformatted' ;;
    VIEW_COMPARES_BYTES) echo 'keeps the spelling' ;;
    VIEW_REMOVES_MANY) echo 'three missing facts' ;;
    VIEW_REMOVES_MOVED) echo 'the same elsewhere' ;;
    VIEW_REMOVES_UNREAD) echo 'in their place' ;;
    esac
}

caught_by() {
    if [ -n "$(case_of "$1")" ]; then
        ldflags=
        link strata "$1"
        STRATA=$dir/strata bats -f "$(case_of "$1")" tests/markdown/views.bats tests/adopt/adopt.bats |
            sed -n 's/^not ok [0-9]* //p'
        return
    fi
    test_of "$1" | while read -r name TEST; do
        export TEST
        program=test_lib_$name
        [ "$name" != lines ] || program=test_lines
        link "$program" "$1" tests/lib_world.c tests/file_tools.c "tests/$program.c"
        if fails "$program" 100; then
            failed_tests
            break
        fi
    done
}

try_all
