/* test_report_words.c - how a report shortens task numbers, summaries and costs. */
#include "actions/output/summaries/report.h"
#include "actions/tasks/partial_work.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

static void assert_numbers(const char *ids, const char *expected)
{
    json_auto_t *array = json_loads(ids, 0, NULL);
    json_auto_t *text = report_task_numbers(array);
    assert_string_equal(json_string_value(text), expected);
}

static void test_numbers_become_ranges(void **state)
{
    (void)state;
    assert_numbers("[]", "");
    assert_numbers("[\"10\", \"2\", \"9\", \"1\", \"3\", \"5\"]", "1-3, 5, 9-10");
    assert_numbers("[\"2@pi-3f\", \"3\", \"1@pi-3f\", \"4@vm-aa\"]", "3, 1-2@pi-3f, 4@vm-aa");
}

static void test_numbers_have_a_limit(void **state)
{
    (void)state;
    json_auto_t *ids = json_array();
    for (int number = 1; number < 20000; number += 2)
        json_array_append_new(ids, json_sprintf("%d", number));

    json_auto_t *text = report_task_numbers(ids);
    assert_in_range(json_string_length(text), 100, 2100);
    assert_true(out_ends_with(json_string_value(text), ", ..."));
}

static void test_summary_is_the_start_of_the_prose(void **state)
{
    (void)state;
    static const char *const cases[][2] = {
        {"", ""},
        {"\r\n## Summary\r\n\r\nIt works.\r\n---\r\n  But not login.\r\n",
         "It works. But not login."},
        {"## Not done\n- login\n## Done:\n- form", "Not done: - login Done: - form"},
        {"```c\nint x;\n```\nAll good", "int x; All good"},
        {"{\"strata_cost\": \"1\"}\n| a |\n|:--|\n| b |", "| a | | b |"},
        {"#12 is fixed", "#12 is fixed"},
        {"red \x1b[31m", "red \\x1b[31m"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++)
        assert_string_equal(report_summary_of(st_str_of(cases[i][0])).text, cases[i][1]);
}

static void test_costs_add_up_by_unit(void **state)
{
    (void)state;
    json_auto_t *costs = json_loads(
        "[{\"unit\": \"USD\", \"amount\": \"0.10\"}, {\"unit\": \"tokens\", \"amount\": \"7\"},"
        " {\"unit\": \"USD\", \"amount\": \"4.20\"}]",
        0, NULL);
    json_auto_t *totals = report_cost_totals(costs);
    json_auto_t *expected = json_loads(
        "[{\"unit\": \"USD\", \"amount\": \"4.30\"}, {\"unit\": \"tokens\", \"amount\": \"7\"}]", 0,
        NULL);
    assert_true(json_equal(totals, expected));
}

static void test_partial_counts_at_the_start_of_any_line(void **state)
{
    (void)state;
    static const char *const cases[][2] = {
        {"Partial: a", "Partial: a"},
        {"Done.\r\rPartial: a\r", "Partial: a\r"},
        {"It prints:\r```\rPartial: 0\r```", ""},
        {"```\nPartial: a\n```", "```\nPartial: a\n```"},
        {"\xef\xbb\xbfPartial: a", "Partial: a"},
        {"Done.\n\nPartial: a\n\nBye.", "Partial: a\n\nBye."},
        {"Done.\nPARTIAL - a", "PARTIAL - a"},
        {"Done.\r\n\r\n**Partial:** a\r\n", "Partial:** a\r\n"},
        {"Done.\n\n__Partial__: a", "Partial__: a"},
        {"Done.\n\n*partial:* a", "*partial:* a"},
        {"Done.\r\n## Partial\r\na", "## Partial\r\na"},
        {"Done.\n  - **Partial:** a", "Partial:** a"},
        {"Done.\n2. \u26a0 Partial:", "Partial:"},
        {"Done.\n```sh\nmake\n```\nPartial: a\n```\nb\n```", "Partial: a\n```\nb\n```"},
        {"Done.\n```\nPartial: a", "Partial: a"},
        {"Done.\n```make``` ran.\nPartial: ```a```", "Partial: ```a```"},
        {"", ""},
        {"It is not Partial: all is done.", ""},
        {"Done.\n\nPartial refunds: they work.\nPartially: no", ""},
        {"Options:\n- `partial`: new\n\n    partial: true", ""},
        {"It prints:\n```\nPartial: 0\n```", ""},
        {"Task 1 said:\n\n> Partial: a", ""},
        {"{\n\"Partial: a\"\n}", ""},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct st_str found = partial_work_find(st_str_of(cases[i][0]));
        assert_string_equal(found.p, cases[i][1]);
        assert_int_equal(partial_work_find(found).n, strlen(cases[i][1]));
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_numbers_become_ranges),
        cmocka_unit_test(test_numbers_have_a_limit),
        cmocka_unit_test(test_summary_is_the_start_of_the_prose),
        cmocka_unit_test(test_partial_counts_at_the_start_of_any_line),
        cmocka_unit_test(test_costs_add_up_by_unit),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
