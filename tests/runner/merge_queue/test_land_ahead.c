/* test_land_ahead.c - which results are checked ahead, and which checks run again. */
#include "runner/merge_queue/land_retries.h"
#include "runner/merge_queue/land_speculative.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

/* A hand-in is a bit, and a tree is the bits that it has. The lander is at A, and B, C and D follow. */
enum { MAIN = 1, A = 2, B = 4, C = 8, D = 16, GONE = 32, RULES = 7 };
static const uint64_t queue[] = {B, C, D};

static struct land_ahead_check on(uint64_t base, uint64_t work, enum land_ahead_state state)
{
    struct land_ahead_check check = {.work = work, .base = base, .state = state};
    if (state != LAND_AHEAD_MERGING) {
        check.result = base | work;
        check.rules = RULES;
    }
    return check;
}

static struct land_ahead_view view_of(size_t jobs, const struct land_ahead_check *checks,
                                      size_t count)
{
    return (struct land_ahead_view){.jobs = jobs,
                                    .stacks = true,
                                    .work = A,
                                    .target = MAIN,
                                    .result = MAIN | A,
                                    .rules = RULES,
                                    .queue = queue,
                                    .queue_count = 3,
                                    .checks = checks,
                                    .check_count = count};
}

static struct land_ahead_plan decide(size_t jobs, const struct land_ahead_check *checks,
                                     size_t count)
{
    struct land_ahead_view view = view_of(jobs, checks, count);
    return land_ahead_decide(&view);
}

static void assert_starts(struct land_ahead_plan plan, uint64_t work, uint64_t base)
{
    assert_true(plan.starts);
    assert_int_equal(queue[plan.start.entry], work);
    assert_int_equal(plan.start.base, base);
}

static void each_result_stands_on_those_before_it(void **unused)
{
    (void)unused;
    struct land_ahead_check checks[] = {on(MAIN | A, B, LAND_AHEAD_MERGING)};
    assert_starts(decide(3, checks, 0), B, MAIN | A);
    assert_int_equal(decide(3, checks, 0).start.on, LAND_ON_RESULT);
    assert_false(decide(3, checks, 1).starts);

    checks[0] = on(MAIN | A, B, LAND_AHEAD_CHECKING);
    struct land_ahead_plan plan = decide(3, checks, 1);
    assert_starts(plan, C, MAIN | A | B);
    assert_int_equal(plan.start.on, LAND_ON_CHECK);
    assert_false(plan.drops[0] || plan.lander_waits);
}

static void the_jobs_include_the_landers_and_those_being_stopped(void **unused)
{
    (void)unused;
    struct land_ahead_check checks[] = {on(MAIN | A, B, LAND_AHEAD_CHECKING),
                                        on(MAIN, GONE, LAND_AHEAD_STOPPING)};
    assert_false(decide(1, checks, 0).starts);
    assert_true(decide(1, checks, 1).drops[0]);
    assert_false(decide(2, checks, 1).starts);
    assert_false(decide(3, checks, 2).starts);

    checks[0].state = LAND_AHEAD_PASSED;
    assert_starts(decide(2, checks, 1), C, MAIN | A | B);
}

static void work_that_has_failed_leaves_the_chain(void **unused)
{
    (void)unused;
    struct land_ahead_check checks[] = {on(MAIN | A, B, LAND_AHEAD_FAILED),
                                        on(MAIN | A | B, C, LAND_AHEAD_CHECKING)};
    struct land_ahead_plan plan = decide(4, checks, 2);
    assert_false(plan.drops[0] || plan.starts);
    assert_true(plan.drops[1]);
    assert_starts(decide(4, checks, 1), C, MAIN | A);

    checks[0] = on(MAIN, A, LAND_AHEAD_FAILED);
    plan = decide(4, checks, 1);
    assert_starts(plan, B, MAIN);
    assert_false(plan.lander_waits);
}

static void the_lander_waits_for_the_result_that_it_needs(void **unused)
{
    (void)unused;
    struct land_ahead_check own = on(MAIN, A, LAND_AHEAD_MERGING);
    assert_true(decide(2, &own, 1).lander_waits);
    assert_false(decide(2, &own, 1).drops[0]);

    own = on(MAIN, A, LAND_AHEAD_CHECKING);
    assert_true(decide(2, &own, 1).lander_waits);
    assert_false(decide(2, &own, 1).drops[0]);
    assert_starts(decide(2, &own, 1), B, MAIN | A);

    own.state = LAND_AHEAD_PASSED;
    assert_false(decide(2, &own, 1).lander_waits);
}

static void a_check_of_another_result_or_rule_is_stopped(void **unused)
{
    (void)unused;
    struct land_ahead_check own = on(MAIN | GONE, A, LAND_AHEAD_CHECKING);
    assert_true(decide(2, &own, 1).drops[0]);

    own = on(MAIN, A, LAND_AHEAD_CHECKING);
    own.rules++;
    assert_true(decide(2, &own, 1).drops[0]);

    struct land_ahead_check left = on(MAIN | A, GONE, LAND_AHEAD_CHECKING);
    assert_true(decide(4, &left, 1).drops[0]);
}

static void checks_behind_new_work_stay_until_that_has_merged(void **unused)
{
    (void)unused;
    struct land_ahead_check checks[] = {on(MAIN | A, C, LAND_AHEAD_CHECKING),
                                        on(MAIN | A, B, LAND_AHEAD_MERGING)};
    assert_false(decide(4, checks, 1).drops[0]);
    assert_false(decide(4, checks, 2).drops[0]);
    assert_true(decide(2, checks, 1).drops[0]); /* B needs its job */

    checks[1].state = LAND_AHEAD_FAILED;
    assert_false(decide(4, checks, 2).drops[0]);
    checks[1] = on(MAIN | A, B, LAND_AHEAD_CHECKING);
    assert_true(decide(4, checks, 2).drops[0]);
}

static void without_a_target_each_result_stands_alone(void **unused)
{
    (void)unused;
    struct land_ahead_check check = on(MAIN, B, LAND_AHEAD_CHECKING);
    struct land_ahead_view view = view_of(3, &check, 1);
    view.stacks = false;
    assert_starts(land_ahead_decide(&view), C, MAIN);
}

static void only_a_failure_uses_a_retry_and_makes_a_check_flaky(void **unused)
{
    (void)unused;
    struct land_repeats r = {.retries = 1};
    assert_true(land_repeats_next(&r, LAND_CHECK_TIMED_OUT, LAND_SLEPT));
    assert_false(land_repeats_next(&r, LAND_CHECK_PASSED, LAND_SLEPT));
    assert_false(r.is_flaky);

    r = (struct land_repeats){.retries = 1};
    assert_true(land_repeats_next(&r, LAND_CHECK_BROKEN, LAND_DISK_WAS_FULL));
    assert_true(land_repeats_next(&r, LAND_CHECK_FAILED, LAND_NOT_UPSET));
    struct land_repeats failing = r;
    assert_false(land_repeats_next(&r, LAND_CHECK_PASSED, LAND_NOT_UPSET));
    assert_true(r.is_flaky);

    assert_false(land_repeats_next(&failing, LAND_CHECK_FAILED, LAND_NOT_UPSET));
    assert_int_equal(failing.verdict, LAND_CHECK_FAILED);
}

static enum land_verdict verdict_if_always(enum land_upset upset)
{
    struct land_repeats r = {0};
    for (int i = 0; i < LAND_UPSETS_MAX; i++)
        assert_true(land_repeats_next(&r, LAND_CHECK_FAILED, upset));
    assert_false(land_repeats_next(&r, LAND_CHECK_FAILED, upset));
    return r.verdict;
}

static void free_repeats_end_without_a_verdict_on_the_work(void **unused)
{
    (void)unused;
    assert_int_equal(verdict_if_always(LAND_SLEPT), LAND_CHECK_BROKEN);
    assert_int_equal(verdict_if_always(LAND_DISK_WAS_FULL), LAND_CHECK_MISSING);
}

static void a_task_that_allows_fewer_checks_shortens_the_chain(void **unused)
{
    (void)unused;
    assert_int_equal(land_ahead_reach(4, (size_t[]){1, 4, 4}, 3), 0);
    assert_int_equal(land_ahead_reach(4, (size_t[]){4, 1, 4}, 3), 1);
    assert_int_equal(land_ahead_reach(4, (size_t[]){3, 4, 4}, 3), 2);
    assert_int_equal(land_ahead_reach(2, (size_t[]){2, 2, 8}, 3), 3);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_task_that_allows_fewer_checks_shortens_the_chain),
        cmocka_unit_test(each_result_stands_on_those_before_it),
        cmocka_unit_test(the_jobs_include_the_landers_and_those_being_stopped),
        cmocka_unit_test(work_that_has_failed_leaves_the_chain),
        cmocka_unit_test(the_lander_waits_for_the_result_that_it_needs),
        cmocka_unit_test(a_check_of_another_result_or_rule_is_stopped),
        cmocka_unit_test(checks_behind_new_work_stay_until_that_has_merged),
        cmocka_unit_test(without_a_target_each_result_stands_alone),
        cmocka_unit_test(only_a_failure_uses_a_retry_and_makes_a_check_flaky),
        cmocka_unit_test(free_repeats_end_without_a_verdict_on_the_work),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
