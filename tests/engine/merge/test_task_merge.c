/* test_task_merge.c - the three-way merge of a task, the matching of tasks, and the merge of ticks. */
#include "base/util/text_scan.h"
#include "engine/merge/checkboxes.h"
#include "engine/merge/task_match.h"
#include "engine/merge/task_merge.h"
#include "engine/merge/wording.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

static struct st_arena memory;

static int release_memory(void **state)
{
    (void)state;
    st_arena_reset(&memory);
    return 0;
}

/* "TITLE|TEXT|STATE|#1 #2" */
static struct st_task_version version(const char *text)
{
    struct st_str rest = st_str_of(text);
    struct st_task_version v = {.depends.entities = st_arena_take(&memory, 10 * sizeof(char *))};
    for (enum st_merge_field f = ST_MERGE_TITLE; f <= ST_MERGE_STATE; f++)
        v.values[f] = st_take_until(&rest, '|');
    while (rest.n > 0)
        v.depends.entities[v.depends.count++] = st_arena_text(&memory, st_take_until(&rest, ' '));
    return v;
}

static void assert_version(const struct st_task_version *v, const char *expected)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    for (enum st_merge_field f = ST_MERGE_TITLE; f <= ST_MERGE_STATE; f++) {
        st_buf_add_str(&text, v->values[f]);
        st_buf_add_char(&text, '|');
    }
    for (size_t i = 0; i < v->depends.count; i++)
        st_buf_printf(&text, "%s%s", i > 0 ? " " : "", v->depends.entities[i]);
    assert_string_equal(st_buf_text(&text), expected);
}

/* Also checks that the same file changes nothing the next time, with the base as it is stored. */
static struct st_task_merge expect(struct st_task_merge m, const char *base, const char *ours,
                                   const char *theirs, const char *result)
{
    struct st_task_version old = version(base);
    m.base = st_task_base_of(&old);
    m.ours = version(ours);
    m.theirs = version(theirs);
    assert_true(st_task_merge(&m, &memory));
    assert_version(&m.result, result);

    struct st_task_merge again = m;
    ST_AUTO(st_buf_release) struct st_buf stored = st_buf_new();
    st_task_base_write(&m.next_base, 1000, &stored);
    assert_true(st_task_base_read(st_buf_str(&stored), &memory, &again.base));
    again.ours = m.result;
    assert_true(st_task_merge(&again, &memory));
    assert_version(&again.result, result);
    assert_int_equal(again.overwritten | again.kept, 0);
    assert_int_equal(again.withheld, m.withheld);
    return m;
}

static const struct st_task_merge plain = {.is_running = false};
static const struct st_task_merge running = {.is_running = true};
static const struct st_task_merge by_model = {.by_model = true};

static void test_each_side_keeps_its_own_changes(void **state)
{
    (void)state;
    struct st_task_merge m = expect(plain, "a|x||", "mine|x|held|", "a|y||", "mine|y|held|");
    assert_int_equal(m.overwritten | m.kept | m.withheld, 0);
    expect(plain, "a|x||", "a|x||", "a|||", "a|||");
    expect(plain, "a|||#1 #2 #3", "a|||#1 #3 #4", "a|||#2 #3 #5", "a|||#3 #5 #4");

    m = expect(plain, "a|x||", "b|mine||", "b|y||", "b|y||");
    assert_int_equal(m.overwritten, ST_MERGE_BIT(ST_MERGE_TEXT));
}

static void test_only_the_file_lifts_only_its_own_hold(void **state)
{
    (void)state;
    expect(plain, "a||held|", "a||held|", "a|||", "a|||");
    expect(plain, "a||held|", "a|||", "a||held|", "a|||");
    assert_int_equal(expect(plain, "a||blocked|", "a||held|", "a|||", "a||held|").kept,
                     ST_MERGE_BIT(ST_MERGE_STATE));
    assert_int_equal(expect(plain, "a|||", "a||held|", "a||done|", "a||done|").overwritten,
                     ST_MERGE_BIT(ST_MERGE_STATE));
}

static void test_a_model_overrules_no_user(void **state)
{
    (void)state;
    expect(by_model, "a|x|held|", "a|x|held|", "a|x||", "a|x|held|");
    expect(by_model, "a|x||", "mine|x||", "b|x||", "mine|x||");
    expect(by_model, "a|x|held|", "a|x||", "b|x|held|", "b|x||");
    expect(by_model, "a|x|held|", "a|x||", "a|y|held|", "a|y|held|");
}

static void test_new_text_reaches_a_task_that_is_neither_running_nor_done(void **state)
{
    (void)state;
    expect(plain, "a|x||", "a|x|failed|", "a|y||", "a|y||");
    expect(by_model, "a|x||", "a|x|failed|", "b|x||", "b|x|failed|");
    expect(plain, "a|x||", "a|x|cancelled|", "a|y||", "a|y|cancelled|");
    expect(plain, "a|x||", "a|x|done|", "a|y|done|", "a|y|done|");
    expect(running, "a|x||", "a|x||", "a|y|held|", "a|y|held|");

    assert_int_equal(expect(plain, "a|x||", "a|x|done|", "a|y||", "a|x|done|").withheld,
                     ST_MERGE_BIT(ST_MERGE_TEXT));
    assert_int_equal(expect(running, "a|x||", "a|x||", "b|x||#1", "a|x||").withheld,
                     ST_MERGE_BIT(ST_MERGE_TITLE) | ST_MERGE_BIT(ST_MERGE_DEPENDS));
}

static void test_a_tick_is_no_new_text(void **state)
{
    (void)state;
    expect(plain, "a|- [ ] x||", "a|- [ ] x|failed|", "a|- [x] x||", "a|- [x] x|failed|");
    expect(plain, "a|- [ ] x||", "a|mine||", "a|- [x] x||", "a|mine||");
    assert_int_equal(
        expect(running, "a|- [ ] x||", "a|- [ ] x||", "a|- [X] x||", "a|- [ ] x||").withheld, 0);
}

static void test_new_numbers_and_line_breaks_are_no_new_work(void **state)
{
    (void)state;
    expect(plain, "1. a|x||", "1. a|x|failed|", "2. a|x||", "2. a|x|failed|");
    expect(plain, "1. a|x y||", "mine|own||", "2. a|x\ny||", "mine|own||");
    assert_int_equal(expect(plain, "1. a|x||", "1. a|x|done|", "2. a|x||", "2. a|x|done|").withheld,
                     0);
}

static void test_another_answer_for_the_same_lines_removes_nothing(void **state)
{
    (void)state;
    struct st_task_merge m = {.by_model = true, .keeps_split = true};
    expect(m, "a|x||#1", "a|x||#1", "b|x||#2", "a|x||#2 #1");
    expect(m, "a|x||#1", "a|x||#1", "b|y||#2", "b|y||#2");

    /* The next answer must not bring back what the user has removed or approved. */
    struct st_task_base next = expect(m, "a|x|held|#1", "a|x||", "a|x||", "a|x||").next_base;
    assert_true(st_task_set_has(next.depends, "#1"));
    assert_int_not_equal(next.hashes[ST_MERGE_STATE], 0);
}

/* --- matching --------------------------------------------------------------------------------- */

#define TASK(title_, text_)                                                                        \
    {                                                                                              \
        .title = st_str_of(title_), .text = st_str_of(text_)                                       \
    }

static bool are_same(struct st_match_task old, struct st_match_task new, bool is_by_model)
{
    assert_true(st_tasks_match((struct st_match_lists){&old, &new, 1, 1, is_by_model}));
    return old.partner != 0;
}

static void test_a_task_is_known_by_its_lines_or_its_words(void **state)
{
    (void)state;
    struct st_match_task cart = TASK("Add the cart", "Commit.");
    assert_true(are_same(cart, (struct st_match_task)TASK("Add the shopping cart", ""), false));
    assert_false(are_same(cart, (struct st_match_task)TASK("Add the search", "Commit."), false));

    struct st_match_task tax = TASK("Tax", "Add tax to each total.\nRound down.");
    struct st_match_task more =
        TASK("VAT", "- [x] Add tax to each total.\nShow it on each receipt of the shop.");
    assert_true(are_same(tax, more, true));
    tax.is_frozen = true;
    assert_false(are_same(tax, more, true));
    assert_true(are_same(tax, (struct st_match_task)TASK("VAT", "Round down."), true));
}

static void test_a_wording_has_no_number_and_no_markup(void **state)
{
    (void)state;
    const char *same[] = {"T008 Drop *it*", "2. Drop _it_.", "1.1a Drop it", "Task 2: Drop it"};
    for (size_t i = 0; i < sizeof same / sizeof *same; i++)
        assert_int_equal(st_title_wording(st_str_of(same[i])), st_title_wording(ST_STR("Drop it")));

    const char *others[][2] = {
        {"404 page", "500 page"}, {"PR-1: Fix", "PR-2: Fix"}, {"Use C++", "Use C#"}};
    for (size_t i = 0; i < sizeof others / sizeof *others; i++)
        assert_int_not_equal(st_title_wording(st_str_of(others[i][0])),
                             st_title_wording(st_str_of(others[i][1])));
}

#define LIST_SIZE_MAX 8

/* "TITLE|TITLE". A title that begins with "+" is done, and one with "!" is on hold. */
static size_t read_list(const char *text, struct st_match_task list[LIST_SIZE_MAX])
{
    size_t count = 0;
    for (struct st_str rest = st_str_of(text); rest.n > 0; count++) {
        struct st_match_task *t = &list[count];
        *t = (struct st_match_task){
            .title = st_take_until(&rest, '|'), .text = ST_STR(""), .home = ST_STR("")};
        t->is_frozen = t->is_done = st_take_text(&t->title, "+");
        t->is_held = st_take_text(&t->title, "!");
        t->is_keyed_by_number = st_text_starts(t->title, "T");
        t->base_title = st_hash_but_ticks(t->title);
        t->base_title_wording = st_title_wording(t->title);
    }
    return count;
}

static void mark_double(void *marks, size_t old_index, size_t new_index)
{
    ((char *)marks)[new_index] = (char)('a' + old_index);
}

/* For each new task, `expected` has the number of its partner, the letter of the task whose double it is, or "-". */
static void expect_match(const char *before, const char *after, const char *expected)
{
    struct st_match_task old[LIST_SIZE_MAX], new[LIST_SIZE_MAX];
    struct st_match_lists lists = {old, new, read_list(before, old), read_list(after, new), false};
    assert_true(st_tasks_match(lists));

    char marks[LIST_SIZE_MAX + 1] = "";
    for (size_t i = 0; i < lists.new_count; i++)
        marks[i] = "-12345678"[new[i].partner];
    assert_true(st_tasks_find_doubles(lists, mark_double, marks));
    assert_string_equal(marks, expected);
}

static void test_words_count_before_numbers(void **state)
{
    (void)state;
    expect_match("+T1 Add cart|!T2 Drop it", "T1 Back up|T2 Add cart|T3 Drop it", "-12");
    expect_match("+Add *cart*|!Drop orders table", "Add _cart_.|Drop order tables", "12");
    expect_match("T1 Add cart|+T2 Add tax", "T1 Paint shed|T2 Mow lawn", "1-");
    expect_match("1. Add cart|2. Add the tax", "1. Paint shed|2. Add the VAT", "-2");
}

static void test_old_work_in_other_words_is_found(void **state)
{
    (void)state;
    expect_match("!T1 Drop the old table", "T1 Back up|T2 Remove the old table", "1a");
    expect_match("!Drop the old table", "Back up|Remove the old table", "-a");
    expect_match("Lint|!Drop the old table", "Lint|Purge data", "1b");
    expect_match("!1. Deploy", "2. Deploy|3. Deploy", "1a");
    expect_match("+Add the tax rules", "Add the VAT rules|Lint", "a-");
}

/* --- ticks ------------------------------------------------------------------------------------ */

/* `result` NULL: it is a conflict. */
static void expect_ticks(const char *base, const char *a, const char *b, const char *result)
{
    const char *sides[] = {a, b, a};
    for (size_t i = 0; i < 2; i++) {
        ST_AUTO(st_buf_release) struct st_buf out = st_buf_new();
        bool is_merged =
            st_ticks_merge(st_str_of(base), st_str_of(sides[i]), st_str_of(sides[i + 1]), &out);
        assert_string_equal(is_merged ? st_buf_text(&out) : "conflict",
                            result != NULL ? result : "conflict");
    }
}

static void test_ticks_merge_with_any_other_change(void **state)
{
    (void)state;
    expect_ticks("- [ ] a\r\n1. [ ] b", "- [x] a\r\n1. [ ] b", "- [ ] a\r\n1. [X] b",
                 "- [x] a\r\n1. [X] b");
    expect_ticks("- [ ] a\n- [x] b\n", "- [x] a\n- [ ] b\n", "new\n- [ ] a\n- [x] b\n",
                 "new\n- [x] a\n- [ ] b\n");
    expect_ticks("- [ ] a\n", "- [x] a\n", "- [ ] other\n", NULL);
    expect_ticks("- [ ] a\n", "- [x] a\nmine\n", "- [ ] a\nyours\n", NULL);
    expect_ticks("a[ ]\nb[ ]\n", "a[x]\nb[ ]\n", "a[ ]\nb[x]\n", NULL);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_each_side_keeps_its_own_changes),
        cmocka_unit_test(test_only_the_file_lifts_only_its_own_hold),
        cmocka_unit_test(test_a_model_overrules_no_user),
        cmocka_unit_test(test_new_text_reaches_a_task_that_is_neither_running_nor_done),
        cmocka_unit_test(test_a_tick_is_no_new_text),
        cmocka_unit_test(test_a_task_is_known_by_its_lines_or_its_words),
        cmocka_unit_test(test_new_numbers_and_line_breaks_are_no_new_work),
        cmocka_unit_test(test_another_answer_for_the_same_lines_removes_nothing),
        cmocka_unit_test(test_a_wording_has_no_number_and_no_markup),
        cmocka_unit_test(test_words_count_before_numbers),
        cmocka_unit_test(test_old_work_in_other_words_is_found),
        cmocka_unit_test(test_ticks_merge_with_any_other_change),
    };
    return cmocka_run_group_tests(tests, NULL, release_memory);
}
