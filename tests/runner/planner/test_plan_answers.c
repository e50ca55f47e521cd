/* test_plan_answers.c - which answers of a model are refused, what a sound one keeps, and the work. */
#include "runner/planner/plan.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

#define FIVE_LINES "goal\n\none\ntwo\nthree\n"
/* In an answer, an apostrophe stands for a double quote. */
#define TASK(id, lines, more) "{'id':'" id "','title':'T" id "','lines':'" lines "'" more "}"
#define ANSWER(tasks)         "{'common':'1','tasks':[" tasks "]}"
#define SOUND                 ANSWER(TASK("a", "3", "") "," TASK("b", "4-5", ",'needs':['a']"))

static bool read_answer(struct plan *p, struct st_str answer)
{
    char *text = plan_take(p, answer.n, 1);
    for (size_t i = 0; i < answer.n; i++)
        text[i] = (char)(answer.p[i] == '\'' ? '"' : answer.p[i]);
    return plan_read_answer(p, (struct st_str){text, answer.n});
}

/* `cause` NULL: the answer is sound. */
static void expect_of(struct st_str text, struct st_str answer, const char *cause)
{
    ST_AUTO(plan_release) struct plan p = {.name = "PLAN.md"};
    assert_null(plan_read_text(&p, text));
    bool is_sound = read_answer(&p, answer);

    bool is_as_expected =
        cause == NULL ? is_sound : !is_sound && strstr(p.faults[0], cause) != NULL;
    if (!is_as_expected)
        fail_msg("%.*s: %s", (int)st_text_cut(answer, 300).n, answer.p,
                 is_sound ? "sound" : p.faults[0]);
}

static void expect(const char *answer, const char *cause)
{
    expect_of(ST_STR(FIVE_LINES), st_str_of(answer), cause);
}

static void test_words_and_a_fence_may_stand_around_the_object(void **state)
{
    (void)state;
    expect(SOUND, NULL);
    expect("Here: {\n'tasks':[\n" TASK("a", "1-5", "") "]}", NULL);
    expect("I read {all} of it.\n```json\n" SOUND "\n```\nDone.", NULL);
    expect("{'common':[1],'tasks':[{'id':1,'title':'T','lines':['2 - 4',5],'person':null}]}", NULL);
    expect("{'left_out':[{'lines':'1-5','why':'finished'}]}", NULL);
}

static void test_a_harmless_slip_is_accepted(void **state)
{
    (void)state;
    expect(ANSWER(TASK("a", "3-6", "")), NULL);
    expect("{'common':'0-1','tasks':[" TASK("a", "3–4, 5, ", "") "]}", NULL);
    expect("{'common':'1','tasks':[" TASK("a", "3-5", ",'files':['x,]',],") ",],}", NULL);
    expect(ANSWER(TASK("a", "3-5", ",'why':'small','depends_on':[]")), NULL);
    expect("{'summary':'ok','tasks':[" TASK("a", "1-5", "") "]}", NULL);
    expect(SOUND " All 'tasks' are small.", NULL);
    expect("<think>Perhaps " ANSWER(TASK("a", "9", "")) "</think>\n" SOUND, NULL);
    expect("Perhaps {'tasks':[]}\n</think>" SOUND, NULL);
    expect_of(ST_STR("goal\n---\nwork\n"), ST_STR(ANSWER(TASK("a", "3", ""))), NULL);

    ST_AUTO(plan_release) struct plan p = {0};
    assert_null(plan_read_text(&p, ST_STR(FIVE_LINES)));
    assert_true(read_answer(&p, ST_STR(ANSWER(TASK("a", "3-5", ",'person':'False'")))));
    assert_null(p.tasks[0].person);
}

/* The counts of tasks: all, unfinished, kept, kept and unfinished, and repeated. */
#define LIKE(all, open, kept, kept_open, repeated, heading)                                        \
    (&(struct plan_likeness){.task_count = (all),                                                  \
                             .unfinished_count = (open),                                           \
                             .kept_count = (kept),                                                 \
                             .kept_unfinished_count = (kept_open),                                 \
                             .repeated_count = (repeated),                                         \
                             .kept_size = 10 * (size_t)(kept),                                     \
                             .text_size = 40,                                                      \
                             .had_heading = true,                                                  \
                             .keeps_heading = (heading)})

static void test_a_plan_is_new_only_if_the_signs_agree(void **state)
{
    (void)state;
    assert_int_equal(plan_judge_own(LIKE(4, 0, 1, 0, 1, false), false), PLAN_IS_NEW);
    assert_int_equal(plan_judge_own(LIKE(4, 0, 1, 0, 1, true), false), PLAN_IS_NEW);
    assert_int_equal(plan_judge_own(LIKE(4, 2, 4, 2, 2, false), false), PLAN_IS_SAME);
    assert_int_equal(plan_judge_own(LIKE(9, 2, 2, 2, 0, true), false), PLAN_IS_SAME);
    assert_int_equal(plan_judge_own(LIKE(1, 1, 0, 0, 0, true), true), PLAN_IS_SAME);
    assert_int_equal(plan_judge_own(LIKE(4, 0, 4, 0, 4, false), false), PLAN_IS_UNCLEAR);
    assert_int_equal(plan_judge_own(LIKE(4, 1, 1, 1, 0, false), false), PLAN_IS_UNCLEAR);
    assert_int_equal(plan_judge_own(LIKE(4, 1, 1, 0, 1, true), false), PLAN_IS_UNCLEAR);

    assert_int_equal(plan_judge_other(LIKE(4, 2, 4, 2, 2, true), true), PLAN_IS_SAME);
    assert_int_equal(plan_judge_other(LIKE(4, 2, 3, 1, 2, true), false), PLAN_IS_SAME);
    assert_int_equal(plan_judge_other(LIKE(4, 2, 3, 1, 2, true), true), PLAN_IS_UNCLEAR);
    assert_int_equal(plan_judge_other(LIKE(1, 0, 1, 0, 1, true), true), PLAN_IS_UNCLEAR);
    assert_int_equal(plan_judge_other(LIKE(4, 2, 2, 1, 1, true), true), PLAN_IS_NEW);
}

static void test_an_answer_that_is_cut_anywhere_is_refused(void **state)
{
    (void)state;
    for (size_t size = 1; size < strlen(SOUND); size++)
        expect_of(ST_STR(FIVE_LINES), (struct st_str){SOUND, size}, "cut off");
    expect(" \n", "empty");
    expect("Sorry, no.", "no JSON object, but begins: Sorry, no.");
    expect("{'common' '1'}", "broken");
}

static void test_each_line_has_one_place(void **state)
{
    (void)state;
    expect(ANSWER(TASK("a", "3,5", "")), "neither common nor left out: 4");
    expect(ANSWER(TASK("a", "1-5", "")), "line 1 is in `common` and again in task `a`");
    expect(ANSWER(TASK("a", "3-4", "") "," TASK("b", "4-5", "")), "line 4 is in task `a`");
    expect(ANSWER(TASK("a", "3-5", "") "," TASK("b", "2", "")), "invent no task");
    expect("{'common':'1-5'}", "no task");

    static const char *const ranges[] = {"3-7", "5-3", "-3", "3-", "x", "3-99999999999999999999"};
    for (size_t i = 0; i < sizeof ranges / sizeof *ranges; i++) {
        char answer[200];
        (void)snprintf(answer, sizeof answer, ANSWER(TASK("a", "%s", "")), ranges[i]);
        expect(answer, "but the plan has the lines 1-5");
    }
}

static void test_cycles_and_unknown_references_are_refused(void **state)
{
    (void)state;
    expect(ANSWER(TASK("a", "3-5", ",'needs':['a']")), "a cycle: `a` needs `a`");
    expect(ANSWER(TASK("a", "3", ",'needs':['b']") "," TASK("b", "4", ",'needs':['c']") "," TASK(
               "c", "5", ",'needs':['b']")),
           "a cycle: `b` needs `c` needs `b`");
    expect(ANSWER(TASK("a", "3-5", ",'needs':['z']")), "needs `z`");
    expect(ANSWER(TASK("a", "3-5", ",'needs':'a'")), "must be a list");
    expect(ANSWER(TASK("a", "3", "") "," TASK("a", "4-5", "")), "two tasks have the id");
}

static void test_a_hostile_answer_is_refused(void **state)
{
    (void)state;
    expect(ANSWER(TASK("a", "3-5", ",'after':['b']")), "unknown member `after`");
    expect(ANSWER(TASK("a", "3-5", ",'needsApproval':true")), "unknown member `needsApproval`");
    expect(ANSWER(TASK("a", "3-5", ",'person':'a','person':false")), "duplicate");
    expect(ANSWER(TASK("a", "3-5", ",'person':'a\\nb'")), "line break");
    expect(ANSWER(TASK("a", "3-5", ",'files':['\\u202e']")), "control character");
    expect(ANSWER(TASK("a", "3-5", ",'files':['\\u0000']")), "broken");
    expect(SOUND "\n" SOUND, "more than one");
}

/* `times` copies of `middle` between the two ends. */
static struct st_buf repeated(const char *start, const char *middle, size_t times, const char *end)
{
    struct st_buf text = st_buf_new();
    st_buf_add_text(&text, start);
    for (size_t i = 0; i < times; i++)
        st_buf_add_text(&text, middle);
    st_buf_add_text(&text, end);
    return text;
}

static void expect_huge(struct st_buf answer, const char *cause)
{
    expect_of(ST_STR(FIVE_LINES), st_buf_str(&answer), cause);
    st_buf_release(&answer);
}

static void test_a_huge_answer_is_refused(void **state)
{
    (void)state;
    expect_huge(repeated(SOUND, " ", PLAN_ANSWER_SIZE_MAX, ""), "more than 1048576 bytes");
    expect_huge(repeated("{'tasks':[", "{},", PLAN_TASKS_MAX, "{}]}"), "at most 2000");
    expect_huge(repeated("{'tasks':", "[", 100000, "}"), "depth");
    expect_huge(repeated("{'tasks':[{'id':1,'title':'", "x", PLAN_WORDS_SIZE_MAX + 1, "'}]}"),
                "1 to 400 bytes");
    expect_huge(repeated("{'tasks':[{'id':1,'title':1,'files':[", "1,", PLAN_FILES_MAX, "1]}]}"),
                "at most 200");

    ST_AUTO(st_buf_release) struct st_buf text = repeated("", "a long line\n", 6000, "");
    expect_of(st_buf_str(&text), ST_STR(ANSWER(TASK("a", "2-6000", ""))), "split it");
    ST_AUTO(st_buf_release) struct st_buf line = repeated("", "x", STRATA_VALUE_SIZE_MAX, "");
    ST_AUTO(plan_release) struct plan p = {0};
    assert_non_null(strstr(plan_read_text(&p, st_buf_str(&line)), "line 1 has more bytes"));
}

static void test_tasks_that_wait_for_each_other_may_share_a_file(void **state)
{
    (void)state;
    ST_AUTO(plan_release) struct plan p = {0};
    assert_null(plan_read_text(&p, ST_STR(FIVE_LINES "four\n")));
    assert_true(read_answer(
        &p, ST_STR(ANSWER(
                TASK("a", "3", ",'files':['x']") "," TASK("b", "4", ",'needs':['a']") "," TASK(
                    "c", "5", ",'needs':['b'],'files':['x','y']") "," TASK("d", "6",
                                                                           ",'files':['y']")))));
    assert_int_equal(p.clash_count, 1);
    assert_string_equal(p.clashes[0].first->id, "d");
    assert_string_equal(p.clashes[0].second->id, "c");

    plan_order_clashes(&p);
    assert_int_equal(p.clash_count, 0);
}

/* The work of a chain of tasks with ten lines each, from the plan's bytes to the proposal. */
static uint64_t work_of(size_t line_count)
{
    ST_AUTO(st_buf_release) struct st_buf text = repeated("", "a step\n", line_count, "");
    ST_AUTO(st_buf_release) struct st_buf answer = repeated("{'tasks':[", "", 0, "");
    for (size_t i = 0; i < line_count / 10; i++) {
        st_buf_printf(&answer, "%s{'id':%zu,'title':%zu,'lines':'%zu-%zu','files':['x']",
                      i > 0 ? "," : "", i, i, 10 * i + 1, 10 * i + 10);
        if (i > 1)
            st_buf_printf(&answer, ",'needs':[%zu,%zu]", i - 1, i - 2);
        st_buf_add_char(&answer, '}');
    }
    st_buf_add_text(&answer, "]}");

    ST_AUTO(plan_release) struct plan p = {.name = "PLAN.md"};
    assert_null(plan_read_text(&p, st_buf_str(&text)));
    (void)plan_prompt_for_tasks(&p);
    assert_true(read_answer(&p, st_buf_str(&answer)));
    plan_order_clashes(&p);
    plan_choose_keys(&p);
    json_decref(plan_proposal(&p));
    return p.work;
}

static void test_the_work_is_in_proportion_to_the_plan(void **state)
{
    (void)state;
    assert_in_range(work_of(10000), 10000, 11 * work_of(1000));

    ST_AUTO(st_buf_release) struct st_buf text = repeated("", "a step\n\n", 5000, "");
    ST_AUTO(st_buf_release)
    struct st_buf overlaps = repeated("{'common':'", "1-10000,", 10000, "1'}");
    ST_AUTO(plan_release) struct plan p = {0};
    assert_null(plan_read_text(&p, st_buf_str(&text)));
    assert_false(read_answer(&p, st_buf_str(&overlaps)));
    assert_in_range(p.work, 10000, 4 * 10000);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_words_and_a_fence_may_stand_around_the_object),
        cmocka_unit_test(test_a_harmless_slip_is_accepted),
        cmocka_unit_test(test_a_plan_is_new_only_if_the_signs_agree),
        cmocka_unit_test(test_an_answer_that_is_cut_anywhere_is_refused),
        cmocka_unit_test(test_each_line_has_one_place),
        cmocka_unit_test(test_cycles_and_unknown_references_are_refused),
        cmocka_unit_test(test_a_hostile_answer_is_refused),
        cmocka_unit_test(test_a_huge_answer_is_refused),
        cmocka_unit_test(test_tasks_that_wait_for_each_other_may_share_a_file),
        cmocka_unit_test(test_the_work_is_in_proportion_to_the_plan),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
