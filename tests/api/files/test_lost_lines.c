/* test_lost_lines.c - which removed lines are lost entries, and which were only edited. */
#include "api/files/decision/corrections.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

static const struct row {
    const char *name, *path, *removed, *added;
    size_t lost_count;
    bool has_just_arrived;
} rows[] = {
    {"a value", "s.json", "\"last_run\": \"10:00\",", "\"last_run\": \"Friday\",", 0, false},
    {"values on one line", "s.json", "{\"n\": 1, \"by\": \"a, b\"}",
     "{\"n\": 2, \"by\": \"c\", \"x\": 1}", 0, false},
    {"a key on one line", "s.json", "{\"n\": 1, \"m\": 2}", "{\"n\": 1, \"x\": 2}", 1, false},
    {"another id", "s.json", "\"id\": 7,", "\"id\": 8,", 1, false},
    {"an element", "s.json", "\"to\": [1, 2]", "\"to\": [1, 3]", 1, false},
    {"a bracket", "s.json", "},", "", 0, false},
    {"a cell", "p.csv", "fig,3", "fig,4,ripe", 0, false},
    {"another row", "p.csv", "fig,3", "yam,3", 1, false},
    {"a cell of a table", "M.md", "| fig | open |", "| fig | done | 3 |", 0, false},
    {"another row of a table", "M.md", "| fig | still open |", "| yam | still open |", 1, false},
    {"another event", "l.jsonl", "{\"at\":1,\"ok\":true}", "{\"at\":2,\"ok\":true}", 1, false},
    {"a label", "M.md", "- box: idle", "- box: sorting the mail", 0, false},
    {"an extension", "M.md", "- tea", "- Tea, but only green", 0, false},
    {"merged lines", "M.md", "- likes tea\n- likes jam", "- likes tea and jam", 0, false},
    {"one version for two lines", "M.md", "- note: tea\n- note: jam", "- note: rum", 1, false},
    {"a removal", "M.md", "- tea\n\n- jam", "", 2, false},
    {"a number", "M.md", "- ran 102 times", "- ran 103 times", 0, false},
    {"a rival's number", "y.yaml", "- msg-102", "- msg-103", 1, true},
    {"a rival's row of that day", "M.md", "| 2026-01-02 | rent |", "| 2026-01-02 | bike |", 1,
     true},
    {"a new task that is ticked", "M.md", "- [ ] call", "- [x] call", 0, true},
    {"a new label", "M.md", "- box: idle", "- box: busy", 0, true},
};

static void judge_row(void **state)
{
    const struct row *row = *state;
    struct st_added_line line = {.text = st_str_of(row->added)};
    struct st_added_lines added = {
        .list = &line, .count = line.text.n > 0, .may_be_rivals = row->has_just_arrived};
    size_t count = 0;
    for (struct st_str rest = st_str_of(row->removed); rest.n > 0;)
        count += st_line_is_lost(st_format_of(row->path), st_take_until(&rest, '\n'), &added);
    assert_int_equal(count, row->lost_count);
}

int main(void)
{
    enum { ROW_COUNT = sizeof rows / sizeof *rows };
    struct CMUnitTest tests[ROW_COUNT];
    for (size_t i = 0; i < ROW_COUNT; i++)
        tests[i] = (struct CMUnitTest){
            .name = rows[i].name, .test_func = judge_row, .initial_state = (void *)&rows[i]};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
