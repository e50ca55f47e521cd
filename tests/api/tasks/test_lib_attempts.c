/* test_lib_attempts.c - what a worker does with a task that cannot go on now, through the C API. */
#include "api/internal/worker_attempts.h"
#include "support/lib_world.h"

#include <stdlib.h>

static const strata_task_query any = {.size = sizeof any};
static strata *ann;
static strata_task_taken taken;

static void add(void)
{
    char id[STRATA_TASK_SIZE];
    strata_task_new t = {.size = sizeof t, .title = "t", .rules.attempts = 2};
    ok(ann, strata_task_add(ann, &t, STRATA_NO_FLUSH, id, NULL));
}

static int setup(void **state)
{
    int code = world_setup(state);
    world_init("w");
    ann = world_open("w", "ann");
    add();
    return code;
}

static int teardown(void **state)
{
    strata_close(ann);
    return world_teardown(state);
}

static void take(void)
{
    ok(ann, strata_task_next(ann, &any, 0, 0, 0, NULL, &taken));
}

static void fail_once(uint64_t retry_in_ms)
{
    take();
    strata_task_end end = {
        .size = sizeof end, .id = "1", .state = "retry", .retry_in_ms = retry_in_ms};
    ok(ann, strata_task_finish(ann, &end, NULL));
}

static strata_task expect(const char *state, uint64_t retries)
{
    strata_task t;
    ok(ann, strata_task_get(ann, "1", &t));
    assert_string_equal(t.state, state);
    assert_int_equal(t.retries, retries);
    return t;
}

static void test_not_now_keeps_attempts_and_checkpoint(void **state)
{
    (void)state;
    take();
    ok(ann, strata_task_checkpoint(ann, "1", taken.token, "half", STRATA_NUL, 0));
    for (int round = 0; round < 3; round++) {
        ok(ann, strata_task_not_now(ann, "1", taken.token, "usage limit"));
        assert_string_equal(expect("ready", 0).checkpoint, "half");
        take();
    }
}

static void test_a_refund_gives_one_attempt_back(void **state)
{
    (void)state;
    fail_once(60000);
    expect("deferred", 1);
    ok(ann, st_task_refund(ann, "1", "no login"));
    expect("ready", 0);

    fail_once(0);
    fail_once(0);
    expect("failed", 1);
    ok(ann, st_task_refund(ann, "1", "no login"));
    expect("ready", 1);
    fail_once(0);
    expect("failed", 1);
}

static const char *set_aside(void)
{
    const char *why;
    ok(ann, st_task_set_aside(ann, "1", taken.token, &why));
    return why;
}

static void test_a_task_that_cannot_go_on_is_set_aside(void **state)
{
    (void)state;
    take();
    assert_null(set_aside());
    expect("claimed", 0);

    strata_task_change change = strata_task_no_change();
    change.state = "blocked";
    ok(ann, strata_task_update(ann, "1", &change, 0));
    assert_string_equal(set_aside(), "is on hold");
    assert_string_equal(expect("blocked", 0).holder, "");

    change.state = "open";
    ok(ann, strata_task_update(ann, "1", &change, 0));
    take();
    ok(ann, strata_task_ask(ann, "1", taken.token, "why?"));
    assert_string_equal(set_aside(), "waits for an operator's answer");

    ok(ann, strata_task_answer(ann, "1", "pat", "because"));
    assert_int_equal(strata_task_answer(ann, "1", "sam", "no"), STRATA_CONFLICT);
    take();
    add();
    ok(ann, strata_task_depend(ann, "1", "2", false, NULL));
    assert_string_equal(set_aside(), "waits for another task");
    expect("waiting", 0);
}

static void test_a_stopped_worker_binds_no_agent(void **state)
{
    (void)state;
    strata_pause stop = {.size = sizeof stop, .worker = "night", .reason = "no login"};
    ok(ann, strata_pause_begin(ann, &stop));
    take();

    bool ended;
    ok(ann, strata_pause_end(ann, &stop, &ended));
    assert_true(ended);
    ok(ann, strata_pause_end(ann, &stop, &ended));
    assert_false(ended);
}

int main(void)
{
#define T(name) cmocka_unit_test_setup_teardown(name, setup, teardown)
    const struct CMUnitTest tests[] = {
        T(test_not_now_keeps_attempts_and_checkpoint),
        T(test_a_refund_gives_one_attempt_back),
        T(test_a_task_that_cannot_go_on_is_set_aside),
        T(test_a_stopped_worker_binds_no_agent),
    };
    if (getenv("TEST") != NULL)
        cmocka_set_test_filter(getenv("TEST"));
    return cmocka_run_group_tests(tests, NULL, NULL);
}
