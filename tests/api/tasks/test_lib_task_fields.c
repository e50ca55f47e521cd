/* test_lib_task_fields.c - the fields of a task by name, and that a refused call has no effect. */
#include "support/lib_world.h"

#include <inttypes.h>
#include <stdlib.h>

#define COUNT(list) (sizeof(list) / sizeof *(list))
#define DAY_MS      UINT64_C(86400000)

static const strata_task_query any = {.size = sizeof any};
static strata *ann, *bob;
static strata_task_taken taken;

static int setup(void **state)
{
    int code = world_setup(state);
    world_init("w");
    ann = world_open("w", "ann");
    bob = world_open("w", "bob");
    return code;
}

static int teardown(void **state)
{
    strata_close(ann);
    strata_close(bob);
    return world_teardown(state);
}

static int add_with(const strata_field_value *values, size_t count)
{
    char id[STRATA_TASK_SIZE];
    strata_task_new t = {.size = sizeof t,
                         .title = "t",
                         .priority = STRATA_PRIORITY_NONE,
                         .values = values,
                         .value_count = count};
    return strata_task_add(ann, &t, STRATA_NO_FLUSH, id, NULL);
}

static void add(void)
{
    ok(ann, add_with(NULL, 0));
}

static int set(const char *id, const char *name, const char *text)
{
    strata_task_change change = strata_task_no_change();
    change.values = &(strata_field_value){name, text};
    change.value_count = 1;
    return strata_task_update(ann, id, &change, STRATA_NO_FLUSH);
}

static const char *value(const char *id, const char *name)
{
    strata_task t;
    ok(bob, strata_task_get(bob, id, &t));
    return strata_task_value(&t, name);
}

static strata_task_end end_of(const char *id, const char *result)
{
    return (strata_task_end){.size = sizeof(strata_task_end),
                             .id = id,
                             .state = "done",
                             .text = result,
                             .text_size = STRATA_NUL,
                             .commit = ""};
}

static void finish(const char *id, const char *result)
{
    strata_task_end end = end_of(id, result);
    ok(ann, strata_task_finish(ann, &end, NULL));
}

static uint64_t records(void)
{
    size_t writers;
    return world_records("w", &writers);
}

/* The call fails with this code, and writes no record. */
#define expect_refusal(s, call, code)                                                              \
    do {                                                                                           \
        uint64_t before = records();                                                               \
        expect_code(s, call, code);                                                                \
        assert_int_equal(records(), before);                                                       \
    } while (0)

/* --- fields ----------------------------------------------------------------------------------- */

static void test_every_row_of_the_table_is_complete(void **state)
{
    (void)state;
    const unsigned writable = STRATA_FIELD_ON_ADD | STRATA_FIELD_ON_UPDATE;
    size_t count = 0;
    for (; strata_task_field_at(count) != NULL; count++) {
        const strata_task_field *f = strata_task_field_at(count);
        bool number = f->type == STRATA_FIELD_NUMBER || f->type == STRATA_FIELD_DURATION;
        assert_ptr_equal(strata_task_field_named(f->name), f);
        assert_int_equal(f->help != NULL, (f->flags & writable) != 0);
        assert_int_equal(f->phrase != NULL, f->phrase_removed != NULL);
        assert_int_equal(f->max > f->min, number);
        assert_int_equal(strstr(f->name, "_ms") != NULL, f->type == STRATA_FIELD_DURATION);
    }
    assert_true(count > 30);
    assert_null(strata_task_field_named("colour"));
}

/* Copies of different versions must redact the same bytes, so this list can never change. */
static void test_redaction_spares_the_same_fields_as_ever(void **state)
{
    (void)state;
    char names[200] = "";
    for (size_t i = 0; strata_task_field_at(i) != NULL; i++) {
        const strata_task_field *f = strata_task_field_at(i);
        if ((f->flags & STRATA_FIELD_ESSENTIAL) != 0)
            snprintf(names + strlen(names), sizeof names - strlen(names), " %s", f->name);
    }
    assert_string_equal(names,
                        " channel agent state not_before term_ms timeout_ms parent place to");
}

static const char *example_of(const strata_task_field *f, char room[24])
{
    if (strcmp(f->name, "every") == 0)
        return "0 7 * * *";
    if (strcmp(f->name, "tz") == 0)
        return "UTC";

    switch (f->type) {
    case STRATA_FIELD_NUMBER:
    case STRATA_FIELD_DURATION:
        snprintf(room, 24, "%" PRIu64, f->max);
        return room;
    case STRATA_FIELD_TASK:
        return "1";
    case STRATA_FIELD_TIME:
        return "2020-01-31T09:00:00.000Z";
    default:
        return "yes";
    }
}

static void test_every_writable_field_is_read_back(void **state)
{
    (void)state;
    add();
    add();
    for (size_t i = 0; strata_task_field_at(i) != NULL; i++) {
        const strata_task_field *f = strata_task_field_at(i);
        char room[24];
        if ((f->flags & STRATA_FIELD_ON_UPDATE) == 0) {
            expect_refusal(ann, set("2", f->name, example_of(f, room)), STRATA_USAGE);
            continue;
        }
        ok(ann, set("2", f->name, example_of(f, room)));
        assert_string_equal(value("2", f->name), example_of(f, room));
    }

    ok(ann, set("2", "attempts", "0"));
    ok(ann, set("2", "group", "no"));
    ok(ann, set("2", "not_before", "1000"));
    assert_string_equal(value("2", "attempts"), "");
    assert_string_equal(value("2", "group"), "");
    assert_string_equal(value("2", "not_before"), "1970-01-01T00:00:01.000Z");
    assert_null(value("2", "colour"));
}

static int list_attempts(void *text, const strata_task *t)
{
    snprintf((char *)text + strlen(text), 32, "%s:%zu:%s ", t->id, t->depends_count,
             strata_task_value(t, "attempts"));
    return 0;
}

static void test_a_listing_has_the_values_beside_the_dependencies(void **state)
{
    (void)state;
    add();
    add();
    ok(ann, add_with(&(strata_field_value){"attempts", "7"}, 1));
    ok(ann, add_with(&(strata_field_value){"attempts", "008"}, 1));
    ok(ann, strata_task_depend(ann, "2", "1", false, NULL));
    ok(ann, strata_task_depend(ann, "4", "1", false, NULL));

    char text[200] = "";
    strata_task_query all = {.size = sizeof all, .view = STRATA_TASKS_ALL};
    ok(bob, strata_task_each(bob, &all, list_attempts, text));
    assert_string_equal(text, "1:0: 2:1: 3:0:7 4:1:8 ");
}

static void test_a_value_outside_its_type_or_bounds_is_refused(void **state)
{
    (void)state;
    static const struct {
        strata_field_value value;
        int code;
    } cases[] = {
        {{"timeout_ms", "600"}, STRATA_INVALID},
        {{"timeout_ms", "-1"}, STRATA_INVALID},
        {{"term_ms", "2592000001"}, STRATA_LIMIT},
        {{"attempts", "-1"}, STRATA_INVALID},
        {{"attempts", "18446744073709551617"}, STRATA_LIMIT},
        {{"review", "maybe"}, STRATA_INVALID},
        {{"colour", "red"}, STRATA_USAGE},
    };
    add();
    for (size_t i = 0; i < COUNT(cases); i++) {
        const strata_field_value *v = &cases[i].value;
        expect_refusal(ann, add_with(v, 1), cases[i].code);
        expect_refusal(ann, set("1", v->name, v->text), cases[i].code);
        expect_refusal(ann, strata_rules_write(ann, "build", v, 1), cases[i].code);
    }
    expect_refusal(ann, set("1", "priority", "5"), STRATA_INVALID);
    expect_refusal(ann, set("1", "not_before", "tomorrow"), STRATA_INVALID);
    expect_refusal(ann, set("1", "agent", "ann@"), STRATA_INVALID);
    expect_refusal(ann, set("1", "title", " "), STRATA_INVALID);
    expect_refusal(ann, strata_rules_write(ann, NULL, &(strata_field_value){"title", "t"}, 1),
                   STRATA_USAGE);
}

static void test_a_released_program_keeps_its_short_timeout(void **state)
{
    (void)state;
    strata_task_change change = strata_task_no_change();
    change.rules.timeout_ms = 600;
    add();
    ok(ann, strata_task_update(ann, "1", &change, 0));
    assert_string_equal(value("1", "timeout_ms"), "600");
}

/* --- check everything, then write ------------------------------------------------------------- */

static strata_task_change reopening_for(const char *agent)
{
    strata_task_change change = strata_task_no_change();
    change.reopen = true;
    change.agent = agent;
    change.comment = "the parser still crashes";
    return change;
}

static void test_a_reopened_task_has_its_assignee_and_reason(void **state)
{
    (void)state;
    add();
    finish("1", "fixed");
    strata_task_change change = reopening_for("bob");
    ok(ann, strata_task_update(ann, "1", &change, 0));

    strata_task_details d = {.size = sizeof d};
    ok(bob, strata_task_describe(bob, "1", 0, &d));
    assert_string_equal(d.task.state, "ready");
    assert_string_equal(d.task.agent, "bob");
    assert_string_equal(d.task.result, "");
    assert_int_equal(d.comment_count, 1);
    assert_string_equal(d.comments[0].text, change.comment);

    /* The ledger has followed, or it would refuse a second end. */
    finish("1", "fixed again");
    assert_string_equal(value("1", "result"), "fixed again");
}

static void test_a_cancelled_group_reopens_with_its_parts(void **state)
{
    (void)state;
    ok(ann, add_with(&(strata_field_value){"group", "yes"}, 1));
    ok(ann, add_with(&(strata_field_value){"parent", "1"}, 1));
    ok(ann, set("1", "state", "cancelled"));

    char long_reason[5000] = "";
    memset(long_reason, 'x', sizeof long_reason - 1);
    expect_refusal(ann, strata_task_reopen(ann, "1", long_reason), STRATA_LIMIT);

    strata_task_change change = reopening_for(NULL);
    ok(ann, strata_task_update(ann, "1", &change, 0));
    assert_string_equal(value("1", "state"), "waiting");
    assert_string_equal(value("2", "state"), "ready");
}

static void test_a_refused_reopening_has_no_effect(void **state)
{
    (void)state;
    add();
    ok(ann, strata_task_claim(ann, "1", 0, 0, &taken));
    strata_task_change change = reopening_for("dan");
    expect_refusal(bob, strata_task_update(bob, "1", &change, 0), STRATA_CONFLICT);

    finish("1", "the valuable result");
    change.parent = "999";
    expect_refusal(bob, strata_task_update(bob, "1", &change, 0), STRATA_NOT_FOUND);
    change = reopening_for("no name");
    expect_refusal(bob, strata_task_update(bob, "1", &change, 0), STRATA_INVALID);
    change = reopening_for("dan");
    change.comment = " ";
    expect_refusal(bob, strata_task_update(bob, "1", &change, 0), STRATA_INVALID);
    assert_string_equal(value("1", "result"), "the valuable result");
}

static void test_a_refused_take_over_leaves_the_holder_its_task(void **state)
{
    (void)state;
    add();
    add();
    ok(ann, strata_task_claim(ann, "1", 0, 0, &taken));
    ok(ann, strata_task_claim(ann, "2", 0, 0, &taken));
    ok(ann, strata_rules_set(ann, NULL, &(strata_rules){.at_once = 1}));
    expect_refusal(bob, strata_task_claim_as(bob, "2", STRATA_CLAIM_TAKE_OVER, 0, 0, &taken),
                   STRATA_TIMEOUT);
    assert_string_equal(value("2", "state"), "claimed");

    finish("1", "done");
    ok(bob, strata_task_claim_as(bob, "2", STRATA_CLAIM_TAKE_OVER, 0, 0, &taken));
}

static void test_a_mistake_in_the_next_step_does_not_end_the_task(void **state)
{
    (void)state;
    add();
    add();
    strata_task_end end = end_of("1", "done");
    expect_refusal(ann, strata_task_next(ann, &any, 0, 31 * DAY_MS, 0, &end, &taken), STRATA_LIMIT);
}

static void test_a_handoff_is_not_refused_after_it_has_happened(void **state)
{
    (void)state;
    static char note[STRATA_VALUE_SIZE_MAX + 1]; /* fits a comment, but no message with a lead */
    memset(note, 'x', sizeof note - 1);
    add();
    ok(ann, strata_task_claim(ann, "1", 0, 0, &taken));
    ok(ann, strata_task_handoff(ann, "1", "bob", note));
    assert_int_equal(world_notices(ann, "bob was not notified"), 1);
    assert_string_equal(value("1", "agent"), "bob");
}

static void test_a_refused_report_records_no_commit(void **state)
{
    (void)state;
    add();
    world_run("mkdir other && cp -r w/.strata other/");
    strata *far = world_open("other", "cid");
    strata_task_end end = end_of("1", "first");
    bool accepted = true;
    ok(far, strata_task_finish(far, &end, &accepted));
    assert_false(accepted);

    size_t writers;
    uint64_t before = world_records("other", &writers);
    end = end_of("1", "second");
    expect_code(far, strata_task_finish(far, &end, NULL), STRATA_CONFLICT);
    assert_int_equal(world_records("other", &writers), before);
    strata_close(far);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_every_row_of_the_table_is_complete, setup, teardown),
        cmocka_unit_test_setup_teardown(test_redaction_spares_the_same_fields_as_ever, setup,
                                        teardown),
        cmocka_unit_test_setup_teardown(test_every_writable_field_is_read_back, setup, teardown),
        cmocka_unit_test_setup_teardown(test_a_listing_has_the_values_beside_the_dependencies,
                                        setup, teardown),
        cmocka_unit_test_setup_teardown(test_a_value_outside_its_type_or_bounds_is_refused, setup,
                                        teardown),
        cmocka_unit_test_setup_teardown(test_a_released_program_keeps_its_short_timeout, setup,
                                        teardown),
        cmocka_unit_test_setup_teardown(test_a_reopened_task_has_its_assignee_and_reason, setup,
                                        teardown),
        cmocka_unit_test_setup_teardown(test_a_cancelled_group_reopens_with_its_parts, setup,
                                        teardown),
        cmocka_unit_test_setup_teardown(test_a_refused_reopening_has_no_effect, setup, teardown),
        cmocka_unit_test_setup_teardown(test_a_refused_take_over_leaves_the_holder_its_task, setup,
                                        teardown),
        cmocka_unit_test_setup_teardown(test_a_mistake_in_the_next_step_does_not_end_the_task,
                                        setup, teardown),
        cmocka_unit_test_setup_teardown(test_a_handoff_is_not_refused_after_it_has_happened, setup,
                                        teardown),
        cmocka_unit_test_setup_teardown(test_a_refused_report_records_no_commit, setup, teardown),
    };
    if (getenv("TEST") != NULL)
        cmocka_set_test_filter(getenv("TEST"));
    return cmocka_run_group_tests(tests, NULL, NULL);
}
