/* test_nearest_text.c - which of two texts a save was made from. In the rows, "|" ends a line. */
#include "api/files/decision/nearest_text.h"

#include "api/files/decision/far_lines.h"
#include "base/util/text_scan.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

#define LOG_LINES 20000

#define SEEN    ST_NEAR_NEWER
#define MERGES  ST_NEAR_OLDER
#define UNCLEAR ST_NEAR_PERHAPS_OLDER

/* clang-format off */
static const struct row {
    const char *name, *path, *older, *newer, *save;
    enum st_nearness nearness;
    const char *gone; /* NULL: it does not matter */
    const char *base; /* NULL: the save undoes no removal */
} rows[] = {
    {"two additions", "M.md", "idle|", "idle|paid|", "idle|tea|", MERGES, "paid|", NULL},
    {"an addition and a removal", "M.md", "a|b|c|", "a|b|c|paid|", "a|c|", MERGES, "paid|", NULL},
    {"a tick", "M.md", "- [ ] pay|", "- [x] pay|", "- [ ] pay|- [ ] cook|", MERGES, "- [x] pay|", NULL},
    {"the only line is changed", "M.md", "state: idle|", "state: idle|paid|", "state: busy|", MERGES, "paid|", NULL},
    {"a status that recurs", "M.md", "one|open|ann|two|open|", "one|done|ann|two|open|", "one|open|ann|two|done|", MERGES, NULL, NULL},
    {"one heading", "M.md", "idle|", "idle|## Monday|paid|", "idle|## Monday|tea|", MERGES, "paid|", NULL},
    {"lines with a time", "M.md", "idle|", "idle|- 10:01 all is well|", "idle|- 10:02 all is well|", MERGES, NULL, NULL},
    {"entries with a time", "M.md", "idle|", "idle|## Check|At 7:15|warm|dry|", "idle|## Check|At 7:45|warm|dry|", MERGES, NULL, NULL},
    {"entries of a daily job", "M.md", "idle|", "idle|## 2027-01-04 23:00|warm|dry|", "idle|## 2027-01-05 23:00|warm|dry|", MERGES, NULL, NULL},
    {"entries with a date", "M.md", "warm|dry|", "warm|dry|## 2027-01-04|warm|dry|", "warm|dry|## 2027-01-05|warm|dry|", MERGES, NULL, NULL},
    {"events", "l.jsonl", "{}|", "{}|{\"at\":1,\"ok\":true}|", "{}|{\"at\":2,\"ok\":true}|", MERGES, NULL, NULL},
    {"two values on one line", "s.json", "{\"a\": 1, \"b\": 1}|", "{\"a\": 2, \"b\": 1}|", "{\"a\": 1, \"b\": 2}|", MERGES, NULL, NULL},
    {"the only key is replaced", "s.json", "{\"a\": 1}|", "{\"a\": 1, \"b\": 2}|", "{\"c\": 3}|", MERGES, "\"b\": 2|", NULL},
    {"the next ID", "t.json", "[{\"id\": 1, \"do\": \"pay\"}]|", "[{\"id\": 1, \"do\": \"pay\"}, {\"id\": 2, \"do\": \"cook\"}]|", "[{\"id\": 1, \"do\": \"pay\"}, {\"id\": 2, \"do\": \"mail the report\"}]|", MERGES, NULL, NULL},
    {"the save realigns the lines", "M.md", "a 1|b 2|c 3|", "a 1|b 2|c 3|paid 4|", "a   1|b   2|c   3|", MERGES, "paid 4|", NULL},
    {"the arrival realigns the lines", "M.md", "a 1|b 2|c 3|", "a    1|b    2|c    3|paid 4|", "a 1|b 2|c 3|tea 5|", MERGES, "paid 4|", NULL},

    {"the save has the line", "M.md", "idle|", "idle|paid|", "idle|paid|tea|", SEEN, "", NULL},
    {"it moves the line", "M.md", "idle|", "idle|paid|", "paid|idle|tea|", SEEN, "", NULL},
    {"it ticks the line", "M.md", "idle|", "idle|- [ ] pay the rent|", "idle|- [x] pay the rent|", SEEN, "", NULL},
    {"it ticks and extends the line", "M.md", "idle|", "idle|- [ ] pay|", "idle|- [x] pay (done on 5 May, 12 euros)|", SEEN, "", NULL},
    {"it extends the line", "M.md", "idle|", "idle|- tea|", "idle|- tea, but only green|", SEEN, "", NULL},
    {"it corrects the line", "M.md", "idle|", "idle|the dentist is on Mnoday|", "idle|the dentist is on Monday|", SEEN, "", NULL},
    {"it corrects the last word", "M.md", "idle|", "idle|the dentist is on Monday.|", "idle|the dentist is on Friday.|", SEEN, "", NULL},
    {"it changes a row with an id", "l.jsonl", "{}|", "{}|{\"id\":7,\"n\":1}|", "{}|{\"id\": 7, \"n\": 2}|", SEEN, "", NULL},
    {"it has the removal", "M.md", "idle|due|", "idle|", "idle|tea|", SEEN, "", NULL},
    {"it removes one of two new lines", "M.md", "idle|", "idle|paid|sent|", "idle|sent|", SEEN, "", NULL},
    {"it adds a replaced line again", "M.md", "idle|due|", "idle|paid|", "idle|paid|due|", SEEN, "", NULL},
    {"it has one of two changes", "M.md", "idle|", "new|idle|paid|", "new|idle|tea|", SEEN, NULL, NULL},

    {"empty lines", "M.md", "idle|", "idle||", "idle|tea|", ST_NEAR_BOTH, "", NULL},
    {"a status is set back", "M.md", "idle|", "running|", "idle|", ST_NEAR_EQUALS_OLDER, NULL, NULL},
    {"an entry is consumed", "M.md", "idle|", "idle|paid|", "idle|", ST_NEAR_EQUALS_OLDER, "paid|", NULL},
    {"a line is replaced in place", "M.md", "top|idle|", "top|running|", "top|failed|tea|", ST_NEAR_NEITHER, "", NULL},
    {"a job generates the file", "s.json", "{\"a\": 1, \"b\": 1, \"c\": 1}|", "{\"a\": 2, \"b\": 2, \"c\": 2}|", "{\"a\": 3, \"b\": 3, \"c\": 1}|", ST_NEAR_NEITHER, NULL, NULL},
    {"the file is rewritten", "M.md", "a|b|c|d|", "a|b|new|c|d|", "other|", ST_NEAR_NEITHER, NULL, NULL},
    {"a short file is replaced", "M.md", "- pictures|", "- pictures|- feeds|", "- publishing|", ST_NEAR_NEITHER, NULL, NULL},
    {"broken JSON replaces a short file", "s.json", "{\"a\": 1}|", "{\"a\": 1, \"b\": 2}|", "{ broken|", ST_NEAR_NEITHER, NULL, NULL},

    {"both change a stamp", "M.md", "at 1|idle|", "at 2|idle|paid|", "at 3|idle|tea|", UNCLEAR, "paid|", NULL},
    {"both set one date", "M.md", "on 1 May|idle|", "on 2 May|idle|paid|", "on 2 May|idle|tea|", UNCLEAR, "paid|", NULL},
    {"both set one date below the entries", "M.md", "idle|on 1 May|", "idle|paid|on 2 May|", "idle|tea|on 2 May|", UNCLEAR, "paid|", NULL},
    {"both change a stamp above the entries", "M.md", "at 1|idle|", "at 2|paid|idle|", "at 3|tea|idle|", UNCLEAR, "paid|", NULL},
    {"both raise a count", "s.json", "{\"n\": 1, \"l\": [\"a\"]}|", "{\"n\": 2, \"l\": [\"a\", \"paid\"]}|", "{\"n\": 2, \"l\": [\"a\", \"tea\"]}|", UNCLEAR, NULL, NULL},
    {"both tick one box", "M.md", "- [ ] pay|idle|", "- [x] pay|idle|paid|", "- [x] pay|idle|tea|", UNCLEAR, "paid|", NULL},
    {"both take the next ID for a row", "l.jsonl", "{}|", "{}|{\"id\":7,\"do\":\"pay the rent\"}|", "{}|{\"id\":7,\"do\":\"cook\"}|", UNCLEAR, NULL, NULL},
    {"both add a sentence", "M.md", "Ann is here.|", "Ann is here. She has paid.|", "Ann is here. Tea suits her.|", UNCLEAR, "Ann is here. She has paid.|", NULL},
    {"both add to a row's list", "g.jsonl", "{\"seen\":[\"a\"]}|", "{\"seen\":[\"a\",\"paid\"]}|", "{\"seen\":[\"a\",\"tea\"]}|", UNCLEAR, NULL, NULL},
    {"a key is dropped", "s.json", "{\"run\": 1}|", "{\"run\": 2, \"mail\": 7}|", "{\"run\": 3}|", UNCLEAR, "\"mail\": 7|", NULL},
    {"another name", "M.md", "idle|", "idle|call Bob about the invoice|", "idle|call Ann about the invoice|", UNCLEAR, "call Bob about the invoice|", NULL},
    {"another day in front", "M.md", "idle|", "idle|- [ ] 5/31 fly to Oslo|", "idle|- [ ] 6/19 fly to Oslo|", UNCLEAR, NULL, NULL},
    {"most of the file is removed", "M.md", "a|b|c|d|e|", "a|b|c|d|paid|e|", "a|b|other|", UNCLEAR, "paid|", NULL},
    {"an entry has a new date", "M.md", "idle|", "idle|## 2027-01-04|warm|dry|", "idle|## 2027-01-05|warm|dry|", UNCLEAR, NULL, NULL},
    {"another number", "M.md", "idle|", "idle|the port is 8080|", "idle|the port is 9090|", UNCLEAR, "the port is 8080|", NULL},
    {"another value of a new label", "M.md", "idle|", "idle|owner: ann|", "idle|owner: christopher|", UNCLEAR, NULL, NULL},
    {"its passage is rewritten", "M.md", "a|b|c|d|1|2|3|", "a|b|c|d|1|2|new|3|", "a|b|c|d|other|", UNCLEAR, "new|", NULL},

    {"a removal is not repeated", "M.md", "a|  due|b|", "a|b|paid|", "tea|a|  due|b|", MERGES, "paid|", "a|b|"},
    {"nor is one in JSON", "s.json", "[1, 2]|", "[2]|", "[1, 2, 3]|", UNCLEAR, "", "[1, 2]|"},
};
/* clang-format on */

static struct st_buf text_of(const char *row)
{
    struct st_buf text = st_buf_new();
    for (; row != NULL && *row != '\0'; row++)
        st_buf_add_char(&text, *row == '|' ? '\n' : *row);
    return text;
}

static void assert_text(struct st_buf *text, const char *row)
{
    ST_AUTO(st_buf_release) struct st_buf wanted = text_of(row);
    assert_string_equal(st_buf_text(text), st_buf_text(&wanted));
}

static void judge_row(void **state)
{
    const struct row *row = *state;
    ST_AUTO(st_buf_release) struct st_buf older = text_of(row->older);
    ST_AUTO(st_buf_release) struct st_buf newer = text_of(row->newer);
    ST_AUTO(st_buf_release) struct st_buf save = text_of(row->save);
    ST_AUTO(st_nearest_release) struct st_nearest verdict;
    struct st_nearest_texts texts = {row->path, st_buf_str(&older), st_buf_str(&newer),
                                     st_buf_str(&save)};
    assert_true(st_nearest_judge(&texts, &verdict));

    assert_int_equal(verdict.nearness, row->nearness);
    assert_int_equal(verdict.undoes_removal, row->base != NULL);
    assert_text(&verdict.base, row->base != NULL ? row->base : row->older);
    if (row->gone != NULL)
        assert_text(&verdict.gone, row->gone);
}

static struct st_buf long_log(const char *head, const char *tail)
{
    struct st_buf text = text_of(head);
    for (int i = 0; i < LOG_LINES; i++)
        st_buf_printf(&text, "{\"event\": %d, \"result\": \"all is well\"}\n", i);
    ST_AUTO(st_buf_release) struct st_buf end = text_of(tail);
    st_buf_add_str(&text, st_buf_str(&end));
    return text;
}

static void test_only_the_ends_of_a_long_log_are_compared(void **state)
{
    (void)state;
    ST_AUTO(st_buf_release) struct st_buf older = long_log("old|", "");
    ST_AUTO(st_buf_release) struct st_buf newer = long_log("", "paid|");
    ST_AUTO(st_buf_release) struct st_buf save = long_log("old|", "tea|");
    ST_AUTO(st_buf_release) struct st_buf base = long_log("", "");
    struct st_nearest_texts texts = {"l.jsonl", st_buf_str(&older), st_buf_str(&newer),
                                     st_buf_str(&save)};

    ST_AUTO(st_far_lines_release) struct st_far_lines far;
    assert_true(st_far_lines_find(&texts, &far));
    assert_in_range(far.old_count, LOG_LINES - 500, LOG_LINES - 1);

    ST_AUTO(st_nearest_release) struct st_nearest verdict;
    assert_true(st_nearest_judge(&texts, &verdict));
    assert_int_equal(verdict.nearness, ST_NEAR_OLDER);
    assert_text(&verdict.gone, "paid|");
    assert_true(st_str_equal(st_buf_str(&verdict.base), st_buf_str(&base)));

    /* The whole log has arrived, and the save has all but its last line. */
    ST_AUTO(st_nearest_release) struct st_nearest of_new_file;
    texts.older = ST_STR("");
    assert_true(st_nearest_judge(&texts, &of_new_file));
    assert_int_equal(of_new_file.nearness, ST_NEAR_NEWER);
    assert_int_equal(of_new_file.kept_count, LOG_LINES);
}

int main(void)
{
    enum { ROW_COUNT = sizeof rows / sizeof *rows };
    struct CMUnitTest tests[ROW_COUNT + 1] = {
        [ROW_COUNT] = cmocka_unit_test(test_only_the_ends_of_a_long_log_are_compared)};
    for (size_t i = 0; i < ROW_COUNT; i++)
        tests[i] = (struct CMUnitTest){
            .name = rows[i].name, .test_func = judge_row, .initial_state = (void *)&rows[i]};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
