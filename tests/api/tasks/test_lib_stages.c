/* test_lib_stages.c - the stage of a task, and that no record gets around the table of moves. */
#include "support/lib_world.h"

#include "api/tasks/tasks.h"

#include <stdlib.h>

static strata *ann;

static int setup(void **state)
{
    int code = world_setup(state);
    world_init("w");
    ann = world_open("w", "ann");
    return code;
}

static int teardown(void **state)
{
    strata_close(ann);
    return world_teardown(state);
}

static void set_state(const char *id, const char *word)
{
    strata_task_change change = strata_task_no_change();
    change.state = word;
    ok(ann, strata_task_update(ann, id, &change, STRATA_NO_FLUSH));
}

static void add(strata_task_new task)
{
    char id[STRATA_TASK_SIZE];
    task.size = sizeof task;
    task.title = "t";
    ok(ann, strata_task_add(ann, &task, STRATA_NO_FLUSH, id, NULL));
}

static void finish(const char *id, const char *outcome)
{
    strata_task_end end = {.size = sizeof end, .id = id, .state = outcome, .commit = ""};
    ok(ann, strata_task_finish(ann, &end, NULL));
}

static const char *stage_of(const char *id)
{
    strata_task t;
    ok(ann, strata_task_get(ann, id, &t));
    return strata_stage_word(strata_task_stage(&t));
}

#define assert_stage(id, word) assert_string_equal(stage_of(id), word)

/* --- stages ----------------------------------------------------------------------------------- */

static void test_a_task_goes_the_main_way(void **state)
{
    (void)state;
    strata_task_taken taken;
    add((strata_task_new){.rules.review = STRATA_YES});
    add((strata_task_new){.after = (const char *[]){"1"}, .after_count = 1});
    assert_stage("1", "ready");
    assert_stage("2", "waiting");

    ok(ann, strata_task_claim(ann, "1", 0, 0, &taken));
    assert_stage("1", "claimed");

    ok(ann, strata_task_ask(ann, "1", 0, "which one?"));
    assert_stage("1", "asking");
    ok(ann, strata_task_answer(ann, "1", "pat", "this one"));
    assert_stage("1", "ready");

    finish("1", "done");
    assert_stage("1", "review");
    ok(ann, strata_task_review(ann, "1", true, "pat", NULL));
    assert_stage("1", "done");

    finish("2", "failed");
    assert_stage("2", "failed");
    set_state("2", "cancelled");
    assert_stage("2", "cancelled");
}

static void test_a_time_defers_a_task_and_a_schedule_makes_it_recur(void **state)
{
    (void)state;
    strata_field_value schedule[] = {{"every", "daily"}, {"tz", "UTC"}};
    add((strata_task_new){.not_before_ms = UINT64_C(200000000000000)});
    add((strata_task_new){.values = schedule, .value_count = 2});
    assert_stage("1", "deferred");
    assert_stage("2", "recurring");

    set_state("2", "paused");
    assert_stage("2", "held");
    set_state("2", "open");
    assert_stage("2", "recurring");
}

static void test_the_word_of_a_stage_only_holds_a_task(void **state)
{
    (void)state;
    static const char *const words[] = {"waiting",   "deferred", "ready",   "claimed", "duplicate",
                                        "recurring", "review",   "landing", "unknown", "blocked"};
    add((strata_task_new){0});

    for (size_t i = 0; i < sizeof words / sizeof *words; i++) {
        strata_task t;
        set_state("1", words[i]);
        ok(ann, strata_task_get(ann, "1", &t));
        assert_string_equal(t.state, words[i]);
        assert_int_equal(strata_task_stage(&t), STRATA_STAGE_HELD);
    }
}

static void test_only_a_stage_has_a_word(void **state)
{
    (void)state;
    for (enum strata_stage stage = 0; stage < ST_STAGES; stage++)
        assert_int_equal(st_stage_named(st_str_of(strata_stage_word(stage))), stage);
    assert_null(strata_stage_word((enum strata_stage)ST_STAGES));
}

/* --- moves ------------------------------------------------------------------------------------ */

/* As a writer that checks nothing itself. `beside` (may be NULL) is set in the same record. */
static int write_state(const char *word, const char *beside, unsigned role)
{
    struct st_op ops[] = {
        st_task_op(ST_OP_SET, "#1", "state", st_str_of(word)),
        st_task_op(ST_OP_SET, "#1", beside != NULL ? beside : "reason", ST_STR("ann")),
    };
    struct st_record r = st_lib_record(ann, ops, 2);
    return st_lib_append(ann, &r, NULL, NULL, STRATA_NO_FLUSH | ST_APPEND_BY(role));
}

static void test_a_writer_cannot_get_around_the_table(void **state)
{
    (void)state;
    add((strata_task_new){0});
    ok(ann, write_state("landing", "landing", ST_BY_WORKER));
    assert_stage("1", "landing");

    expect_code(ann, write_state("done", NULL, ST_BY_WORKER), STRATA_CONFLICT);
    expect_code(ann, write_state("done", NULL, ST_BY_REVIEWER), STRATA_CONFLICT);
    expect_code(ann, write_state("blocked", NULL, ST_BY_PLANNER), STRATA_CONFLICT);
    assert_stage("1", "landing");

    ok(ann, write_state("done", NULL, ST_BY_LANDER));
    expect_code(ann, write_state("failed", NULL, ST_BY_LANDER), STRATA_CONFLICT);
    assert_stage("1", "done");

    ok(ann, write_state("review", "submitted", ST_BY_DECREE));
    expect_code(ann, write_state("done", NULL, ST_BY_LANDER), STRATA_CONFLICT);
    assert_stage("1", "review");
}

static void test_a_writer_must_name_its_role(void **state)
{
    (void)state;
    add((strata_task_new){0});

    expect_code(ann, write_state("done", NULL, 0), STRATA_CONFLICT);
    expect_code(ann, write_state("open", NULL, 0), STRATA_CONFLICT);
    assert_stage("1", "ready");
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_a_task_goes_the_main_way),
        TEST(test_a_time_defers_a_task_and_a_schedule_makes_it_recur),
        TEST(test_the_word_of_a_stage_only_holds_a_task),
        TEST(test_only_a_stage_has_a_word),
        TEST(test_a_writer_cannot_get_around_the_table),
        TEST(test_a_writer_must_name_its_role),
    };
    if (getenv("TEST") != NULL)
        cmocka_set_test_filter(getenv("TEST"));
    return cmocka_run_group_tests(tests, NULL, NULL);
}
