/* test_unstarted.c - when the note of an attempt that never started frees its key, on a simulated cluster. */
#include "../../engine/strong/ledger/shared_engine.h"
#include "api/coordination/unstarted.h"
#include "api/internal/giving_up.h"
#include "api/internal/service_local_reports.h"
#include "support/lib_world.h"

#include <stdlib.h>
#include <unistd.h>

#define TOKEN (UINT64_C(1) << ST_TOKEN_NUMBER_BITS | 7)

static void test_only_a_sole_start_is_taken_back(void **state)
{
    (void)state;
    static const struct {
        enum st_operation_state state;
        enum st_operation_class class;
        uint32_t open, attempts;
        uint64_t last_forced;
        bool is_freed;
    } rows[] = {
        {ST_OPERATION_GRANTED, ST_CLASS_NAKED, 0, 1, 0, true},
        {ST_OPERATION_EXECUTING, ST_CLASS_NAKED, 1, 1, 1, true},
        {ST_OPERATION_IN_DOUBT, ST_CLASS_NAKED, 1, 2, 0, true},
        {ST_OPERATION_IN_DOUBT, ST_CLASS_KEYED, 1, 1, 0, true},
        {ST_OPERATION_COMMITTED, ST_CLASS_NAKED, 0, 1, 0, false},
        /* An earlier attempt has started. */
        {ST_OPERATION_EXECUTING, ST_CLASS_KEYED, 2, 2, 0, false},
        {ST_OPERATION_IN_DOUBT, ST_CLASS_KEYED, 1, 2, 0, false},
        /* A forced move has followed the grant. */
        {ST_OPERATION_IN_DOUBT, ST_CLASS_NAKED, 1, 1, 2, false},
    };
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        struct st_head head = {.copies = rows[i].last_forced << ST_TOKEN_NUMBER_BITS};
        struct st_operation o = {.state = rows[i].state,
                                 .class = rows[i].class,
                                 .open = rows[i].open,
                                 .attempts = rows[i].attempts,
                                 .token = TOKEN};
        if (st_unstarted_may_free(&head, &o) != rows[i].is_freed)
            fail_msg("row %zu", i);
    }
}

static strata *a, *b;

static strata *join(const char *name, struct machine *m)
{
    strata *s = world_open(name, name);
    st_ledger_close(s->ledger);
    m->id = s->log.identity.replica;
    s->ledger = shared_open(m, world_file(name, "strong/run"));
    return s;
}

static int setup(void **state)
{
    int code = world_setup(state);
    shared_reset(st_env_posix());
    world_init("a");
    world_init("b");
    world_merge("b", "a");
    a = join("a", &shared.machines[0]);
    b = join("b", &shared.machines[1]);
    return code;
}

static int teardown(void **state)
{
    strata_close(a);
    strata_close(b);
    return world_teardown(state);
}

static const strata_op_request mail = {.size = sizeof mail, .key = "mail"};

static int ask(strata *s, int expected)
{
    strata_op_answer answer;
    ok(s, strata_op_begin(s, &mail, &answer));
    assert_int_equal(answer.answer, expected);
    return answer.executor;
}

static void lose_answer(void)
{
    strata_op_answer answer;
    shared.machines[0].loses_answers = true;
    expect_code(a, strata_op_begin(a, &mail, &answer), STRATA_OUTCOME_UNKNOWN);
    shared.machines[0].loses_answers = false;
    world_term_ms += 3000;
}

static void tend(void)
{
    while (shared_learn(a->ledger))
        continue;
    st_service_tend(a, &(struct st_tending){0});
}

static void test_the_service_frees_the_key_for_another_machine(void **state)
{
    (void)state;
    lose_answer();
    shared.machines[0].seems_gone = shared.machines[0].gone = true;
    ask(b, STRATA_OP_DOUBT);

    shared.machines[0].seems_gone = shared.machines[0].gone = false;
    tend();
    close(ask(b, STRATA_OP_RUN));
}

static void test_the_next_call_frees_the_key(void **state)
{
    (void)state;
    lose_answer();
    close(ask(a, STRATA_OP_RUN));
}

static void test_a_note_never_frees_a_later_attempt(void **state)
{
    (void)state;
    int executor = ask(a, STRATA_OP_RUN);
    uint64_t first_run = a->op_run;
    st_attempt_return_key(a, executor);

    close(ask(a, STRATA_OP_RUN)); /* it dies without a note */
    assert_true(st_ledger_unstarted_note(a->ledger, first_run));
    ask(a, STRATA_OP_DOUBT);
    assert_false(st_ledger_is_unstarted(a->ledger, first_run));
    tend();
    ask(b, STRATA_OP_DOUBT);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_only_a_sole_start_is_taken_back),
        cmocka_unit_test_setup_teardown(test_the_service_frees_the_key_for_another_machine, setup,
                                        teardown),
        cmocka_unit_test_setup_teardown(test_the_next_call_frees_the_key, setup, teardown),
        cmocka_unit_test_setup_teardown(test_a_note_never_frees_a_later_attempt, setup, teardown),
    };
    if (getenv("TEST") != NULL)
        cmocka_set_test_filter(getenv("TEST"));
    return cmocka_run_group_tests(tests, NULL, NULL);
}
