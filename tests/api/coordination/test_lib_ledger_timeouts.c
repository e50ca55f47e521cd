/* test_lib_ledger_timeouts.c - the ledger times out at every step of a call, once or from then on. A
 * code that says "nothing was recorded" has to be true. */
#include "support/lib_world.h"

#include "engine/strong/ledger/ledger_internal.h"

static unsigned steps, first, last; /* the steps from first to last time out */

static bool times_out(struct st_ledger *s)
{
    steps++;
    if (steps < first || steps > last)
        return false;
    st_fail(s->fault, ST_TIMEOUT, "the ledger timed out");
    return true;
}

__typeof__(st_ledger_begin) real_st_ledger_begin __asm__("__real_st_ledger_begin");
__typeof__(st_ledger_begin) wrap_st_ledger_begin __asm__("__wrap_st_ledger_begin");
enum st_code wrap_st_ledger_begin(struct st_ledger *s)
{
    return times_out(s) ? ST_TIMEOUT : real_st_ledger_begin(s);
}

__typeof__(st_ledger_peek) real_st_ledger_peek __asm__("__real_st_ledger_peek");
__typeof__(st_ledger_peek) wrap_st_ledger_peek __asm__("__wrap_st_ledger_peek");
enum st_code wrap_st_ledger_peek(struct st_ledger *s)
{
    return times_out(s) ? ST_TIMEOUT : real_st_ledger_peek(s);
}

__typeof__(st_ledger_submit) real_st_ledger_submit __asm__("__real_st_ledger_submit");
__typeof__(st_ledger_submit) wrap_st_ledger_submit __asm__("__wrap_st_ledger_submit");
enum st_code wrap_st_ledger_submit(struct st_ledger *s, struct st_str agent, uint64_t incarnation,
                                   struct st_command *commands, size_t count,
                                   struct st_ledger_result *results)
{
    return times_out(s) ? ST_TIMEOUT
                        : real_st_ledger_submit(s, agent, incarnation, commands, count, results);
}

static const strata_task_query any = {.size = sizeof any};
static strata_task_taken taken;

static int begin(strata *s, const char *key)
{
    strata_op_request r = {.size = sizeof r, .key = key, .needs_approval = true, .term_ms = 60000};
    strata_op_answer a;
    return strata_op_begin(s, &r, &a);
}

/* Task 1 is done, 2 is claimed, 3 is ready; the operation "approved" may run. */
static strata *prepare(void)
{
    world_init("w");
    strata *s = world_open("w", "ann");
    strata_task_new t = {.size = sizeof t, .title = "work"};
    strata_task_end end = {.size = sizeof end, .id = "1", .state = "done"};
    for (int i = 0; i < 3; i++)
        ok(s, strata_task_add(s, &t, 0, taken.id, NULL));
    ok(s, strata_task_next(s, &any, 0, 0, 0, &end, &taken));
    ok(s, begin(s, "approved"));
    ok(s, strata_op_decide(s, "approved", true, "pat", NULL));
    return s;
}

static void expect_unchanged(strata *s)
{
    static const char *const tasks[][2] = {{"1", "done"}, {"2", "claimed"}, {"3", "ready"}};
    strata_task t;
    strata_operation o;
    for (int i = 0; i < 3; i++) {
        ok(s, strata_task_get(s, tasks[i][0], &t));
        assert_string_equal(t.state, tasks[i][1]);
    }
    ok(s, strata_op_get(s, "approved", &o));
    assert_int_equal(o.state, STRATA_OP_PROPOSED);
    expect_code(s, strata_op_get(s, "new", &o), STRATA_NOT_FOUND);
}

enum call { NEXT, DONE_NEXT, CLAIM, REOPEN, BEGIN_APPROVED, BEGIN_NEW, CALLS };

static int call(strata *s, enum call which)
{
    strata_task_end end = {.size = sizeof end, .id = "2", .state = "done"};
    switch (which) {
    case NEXT:
    case DONE_NEXT:
        return strata_task_next(s, &any, 0, 0, 0, which == NEXT ? NULL : &end, &taken);
    case CLAIM:
        return strata_task_claim(s, "3", 0, 0, &taken);
    case REOPEN:
        return strata_task_reopen(s, "1", "again");
    default:
        return begin(s, which == BEGIN_NEW ? "new" : "approved");
    }
}

/* False: the call has fewer steps. */
static bool try_at(enum call which, unsigned from, unsigned to)
{
    strata *s = prepare();
    steps = 0;
    first = from;
    last = to;
    int code = call(s, which);
    bool reached = steps >= from;
    last = 0;
    if (which == NEXT || which == DONE_NEXT)
        assert_int_not_equal(code, STRATA_TIMEOUT); /* a task is ready */
    if (code != STRATA_OK && code != STRATA_OUTCOME_UNKNOWN)
        expect_unchanged(s);
    assert_true(reached || code == STRATA_OK);
    strata_close(s);
    world_run("rm -rf w");
    return reached;
}

static void test_a_timeout_at_every_step(void **state)
{
    (void)state;
    for (enum call which = NEXT; which < CALLS; which++) {
        unsigned step = 1;
        for (; try_at(which, step, step); step++)
            try_at(which, step, UINT32_MAX);
        assert_true(step > 2);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_a_timeout_at_every_step, world_setup, world_teardown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
