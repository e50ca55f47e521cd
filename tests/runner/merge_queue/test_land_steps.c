/* test_land_steps.c - stories of one attempt: what Git and the check answer, and what is done next. */
#include "runner/merge_queue/land_steps.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

static const struct land_plan lands_and_checks = {
    .is_rule_known = true, .lands = true, .checks = true, .has_commit = true};
static const struct land_plan only_checks = {
    .is_rule_known = true, .checks = true, .has_commit = true};

static struct land_steps steps;
static struct land_order order;

#define ORDERS(expected)     assert_int_equal(order.step, expected)
#define FINISHES(expected)   (ORDERS(LAND_FINISH), assert_int_equal(order.outcome, expected))
#define SENDS_BACK(expected) (ORDERS(LAND_SEND_BACK), assert_int_equal(order.reason, expected))
#define ENDS_TASK(expected)  (ORDERS(LAND_END_TASK), assert_int_equal(order.reason, expected))

static void begin(struct land_plan plan)
{
    order = land_steps_begin(&steps, plan);
}

static void after(enum land_step step, enum land_answer answer)
{
    ORDERS(step);
    order = land_steps_next(&steps, (struct land_step_event){.answer = answer});
}

static void after_check(enum land_step step, enum land_verdict verdict)
{
    ORDERS(step);
    order = land_steps_next(
        &steps, (struct land_step_event){.answer = LAND_CHECK_ENDED, .verdict = verdict});
}

static void hinder(enum land_step step, enum land_outcome why)
{
    ORDERS(step);
    order = land_steps_next(&steps,
                            (struct land_step_event){.answer = LAND_HINDERED, .hindrance = why});
}

static void read_target(struct land_plan plan, enum land_answer answer)
{
    begin(plan);
    after(LAND_TAKE_TURN, LAND_OK);
    after(LAND_READ_TARGET, answer);
}

static void merge_on(enum land_answer target)
{
    read_target(lands_and_checks, target);
    after(LAND_FIND_WORK, LAND_ABSENT);
    after(LAND_MERGE, LAND_OK);
}

static void a_task_is_checked_recorded_moved_and_ended(void **unused)
{
    (void)unused;
    merge_on(LAND_OK);
    after_check(LAND_CHECK_RESULT, LAND_CHECK_PASSED);
    after(LAND_LOOK_AGAIN, LAND_OK);
    after(LAND_RECORD, LAND_OK);
    after(LAND_MOVE, LAND_OK);
    after(LAND_UNPIN, LAND_OK);
    ENDS_TASK(LANDING_NO_REASON);
    after(LAND_END_TASK, LAND_OK);
    FINISHES(LAND_DONE);
}

static void work_on_the_target_counts_after_a_check_there(void **unused)
{
    (void)unused;
    read_target(lands_and_checks, LAND_OK);
    after(LAND_FIND_WORK, LAND_PRESENT);
    after_check(LAND_CHECK_TARGET, LAND_CHECK_PASSED);
    after(LAND_LOOK_AGAIN, LAND_OK);
    after(LAND_UNPIN, LAND_OK);
    ENDS_TASK(LANDING_WAS_PRESENT);
}

static void a_recorded_result_is_not_merged_again_but_checked(void **unused)
{
    (void)unused;
    read_target(lands_and_checks, LAND_OK);
    after(LAND_FIND_WORK, LAND_RECORD_FITS);
    ORDERS(LAND_CHECK_RESULT);
}

static void a_conflict_goes_back(void **unused)
{
    (void)unused;
    read_target(lands_and_checks, LAND_OK);
    after(LAND_FIND_WORK, LAND_ABSENT);
    after(LAND_MERGE, LAND_CONFLICT);
    SENDS_BACK(LANDING_CONFLICT);
    after(LAND_SEND_BACK, LAND_OK);
    FINISHES(LAND_RETURNED);
}

static void a_task_is_blamed_only_if_the_target_passes_alone(void **unused)
{
    (void)unused;
    merge_on(LAND_OK);
    after_check(LAND_CHECK_RESULT, LAND_CHECK_TIMED_OUT);
    assert_false(order.afresh);
    after_check(LAND_CHECK_TARGET, LAND_CHECK_PASSED);
    SENDS_BACK(LANDING_CHECK_TIMEOUT);

    merge_on(LAND_OK);
    after_check(LAND_CHECK_RESULT, LAND_CHECK_FAILED);
    after_check(LAND_CHECK_TARGET, LAND_CHECK_FAILED);
    FINISHES(LAND_RED);
}

static void a_red_target_is_not_checked_again_and_takes_a_fix(void **unused)
{
    (void)unused;
    merge_on(LAND_KNOWN_RED);
    after_check(LAND_CHECK_RESULT, LAND_CHECK_FAILED);
    FINISHES(LAND_RED);

    merge_on(LAND_KNOWN_RED);
    after_check(LAND_CHECK_RESULT, LAND_CHECK_PASSED);
    ORDERS(LAND_LOOK_AGAIN);
}

static void a_missing_command_needs_a_new_check_of_the_target(void **unused)
{
    (void)unused;
    merge_on(LAND_OK);
    after_check(LAND_CHECK_RESULT, LAND_CHECK_MISSING);
    assert_true(order.afresh);
    after_check(LAND_CHECK_TARGET, LAND_CHECK_MISSING);
    FINISHES(LAND_TROUBLE);
}

static void a_check_without_a_verdict_blames_nobody(void **unused)
{
    (void)unused;
    merge_on(LAND_OK);
    after_check(LAND_CHECK_RESULT, LAND_CHECK_BROKEN);
    FINISHES(LAND_TROUBLE);

    merge_on(LAND_OK);
    after_check(LAND_CHECK_RESULT, LAND_CHECK_STOPPED);
    FINISHES(LAND_AGAIN);
}

static void a_task_that_has_lost_its_token_moves_nothing(void **unused)
{
    (void)unused;
    merge_on(LAND_OK);
    after_check(LAND_CHECK_RESULT, LAND_CHECK_PASSED);
    after(LAND_LOOK_AGAIN, LAND_OK);
    hinder(LAND_RECORD, LAND_AGAIN);
    FINISHES(LAND_AGAIN);
}

static void work_that_is_only_checked_keeps_its_pin_until_it_is_done(void **unused)
{
    (void)unused;
    begin(only_checks);
    after(LAND_TAKE_TURN, LAND_OK);
    after(LAND_FETCH_WORK, LAND_OK);
    after_check(LAND_CHECK_WORK, LAND_CHECK_PASSED);
    after(LAND_LOOK_AGAIN, LAND_OK);
    after(LAND_END_TASK, LAND_OK);
    after(LAND_UNPIN, LAND_OK);
    FINISHES(LAND_DONE);
}

static void some_tasks_need_no_git(void **unused)
{
    (void)unused;
    begin((struct land_plan){.lands = true, .has_commit = true});
    FINISHES(LAND_UNKNOWN);

    begin((struct land_plan){.is_rule_known = true});
    after(LAND_TAKE_TURN, LAND_OK);
    ENDS_TASK(LANDING_NEEDLESS);

    begin((struct land_plan){.is_rule_known = true, .lands = true});
    after(LAND_TAKE_TURN, LAND_OK);
    SENDS_BACK(LANDING_UNCOMMITTED);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_task_is_checked_recorded_moved_and_ended),
        cmocka_unit_test(work_on_the_target_counts_after_a_check_there),
        cmocka_unit_test(a_recorded_result_is_not_merged_again_but_checked),
        cmocka_unit_test(a_conflict_goes_back),
        cmocka_unit_test(a_task_is_blamed_only_if_the_target_passes_alone),
        cmocka_unit_test(a_red_target_is_not_checked_again_and_takes_a_fix),
        cmocka_unit_test(a_missing_command_needs_a_new_check_of_the_target),
        cmocka_unit_test(a_check_without_a_verdict_blames_nobody),
        cmocka_unit_test(a_task_that_has_lost_its_token_moves_nothing),
        cmocka_unit_test(work_that_is_only_checked_keeps_its_pin_until_it_is_done),
        cmocka_unit_test(some_tasks_need_no_git),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
