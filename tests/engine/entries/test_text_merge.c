/* test_text_merge.c - the merge of texts, and its check. table_text.h explains how texts are written. */
#include "engine/entries/merge_check.h"
#include "table_text.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

/* 2026-05-04T12:00:00Z */
#define SAVED_MS UINT64_C(1777896000000)

/* `asks` has each conflict as "POINTER<ANSWER / ANSWER>", or "file" for one about the whole text. */
struct row {
    const char *base, *a, *b, *merged, *asks;
};

static void describe(const struct st_merged *merged, struct st_buf *out)
{
    for (size_t i = 0; i < merged->conflict_count; i++) {
        const struct st_merge_conflict *c = &merged->conflicts[i];
        if (c->kind == ST_CONFLICT_FILE) {
            st_buf_add_text(out, merged->rejection != NULL ? merged->rejection : "file");
            continue;
        }
        st_buf_add_str(out, c->pointer);
        for (size_t k = 0; k < c->version_count; k++) {
            st_buf_add_text(out, k == 0 ? "<" : " / ");
            table_add(out, c->versions[k].answer);
        }
        st_buf_add_char(out, '>');
    }
}

static bool merges_as(struct st_merge_input input, const struct row *row)
{
    ST_AUTO(st_arena_reset) struct st_arena arena = {0};
    input.texts[ST_BASE] = table_text(&arena, row->base);
    input.texts[ST_A] = table_text(&arena, row->a);
    input.texts[ST_B] = table_text(&arena, row->b);
    input.saved_ms[ST_A] = input.saved_ms[ST_B] = SAVED_MS;
    ST_AUTO(st_merged_release) struct st_merged merged = st_text_merge(&input);
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new(), asks = st_buf_new();
    table_add(&text, merged.text);
    describe(&merged, &asks);
    bool is_right =
        strcmp(st_buf_text(&text), row->merged) == 0 && strcmp(st_buf_text(&asks), row->asks) == 0;
    if (!is_right)
        print_error("base %s\n   a %s\n   b %s\n got %s\nasks %s\n\n", row->base, row->a, row->b,
                    st_buf_text(&text), st_buf_text(&asks));

    /* Which save is the later one decides no question. */
    input.texts[ST_A] = input.texts[ST_B];
    input.texts[ST_B] = table_text(&arena, row->a);
    ST_AUTO(st_merged_release) struct st_merged swapped = st_text_merge(&input);
    bool asks_alike = swapped.conflict_count == merged.conflict_count &&
                      (swapped.rejection == NULL) == (merged.rejection == NULL);
    if (!asks_alike)
        print_error("with the sides swapped: %s\n%.*s\n", row->a, (int)swapped.text.n,
                    swapped.text.p);
    return is_right && asks_alike;
}

static void check_rows(struct st_merge_input how, const struct row *rows, size_t count)
{
    size_t wrong_count = 0;
    for (size_t i = 0; i < count; i++)
        wrong_count += !merges_as(how, &rows[i]);
    assert_int_equal(wrong_count, 0);
}

#define CHECK_WITH(rows, ...)                                                                      \
    check_rows((struct st_merge_input){__VA_ARGS__}, rows, sizeof(rows) / sizeof *(rows))
/* Stored saves keep their text, so the earlier rules stay. */
#define CHECK_FIRST(format, rows)   CHECK_WITH(rows, format, .rules = ST_RULES_FIRST)
#define CHECK_SECOND(format, rows)  CHECK_WITH(rows, format, .rules = ST_RULES_SECOND)
#define CHECK_CURRENT(format, rows) CHECK_WITH(rows, format, .rules = ST_RULES_CURRENT)
#define CHECK_EARLIER(format, rows) (CHECK_FIRST(format, rows), CHECK_SECOND(format, rows))
#define CHECK_ROWS(format, rows)    (CHECK_EARLIER(format, rows), CHECK_CURRENT(format, rows))
#define CHECK_INDEPENDENT(format, rows)                                                            \
    CHECK_WITH(rows, format, .rules = ST_RULES_CURRENT, .are_independent = true)

static void test_additions_keep_their_parents_and_stay_whole(void **state)
{
    (void)state;
    static const struct row rows[] = {
        {"- a|- b", "- b|- c", "- a|- b|- d", "- b|- c|- d", ""},
        {"- paper", "- paper|- disk", "- paper|  - approved", "- paper|  - approved|- disk", ""},
        {"## S|- s", "## S|- s||## T|- t", "## S|- s|- b", "## S|- s|- b||## T|- t", ""},
        {"# D|- s", "# D|- s|- a|## X|- x", "# D|- s|- b|## Y|- y",
         "# D|- s|- a|- b|## Y|- y|## X|- x", ""},
        {"## S|- s", "## S|- s|- a|## X", "## S|- s|- b", "## S|- s|- b|- a|## X", ""},
        {"Open:|- s", "Open:|- s|Done:|- a", "Open:|- s|- b", "Open:|- s|- b|Done:|- a", ""},
        {"- s", "- s|Done:|- a", "- s|- b", "- s|- b|Done:|- a", ""},
        {"# R||paper", "# R||paper||disk", "# R||paper|approved", "# R||paper|approved||disk", ""},
        {"- s", "- s|- 9:00|- done", "- s|- 9:30|- done", "- s|- 9:00|- done|- 9:30|- done", ""},
        {"- s", "- s|- mail|- 2 new", "- s|- mail|- 5 new", "- s|- mail|- 2 new|- mail|- 5 new",
         ""},
        {"# T|- o", "# T|## A|- a", "# T|- o|- b", "# T|- b|## A|- a", ""},
        {"# T|## O|---|end", "# T|## A", "# T|## O|---|end|### B", "# T|### B|## A", ""},
        {"- s", "- s|- milk", "- s|- milk|- tea", "- s|- milk|- tea", ""},
        {"## S", "## S||## N|- x", "## S||## N|- x|- y", "## S||## N|- x|- y", ""},
        {"# T||- s", "# T||- a|- s", "# T||- b|- s", "# T||- a|- b|- s", ""},
        {"## A|- a|## B|- b", "## B|- b|## A|- a", "## A|- a|## B|- b|- c", "## B|- b|- c|## A|- a",
         ""},
        {"## M|Ida|## M|Olaf", "## M|Olaf|seen", "## M|Ida|## M|Olaf|paid", "## M|Olaf|seen|paid",
         ""},
        {"!a!b!|!-!-!|!1!2!", "!a!b!|!-!-!|!1!2!||end", "!a!b!|!-!-!|!1!2!|!3!4!",
         "!a!b!|!-!-!|!1!2!|!3!4!||end", ""},
        {"x", "x|```|# a|```", "x|```|# b|```", "x|```|# a|```|```|# b|```", ""},
        {"# T||- s", "# T||- a|- s", "# T||b||- s", "# T||- a||b||- s", ""},
        {"- s|- ok", "- a|- ok|- s|  - x|- ok|- b|- ok", "- s|- ok|- c",
         "- a|- ok|- s|  - x|- ok|- b|- ok|- c", ""},
        {"- s 1", "- s 1|- a", "- s 2|- b", "- s 2|- b|- a", ""},
    };
    CHECK_ROWS(ST_FORMAT_MARKDOWN, rows);
}

static void test_separators(void **state)
{
    (void)state;
    static const struct row rows[] = {
        {"a|§|b|§|c", "a|§|c", "a|§|b", "a", ""},
        {"a|§|b|ok|§|c|ok|§|d", "b|ok|§|d", "a|§|b|ok|§|d", "b|ok|§|d", ""},
        {"a|§|b|§|c", "a|§|x|more", "a|§|b|§|y|§|c", "a|§|x|more|§|y", ""},
        {"a|§|one|more", "a|§|uno|more", "a|§|eins|more", "a|§|uno|eins|more", "<uno / eins>"},
        {"a|§|one|more", "a", "a|§|uno|more", "a|§|uno", "< / uno|more>"},
        {"a 1|ok|§|b 1|ok|§|c 1|ok", "a 2|ok|§|b 2|ok|§|c 1|ok", "a 1|ok|§|b 2|ok|§|c 2|ok",
         "a 2|ok|§|b 2|ok|§|c 2|ok", ""},
        {"", "a|§|b|more", "c|§|d|more", "a|§|b|more|§|c|§|d|more", ""},
        {"a|§|b|§|c", "b|§|c", "a|§|c", "c", ""},
        {"a", "a|§|x", "a|§|y", "a|§|x|§|y", ""},
        {"a|§|b", "x|§|a|§|b", "y|§|a|§|b", "x|§|y|§|a|§|b", ""},
        {"a|§|b", "x|§|a|§|b", "b", "x|§|b", ""},
        {"a|§|b", "a", "a|§|b|§|c", "a|§|c", ""},
        {"a|§|b", "a|§|b|§|c", "a|§|b|more", "a|§|b|more|§|c", ""},
        {"a|§|one", "a|§|uno", "a|§|eins", "a|§|uno|§|eins", "<uno / eins>"},
        {"one|§|b", "uno|§|b", "eins|§|b", "uno|§|eins|§|b", "<uno / eins>"},
        {"a|§|paper", "a", "a|§|paper|approved", "a|§|approved", "< / paper|approved>"},
        {"a|§|paper", "a|§|disk", "a|§|paper|approved", "a|§|disk|§|approved",
         "< / paper|approved>"},
        {"## S", "## S|---|## A", "## S|---|## B", "## S|---|## A|---|## B", ""},
        {"## S||---", "## S||---||## A||---", "## S||---||## B||---",
         "## S||---||## A||---||## B||---", ""},
        {"# T", "# T||## A||---", "# T||## B||---", "# T||## A||---|## B||---", ""},
        {"## S|- s|---|end", "## S|- s|## A|---|end", "## S|- s|## B|---|end 2",
         "## S|- s|## A|## B|---|end 2", ""},
        {"top||---||o", "top||---||a||o", "top||---||b||o", "top||---||a||b||o", ""},
        {"## S|---|a|b", "## S|---|b", "## S|- s|---|a|b", "## S|- s|---|b", ""},
        {"p||a|b|c", "p||b|c", "p||a|c", "p||c", ""},
    };
    CHECK_ROWS(ST_FORMAT_MARKDOWN, rows);
}

static void test_changes_of_one_entry(void **state)
{
    (void)state;
    static const struct row rows[] = {
        {"one|two|three", "uno|two|three", "one|due|three", "uno|due|three", ""},
        {"one", "uno", "one|two", "uno|two", ""},
        {"- on Monday", "- on Wednesday", "- on Friday", "- on Wednesday|- on Friday",
         "<- on Wednesday / - on Friday>"},
        {"a|b", "a", "a|B", "a|B", "< / B>"},
        {"a|b|c", "c", "a", "", ""},
        {"- [ ] a|- [ ] b|- [ ] c", "- [x] a|- [x] b|- [ ] c", "- [ ] a|- [x] b|- [x] c",
         "- [x] a|- [x] b|- [x] c", ""},
        {"a|b|c", "A|B|c", "a|B|C", "A|B|C", ""},
        {"pay the rent|z", "pay the rent now|call Ida|z", "pay the rent now|call Ida|pay the tax|z",
         "pay the rent now|call Ida|pay the tax|z", ""},
        {"1. build|2. test|3. ship", "1. lint|2. build|3. test|4. ship",
         "1. build|2. test|3. review|4. ship", "1. lint|2. build|3. test|3. review|4. ship", ""},
        {"!a!|!-!|!1!", "!b!|!-!|!1!", "!c!|!-!|!1!|!2!", "!c!|!-!|!1!|!2!", "<!b!|!-! / !c!|!-!>"},
        {"## T|## D|- x", "## T|- x", "## T|## D|- x|- y", "## T|- x|## D|- y", "< / ## D|- y>"},
        {"x|y", "a|b", "c|d", "a|b|c|d", "<a|b / c|d>"},
        {"a|z", "A|z", "A|more|z", "A|more|z", ""},
        {"- [ ] a", "- [x] a", "- [ ] a|  - remark", "- [x] a|  - remark", ""},
        {"- [ ] a b", "- [x] a b", "- [ ] a b c", "- [x] a b|- [ ] a b c",
         "<- [x] a b / - [ ] a b c>"},
        {"- paper", "- disk", "- paper|  - approved", "- disk|- paper|  - approved",
         "<- disk|  - approved / - paper|  - approved / - disk|- paper|  - approved>"},
        {"## S|- s|## Z", "## Z", "## S|- s|- b|## Z", "## S|- b|## Z", "< / ## S|- s|- b>"},
        {"## S|- s|- t|## Z", "## Z", "## S|- s|## Z", "## Z", ""},
        {"## At 1|- s", "## At 2|- s", "## At 3|- s|- b", "## At 2|## At 3|- s|- b",
         "<## At 2 / ## At 3>"},
        {"## O|o|paid", "## A|a|paid", "## B|b", "## A|a|paid|## B|b", "<## A|a|paid / ## B|b>"},
        {"## (1)|- s|- t", "## (2)|- a|- s|- t", "## (2)|- b|- s", "## (2)|- a|- b|- s", ""},
        {"# Paper|## N|- n", "# Disk|## N|- n", "# Paper|## N|- n|- approved",
         "# Disk|## N|- n|- approved", "<# Disk / # Paper>"},
        {"```|a|b|```", "```|A|b|```", "```|a|B|```", "```|A|b|```|```|a|B|```",
         "<```|A|b|``` / ```|a|B|```>"},
        {"at 1 on a|at 1 on b", "at 2 on a|at 1 on b", "at 2 on b", "at 2 on a|at 2 on b",
         "<at 2 on a / at 2 on b>"},
    };
    CHECK_ROWS(ST_FORMAT_MARKDOWN, rows);
}

static void test_a_move_is_a_change(void **state)
{
    (void)state;
    static const struct row rows[] = {
        {"## R|- [ ] pay rent|## D|## E", "## R|## D|- [ ] pay rent @ann|## E",
         "## R|## D|## E|- [x] pay rent", "## R|## D|- [ ] pay rent @ann|## E|- [x] pay rent",
         "<- [ ] pay rent @ann / - [x] pay rent>"},
        {"## R|- x|## D", "## R|## D|- x", "## R|## D", "## R|## D|- x", "<- x / >"},
        {"## R|- x y|## D", "## R|## D|- x y", "## R|- x y z|## D", "## R|- x y z|## D|- x y",
         "<- x y / - x y z>"},
        {"## R|- x|## D", "## R|## D|- x", "## R|- x|  - ok|## D", "## R|- x|  - ok|## D|- x",
         "<- x / - x|  - ok>"},
        {"## R|- a|- b|- c|## D", "## R|- c|## D|- a|- b", "## R|- a|## D|- b|- c",
         "## R|## D|- a|- b|- c", ""},
        {"## R|- a|- b|## D", "## R|- b|## D|- a", "## R|- a|## D|- b", "## R|## D|- a|- b", ""},
        {"- a|- b|- c", "- c|- a|- b", "- a|- b", "- c|- a|- b", "<- c / >"},
        {"- 9 all is ok|- 10 all is ok", "- 10 all is ok|- 11 all is ok",
         "- 10 all is ok|- 12 all is ok", "- 10 all is ok|- 11 all is ok|- 12 all is ok", ""},
        {"## A|- ok|## B|- ok|  - x|## C", "## A2|- ok|## B|- ok|  - x|## C|- a",
         "## A2|- ok|## B|- ok|  - x|## C|- b|  - ok",
         "## A2|- ok|## B|- ok|  - x|## C|- a|- b|  - ok", ""},
        {"- ok|## S|- s", "## S|- s|  - a|  - ok", "## S|- s|  - b|  - ok",
         "## S|- s|  - a|  - ok|  - b|  - ok", "<  - ok /   - ok>"},
    };
    CHECK_ROWS(ST_FORMAT_MARKDOWN, rows);
}

#define TEN "- 0|- 1|- 2|- 3|- 4|- 5|- 6|- 7|- 8|- 9"

static void test_first_texts(void **state)
{
    (void)state;
    static const struct row rows[] = {
        {"", "# T|- a|## S|- s", "# T|- b", "# T|- b|- a|## S|- s", ""},
        {"", "# D|## M|9:00||Ida|keys||yes", "# D|## M|9:30||Ida|loan||no",
         "# D|## M|9:00||Ida|keys||yes|## M|9:30||Ida|loan||no", ""},
        {"", "# D|## M|keys|## Say|yes", "# D|## M|loan|## Say|no",
         "# D|## M|keys|## Say|yes|## M|loan|## Say|no", ""},
        {"", "# D||Ida|keys", "# D||Ida|loan", "# D||Ida|keys||Ida|loan", ""},
        {"", "- 7|  - paid", "- 8|  - paid", "- 7|  - paid|- 8|  - paid", ""},
        {"", "one|two|a", "one|two|b", "one|two|a|b", ""},
        {"", "- a|- c", "- a|- b|- c|- d", "- a|- b|- c|- d", ""},
        {"", "- x|- 1|- 2", "- y|- 1|- 2", "- x|- 1|- 2|- y|- 1|- 2", "file"},
        {"", "- x|" TEN, "- y|" TEN, "- x|- y|" TEN, "file"},
        {"", "# D||- a", "- b", "# D||- a||- b", ""},
        {"", "## B", "# D|## A", "# D|## B|## A", ""},
        {"", "a|§|b", "c|§|d", "a|§|b|§|c|§|d", ""},
    };
    CHECK_ROWS(ST_FORMAT_MARKDOWN, rows);
}

static void test_notes_from_one_template(void **state)
{
    (void)state;
    static const struct row rows[] = {
        {"", "# D||## T||- a||## N||## R||How?", "# D||## T||## N||- b||## R||How?",
         "# D||## T||- a||## N||- b||## R||How?", ""},
        {"", "## T|- a|## N|- c", "## T|- b|## N|- d", "## T|- a|- b|## N|- c|- d", ""},
        {"", "# X|a|# Y|b|# Z|c", "# X|d|# Y|e|# Z|f", "# X|a|d|# Y|b|e|# Z|c|f", ""},
        {"", "## D|### T|- a|### N", "## D|### T|### N|- b", "## D|### T|- a|### N|- b", ""},
        {"", "## T|## A|a|## N", "## T|- b|## B|b|## N", "## T|- b|## B|b|## A|a|## N", ""},
        {"", "---|k: a|---|## T|- a|## N", "---|k: a|---|## T|## N|- b",
         "---|k: a|---|## T|- a|## N|- b", ""},
        {"", "# D|### Q|#### L|- a|# N|- ", "# D|### Q|#### L|- |# N|- b",
         "# D|### Q|#### L|- a|# N|- b", ""},
        {"", "## T|## N|### M|- a", "## T|## N|### M|- b", "## T|## N|### M|- a|- b", ""},
        {"", "# Monday|## T|- a|## N", "# Notes of Monday|## T|## N|- b",
         "# Notes of Monday|## T|- a|## N|- b", ""},
        {"", "# Monday, 4 May|## T|- a|## N", "# Monday|## T|- b|## N",
         "# Monday, 4 May|## T|- a|- b|## N", ""},
        /* What the template has in a section appears once. */
        {"", "## T|Why?||- a|## N", "## T|Why?||- b|## N", "## T|Why?||- a||- b|## N", ""},
        {"", "## T|- a||```q|x|```|## N", "## T|- b||```q|x|```|## N",
         "## T|- a||- b||```q|x|```|## N", ""},
        {"", "# D|## T|## N|a||---|up", "# D|## T|## N|b||---|up", "# D|## T|## N|a|b||---|up", ""},
        {"", "## H|- [x] run|- [ ] read|## N|a", "## H|- [ ] run|- [x] read|## N",
         "## H|- [x] run|- [x] read|## N|a", ""},
        {"", "## H|- a|- [ ] run|## N", "## H|- b|- [x] run|## N", "## H|- a|- b|- [x] run|## N",
         ""},
        {"", "## H|Mood: ok|Sleep:|## N|- ", "## H|Mood:|Sleep: 7|## N|- b",
         "## H|Mood: ok|Sleep: 7|## N|- b", ""},
        {"", "## H|" TEN "|## T|- a|## N", "## H|" TEN "|## T|- b|## N|- c",
         "## H|" TEN "|## T|- a|- b|## N|- c", ""},
        {"", "## T|- 1|## N", "## T|- 10|## N", "## T|- 1|- 10|## N", ""},
        /* Entries stay whole, with their equal lines. */
        {"", "## T|## N|- a|- ok", "## T|## N|- b|- ok", "## T|## N|- a|- ok|- b|- ok", ""},
        {"", "## T|- c|## N|- a|- ok|## R|How?", "## T|- d|## N|- b|- ok|## R|How?",
         "## T|- c|- d|## N|- a|- ok|- b|- ok|## R|How?", ""},
        {"", "## T|## N||Ida|keys", "## T|## N||Ida|loan", "## T|## N||Ida|keys||Ida|loan", ""},
        {"", "## T|## N|- mail|  - 3", "## T|## N|- mail|  - 5",
         "## T|## N|- mail|  - 3|- mail|  - 5", ""},
        {"", "## T|## N|### M|a|ok", "## T|## N|### W|b|ok", "## T|## N|### M|a|ok|### W|b|ok", ""},
        /* Two versions of a document have no template. */
        {"", "## A|a|## B|x|" TEN, "## A|a|## B|y|" TEN, "## A|a|## B|x|y|" TEN, "file"},
    };
    static const struct row stored[] = {
        {"", "## T|- a|## N|- c", "## T|- b|## N|- d", "## T|- a|## N|- c|## T|- b|## N|- d", ""},
    };
    CHECK_CURRENT(ST_FORMAT_MARKDOWN, rows);
    CHECK_EARLIER(ST_FORMAT_MARKDOWN, stored);
}

static void test_two_drafts_of_one_text(void **state)
{
    (void)state;
    static const struct row rows[] = {
        {"s", "s|" TEN "|- a", "s|" TEN "|- b", "s|" TEN "|- a|" TEN "|- b",
         "<" TEN "|- a / " TEN "|- b>"},
        {"## 8|" TEN, "## 8|" TEN "|## A|" TEN, "## 8|" TEN "|## B|" TEN,
         "## 8|" TEN "|## A|" TEN "|## B|" TEN, ""},
        {"use the key", "ask Ida now|use the new key", "ask Ida later|use the new key",
         "ask Ida now|ask Ida later|use the new key", "<ask Ida now / ask Ida later>"},
        {"# T|a|b", "c", "d", "c|d", "<c / d>"},
        {"## old plan", "## A|## new plan", "## B|## new plan", "## A|## B|## new plan",
         "<## A / ## B>"},
    };
    CHECK_ROWS(ST_FORMAT_MARKDOWN, rows);
}

static void test_front_matter(void **state)
{
    (void)state;
    static const struct row rows[] = {
        {"# R", "---|t: r|at: 1|---||# R", "---|t: r|at: 2|x: y|---||# R",
         "---|t: r|at: 2|x: y|---||# R", "<at: 1 / at: 2>"},
        {"# R", "top|# R", "---|t: r|---|# R", "---|t: r|---|top|# R", ""},
        {"---|saved: 2026-05-04T09:00:00Z|---|a", "---|saved: 2026-05-04T11:00:00Z|---|a|b",
         "---|saved: 2026-05-04T10:00:00Z|---|a|c", "---|saved: 2026-05-04T11:00:00Z|---|a|b|c",
         ""},
        {"", "---|a: 1|---|# D|- a", "---|b: 1|---|# D|- b", "---|a: 1|b: 1|---|# D|- a|- b", ""},
    };
    CHECK_ROWS(ST_FORMAT_MARKDOWN, rows);
}

#define AT(hour) "2026-05-04 " hour ":00"

static void test_front_matter_may_have_any_keys(void **state)
{
    (void)state;
    static const struct row rows[] = {
        {"---|date modified: " AT("08") "|---|a", "---|date modified: " AT("11") "|---|a|b",
         "---|date modified: " AT("10") "|---|a|c", "---|date modified: " AT("11") "|---|a|b|c",
         ""},
        {"---|my k: 0|---", "---|my k: 1|---", "---|my k: 2|---", "---|my k: 2|---",
         "<my k: 1 / my k: 2>"},
        {"---||# why|'a b': 0|---", "---||# why|'a b': 1|---", "---||# why|'a b': 2|---",
         "---||# why|'a b': 2|---", "<'a b': 1 / 'a b': 2>"},
        {"x", "---|my tags:|- a|---|x", "---|my tags:|- a|due on: 1|---|x",
         "---|my tags:|- a|due on: 1|---|x", ""},
        {"", "---|created: " AT("09") "|---|a", "---|created: " AT("08") "|---|b",
         "---|created: " AT("09") "|---|a|b", ""},
        {"---|k: 0|...|a", "---|k: 1|...|a", "---|k: 2|...|a", "---|k: 2|...|a", "<k: 1 / k: 2>"},
        /* Prose between two rules is none. */
        {"---|Ida said: no|a||b|---|c", "---|Ida said: no|x||b|---|c",
         "---|Ida said: no|a||y|---|c", "---|Ida said: no|x||y|---|c", ""},
    };
    static const struct row stored[] = {
        {"---|my k: 0|---", "---|my k: 1|---", "---|my k: 2|---", "---|my k: 1|---|my k: 2|---",
         "<my k: 1 / my k: 2>"},
        {"", "---|created: " AT("09") "|---", "---|created: " AT("08") "|---",
         "---|created: " AT("08") "|---", "<created: " AT("09") " / created: " AT("08") ">"},
    };
    CHECK_CURRENT(ST_FORMAT_MARKDOWN, rows);
    CHECK_EARLIER(ST_FORMAT_MARKDOWN, stored);
}

/* Whether changes of two keys merge in an object that lies so many levels deep. */
static bool merges_at_depth(size_t depth, uint64_t rules)
{
    const char *const members[] = {"\"a\":0,\"b\":0", "\"a\":1,\"b\":0", "\"a\":0,\"b\":1",
                                   "\"a\":1,\"b\":1"};
    ST_AUTO(st_arena_reset) struct st_arena arena = {0};
    struct st_str texts[4];
    for (size_t i = 0; i < 4; i++) {
        ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
        for (size_t level = 1; level < depth; level++)
            st_buf_add_text(&text, "{\"k\":");
        st_buf_printf(&text, "{%s", members[i]);
        for (size_t level = 0; level < depth; level++)
            st_buf_add_char(&text, '}');
        texts[i] = table_text(&arena, st_buf_text(&text));
    }

    struct st_merge_input input = {ST_FORMAT_JSON, .texts = {texts[0], texts[1], texts[2]},
                                   .rules = rules};
    ST_AUTO(st_merged_release) struct st_merged merged = st_text_merge(&input);
    return merged.conflict_count == 0 && st_str_equal(merged.text, texts[3]);
}

static void test_json_merges_to_the_depth_of_the_manual(void **state)
{
    (void)state;
    assert_true(merges_at_depth(128, ST_RULES_CURRENT));
    assert_true(merges_at_depth(60, ST_RULES_SECOND));
    assert_false(merges_at_depth(70, ST_RULES_SECOND));
}

static void test_json(void **state)
{
    (void)state;
    static const struct row rows[] = {
        {"{'a':1}", "{'a':1,'b':1.50}", "{'a':1,'c':1e400}", "{'a':1,'b':1.50,'c':1e400}", ""},
        {"{'n':{'x':1,'y':1}}", "{'n':{'x':2,'y':1}}", "{'n':{'x':1}}", "{'n':{'x':2}}", ""},
        {"{'a':1,'b':1}", "{'b':1}", "{'a':1}", "{}", ""},
        {"{'a':1,'b':1}", "{'a':2,'b':1}", "{|\t'b': 1,|\t'a': 1|}", "{|\t'b': 1,|\t'a':2|}", ""},
        {"{}", "{'é😀':1}", "{'\\u00e9\\ud83d\\ude00':1,'b':2}", "{'é😀':1,'b':2}", ""},
        {"{'l': []}", "{'l': [|  'a'|]}", "{'l': [|  'b'|]}", "{'l': [|  'a',|  'b'|]}", ""},
        {"{'a/b':{'c':0}}", "{'a/b':{'c':1}}", "{'a/b':{'c':2}}", "{'a/b':{'c':2}}",
         "/a~1b/c<1 / 2>"},
        {"{'a':0}", "{'a':1}", "{}", "{}", "/a<1 / >"},
        {"[1, 2]", "[2, 3]", "[1, 2, 4]", "[2, 3, 4]", ""},
        {"['a']", "['a','b','c']", "['a','c','d']", "['a','b','c','d']", ""},
        {"{'l':[0]}", "{'l':[1]}", "{'l':[2]}", "{'l':[2]}", "/l<[1] / [2]>"},
        {"[0,0]", "[1,0]", "[0,1]", "[0,1]", "<[1,0] / [0,1]>"},
        {"[{'id':1},{'id':2}]", "[{'id':2,'a':1}]", "[{'id':1},{'id':2,'b':1}]",
         "[{'id':2,'a':1,'b':1}]", ""},
        {"[{'do':'mail','s':0}]", "[{'do':'rent','s':0}]", "[{'do':'mail','s':1}]",
         "[{'do':'mail','s':1}]", "<[{'do':'rent','s':0}] / [{'do':'mail','s':1}]>"},
        {"{'c':{'id':7,'s':0}}", "{'c':{'id':8,'s':0}}", "{'c':{'id':7,'s':1}}",
         "{'c':{'id':7,'s':1}}", "/c<{'id':8,'s':0} / {'id':7,'s':1}>"},
        {"[]", "[{'id':2,'do':'milk','ok':1}]", "[{'id':2,'do':'drop'}]", "[{'id':2,'do':'drop'}]",
         "<[{'id':2,'do':'milk','ok':1}] / [{'id':2,'do':'drop'}]>"},
        {"{}", "{'2':{'do':'milk','ok':1}}", "{'2':{'do':'drop'}}", "{'2':{'do':'drop'}}",
         "/2<{'do':'milk','ok':1} / {'do':'drop'}>"},
        {"{}", "{'d':{'mail':1}}", "{'d':{'disk':2}}", "{'d':{'mail':1,'disk':2}}", ""},
        {"", "{'s':['ida']}", "{'s':['olaf']}", "{'s':['ida','olaf']}",
         "/s<['ida'] / ['olaf'] / ['ida','olaf']>"},
        {"{'l':0}", "{'l':[1,'a',2]}", "{'l':[1,'b',2]}", "{'l':[1,'a',2,'b']}",
         "/l<[1,'a',2] / [1,'b',2] / [1,'a',2,'b']>"},
        {"{}", "{'7':{'do':1}}", "{'7':{'ok':1}}", "{'7':{'ok':1}}", "/7<{'do':1} / {'ok':1}>"},
        {"", "{'e':[{'a':1}]}", "{'e':[{'b':1}]}", "{'e':[{'a':1},{'b':1}]}", ""},
        {"{'r':['x'],'d':[],'e':[]}", "{'r':[],'d':['x'],'e':[]}", "{'r':[],'d':[],'e':['x']}",
         "{'r':[],'d':[],'e':['x']}", "<{'r':[],'d':['x'],'e':[]} / {'r':[],'d':[],'e':['x']}>"},
        {"{|'a': 1|}", "{|'a': 1|}|broken", "{|'b': 1,|'a': 1|}", "{|'b': 1,|'a': 1|}|broken", ""},
    };
    CHECK_ROWS(ST_FORMAT_JSON, rows);
}

static void test_timestamps(void **state)
{
    (void)state;
    static const struct row rows[] = {
        {"{'run':'2026-05-04T09:00Z'}", "{'run':'2026-05-04T13:00+02:00'}",
         "{'run':'2026-05-04T10:00:00.5Z'}", "{'run':'2026-05-04T13:00+02:00'}", ""},
        {"{'run':1777800000}", "{'run':1777890000}", "{'run':1777880000}", "{'run':1777890000}",
         ""},
        {"{'run':null}", "{'run':1777890000}", "{'run':1777880000}", "{'run':1777890000}", ""},
        {"{'run':0}", "{'run':1777880000000}", "{'run':1777890000000}", "{'run':1777890000000}",
         ""},
        {"{'run':1777800000}", "{'run':1777896001}", "{'run':1777880000}", "{'run':1777880000}",
         "/run<1777896001 / 1777880000>"},
        {"{'run':1777800000}", "{'run':1777890000}", "{'run':1777700000}", "{'run':1777700000}",
         "/run<1777890000 / 1777700000>"},
        {"{'run':'2026-05-01'}", "{'run':'2026-05-03'}", "{'run':'2026-05-02'}",
         "{'run':'2026-05-02'}", "/run<'2026-05-03' / '2026-05-02'>"},
        {"{'run':5}", "{'run':7}", "{'run':6}", "{'run':6}", "/run<7 / 6>"},
    };
    CHECK_ROWS(ST_FORMAT_JSON, rows);
}

/* Whether the later of two times wins in a text such as "{'key':%}". */
static bool takes_later_time(const char *form, uint64_t rules)
{
    ST_AUTO(st_arena_reset) struct st_arena arena = {0};
    const char *const times[] = {"1777800000", "1777890000", "1777880000"};
    struct st_merge_input input = {ST_FORMAT_JSON, .saved_ms = {0, SAVED_MS, SAVED_MS},
                                   .rules = rules};
    for (int text = 0; text < ST_TEXT_COUNT; text++) {
        ST_AUTO(st_buf_release) struct st_buf row = st_buf_new();
        struct st_str rest = st_str_of(form);
        st_buf_add_str(&row, st_take_until(&rest, '%'));
        st_buf_add_text(&row, times[text]);
        st_buf_add_str(&row, rest);
        input.texts[text] = table_text(&arena, st_buf_text(&row));
    }

    ST_AUTO(st_merged_release) struct st_merged merged = st_text_merge(&input);
    assert_null(merged.rejection);
    assert_true(st_str_equal(merged.text, input.texts[merged.conflict_count == 0 ? ST_A : ST_B]));
    return merged.conflict_count == 0;
}

static void test_only_a_stamp_takes_the_later_time(void **state)
{
    (void)state;
    static const struct {
        const char *form;
        bool is_stamp;
    } rows[] = {
        {"{'last_run':%}", true},
        {"{'lastRunAtMs':%}", true},
        {"{'LAST-CHECK':%}", true},
        {"{'updated_at':%}", true},
        {"{'timestamp':%}", true},
        {"{'last_gc':%}", true},
        {"{'lastChecks':{'mail':%}}", true},
        {"{'handled_until':%}", false},
        {"{'cursor':%}", false},
        {"{'t':%}", false},
        {"{'runway':%}", false},
        {"{'last_event_timestamp':%}", false},
        {"{'last_processed_at':%}", false},
        {"{'updatedSince':%}", false},
        {"{'cursor':{'updated_at':%}}", false},
        {"{'last_run':{'until':%}}", false},
        {"{'checks':{'mail':%}}", false},
    };
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        if (takes_later_time(rows[i].form, ST_RULES_CURRENT) != rows[i].is_stamp)
            fail_msg("%s", rows[i].form);
        assert_true(takes_later_time(rows[i].form, ST_RULES_FIRST));
    }
}

static void test_yaml(void **state)
{
    (void)state;
    static const struct row rows[] = {
        {"n: s", "n: s|port: 80", "n: s|port: 90", "n: s|port: 90", "<port: 80 / port: 90>"},
        {"d:|  a: 1", "d:|  a: 1|e:|  a: 1", "d:|  a: 1|  b: 2", "d:|  a: 1|  b: 2|e:|  a: 1", ""},
        {"j: []", "j:|  - a", "j:|  - b", "j:|  - a|  - b", ""},
        {"j:|  - a", "j: []", "j:|  - a|  - b", "j:|  - b", ""},
        {"a: 1|b: 1", "a: 2|b: 1", "b: 1", "a: 2|b: 1", "<a: 2 / >"},
        {"- id: 1|  s: 0|  t: 0", "- id: 1|  s: 1|  t: 0", "- id: 1|  s: 0|  t: 1",
         "- id: 1|  s: 1|  t: 1", ""},
        {"d:|  a: 1", "d:|    a: 1", "d:|  a: 1|  b: 2", "d:|  a: 1|  b: 2",
         "the text is not valid"},
        {"m: 1", "a: &x 1|m: 1|c: *x", "m: 1|b: &x 2", "m: 1|b: &x 2", "an anchor is doubled"},
        {"m: 1", "a: &x 1|m: 1", "a: &x 1|m: 2", "a: &x 1|m: 2", ""},
        {"m: &x 1", "a: &x 1|m: &x 1", "m: &x 1|b: &y 2", "a: &x 1|m: &x 1|b: &y 2", ""},
        {"a: &x 1|b: 1", "b: 1", "a: &x 1|b: *x", "a: &x 1|b: *x", "the text is not valid"},
        {"a: 1|b: 2", "a: 1|# ok|b: 2", "a: 1|x: 5|b: 2", "a: 1|x: 5|# ok|b: 2", ""},
        {"a: 1|b: 2|c: 3", "a: 1|# ok|b: 2|c: 3", "a: 1|c: 3", "a: 1|# ok|b: 2|c: 3", "<b: 2 / >"},
        {"new:|  x: 1|run:|done:", "new:|run:|  x: 1|done:", "new:|run:|done:|  x: 1",
         "new:|run:|  x: 1|done:|  x: 1", "<  x: 1 /   x: 1>"},
        {"do:|- cp|- a|- b", "do:|- cp|- b|- a", "do:|- cp|- a|- c", "do:|- cp|- a|- c",
         "<do:|- cp|- b|- a / do:|- cp|- a|- c>"},
    };
    CHECK_ROWS(ST_FORMAT_YAML, rows);
}

static void test_rows(void **state)
{
    (void)state;
    static const struct row json_lines[] = {
        {"{'a':NaN,'id':1,'b':0}", "{'a':1,'id':1,'b':0}", "{'a':NaN,'id':1,'b':Infinity}",
         "{'a':1,'id':1,'b':Infinity}", ""},
        {"{'e':1}", "{'e':1}|{'e':2}", "{'e':1}|{'e':3}", "{'e':1}|{'e':2}|{'e':3}", ""},
        {"{'id':1,'e':1}", "{'id':1,'e':1}|{'id':1,'e':2}", "{'id':1,'e':1}|{'id':1,'e':3}",
         "{'id':1,'e':1}|{'id':1,'e':2}|{'id':1,'e':3}", ""},
        {"{'id':1,'a':0,'b':0}", "{'id':1,'a':1,'b':0}", "{'id':1,'a':0,'b':1}",
         "{'id':1,'a':1,'b':1}", ""},
        {"{'id':1,'a':0,'b':0}", "{'id':1,'a':1,'b':1}", "{'id':1,'a':2,'b':0}",
         "{'id':1,'a':2,'b':1}", "<{'id':1,'a':1,'b':1} / {'id':1,'a':2,'b':1}>"},
        {"{'id':1}", "{'id':1}|{'id':2,'a':1}", "{'id':1}|{'id':2,'b':1}",
         "{'id':1}|{'id':2,'a':1}|{'id':2,'b':1}", "<{'id':2,'a':1} / {'id':2,'b':1}>"},
    };
    static const struct row csv[] = {
        {"", "day,sum|1,5", "day,sum|2,7", "day,sum|1,5|2,7", ""},
        {"id,s|1,a", "id,s|1,b", "id,s|1,c", "id,s|1,c", "<1,b / 1,c>"},
        {"day,sum|1,5", "sum,day|5,1", "day,sum|1,5|2,7", "day,sum|1,5|2,7",
         "an entry is under parents that no author gave it"},
    };
    CHECK_ROWS(ST_FORMAT_JSON_LINES, json_lines);
    CHECK_ROWS(ST_FORMAT_CSV, csv);
}

/* --- equal changes ---------------------------------------------------------------------------- */

#define TABLE "!a!b!|!-!-!"

static void test_independent_sides_append_two_entries(void **state)
{
    (void)state;
    static const struct row notes[] = {
        {"- s", "- s|- pill", "- s|- pill", "- s|- pill|- pill", ""},
        {"- pill", "- pill|- pill", "- pill|- pill", "- pill|- pill|- pill", ""},
        {"- s", "- s|- a", "- s|- a|- b", "- s|- a|- a|- b", ""},
        {"- s", "- s|- a|  - x", "- s|- a|  - x|  - y", "- s|- a|  - x|- a|  - x|  - y", ""},
        {"# T||s", "# T||s|pill", "# T||s|pill", "# T||s|pill|pill", ""},
        {"s", "s||a|b", "s||a|b", "s||a|b||a|b", ""},
        {"s", "s|§|a", "s|§|a", "s|§|a|§|a", ""},
        {"# T||- s", "# T||- a|- s", "# T||- a|- s", "# T||- a|- a|- s", ""},
        {"- s||end", "- s|- a||end", "- s|- a||end", "- s|- a|- a||end", ""},
        {"## A|- s|## B", "## A|- s|- a|## B", "## A|- s|- a|## B", "## A|- s|- a|- a|## B", ""},
        {"- teh|- s", "- the|- s|- a", "- the|- s|- a", "- the|- s|- a|- a", ""},
        {TABLE "|!1!2!", TABLE "|!1!2!|!3!4!", TABLE "|!1!2!|!3!4!", TABLE "|!1!2!|!3!4!|!3!4!",
         ""},
        {"s", "s|" TEN, "s|" TEN, "s|" TEN "|" TEN, ""},
        /* What introduces the entries appears once. */
        {"- s", "- s||## D||- a", "- s||## D||- a", "- s||## D||- a||- a", ""},
        {"- s", "- s|- a|## D|- b", "- s|- a|## D|- b|- c", "- s|- a|- a|## D|- b|- b|- c", ""},
        {"s", "s||Done:|- a", "s||Done:|- a", "s||Done:|- a|- a", ""},
        {"s", "s||" TABLE "|!1!2!", "s||" TABLE "|!1!2!", "s||" TABLE "|!1!2!|!1!2!", ""},
        {"", "# D||- a", "# D||- a", "# D||- a||- a", ""},
        {"", "# D||- a|- x", "# D||- a|- y", "# D||- a|- x||- a|- y", ""},
    };
    static const struct row csv[] = {
        {"day,sum|1,5", "day,sum|1,5|2,7", "day,sum|1,5|2,7", "day,sum|1,5|2,7|2,7", ""},
        {"", "day,sum|2,7", "day,sum|2,7", "day,sum|2,7|2,7", ""},
        {"id,s|1,a", "id,s|1,a|2,b", "id,s|1,a|2,b", "id,s|1,a|2,b", ""},
    };
    static const struct row json_lines[] = {
        {"{'e':1}", "{'e':1}|{'e':1}", "{'e':1}|{'e':1}", "{'e':1}|{'e':1}|{'e':1}", ""},
        {"{}", "{}|{'e':1}|{'id':1}", "{}|{'e':1}|{'id':1}", "{}|{'e':1}|{'e':1}|{'id':1}", ""},
    };
    static const struct row log[] = {
        {"", "up", "up", "up|up", ""},
        {"1 up|2 up|3 up", "2 up|3 up|4 up", "2 up|3 up|4 up", "2 up|3 up|4 up|4 up", ""},
    };
    CHECK_INDEPENDENT(ST_FORMAT_MARKDOWN, notes);
    CHECK_INDEPENDENT(ST_FORMAT_CSV, csv);
    CHECK_INDEPENDENT(ST_FORMAT_JSON_LINES, json_lines);
    CHECK_INDEPENDENT(ST_FORMAT_LINES, log);
}

/* Both sides turn the base into this text, and so does the merge. */
#define ONCE(base, text)                                                                           \
    {                                                                                              \
        base, text, text, text, ""                                                                 \
    }

static void test_equal_corrections_count_once(void **state)
{
    (void)state;
    static const struct row notes[] = {
        ONCE("- teh", "- the"),
        ONCE("- [ ] a", "- [x] a"),
        ONCE("- s", "- s||"),
        ONCE("- s", "- s||## D"),
        ONCE("- a|- c", "- a|- b|- c"),
        ONCE("a||c", "a||b||c"),
        ONCE("# T|- s", "<-- note -->|# T|- s"),
        ONCE("pay the rent and tax", "pay the rent|and tax"),
        ONCE("- a|- b|- c", "- b|- c|- a"),
        ONCE("## R|- a|## D", "## R|## D|- a"),
        ONCE("## R|- pay the rent|## D", "## R|## D|- pay the rent today"),
        ONCE("- a|- b|- c", "- a|## New|- b|- c"),
        ONCE("## Old|- a", "## New|- a"),
        ONCE("# T", "---|k: v|---|# T"),
        ONCE("s", "s||begin|## Tool|" TEN),
        {"- a|- b|- c", "- b|- c|- a|- d", "- b|- c|- a", "- b|- c|- a|- d", ""},
    };
    static const struct row json[] = {
        ONCE("{'n':1}", "{'n':3}"),
        ONCE("{'n':2}", "{'n':1}"),
        ONCE("{'n':'1'}", "{'n':'2'}"),
        ONCE("{'n':1.5}", "{'n':2.5}"),
        ONCE("{}", "{'n':1}"),
        ONCE("['a']", "['a','b']"),
        ONCE("{|'a':1,", "{|'a':1,|'b'"),
    };
    CHECK_INDEPENDENT(ST_FORMAT_MARKDOWN, notes);
    CHECK_INDEPENDENT(ST_FORMAT_JSON, json);
}

static void test_two_counts_are_a_conflict(void **state)
{
    (void)state;
    static const struct row json[] = {
        {"{'n':41}", "{'n':42}", "{'n':42}", "{'n':42}", "/n<43 / 42>"},
        {"{'a':{'n':-1},'b':0}", "{'a':{'n':0},'b':5}", "{'a':{'n':0},'b':0}",
         "{'a':{'n':0},'b':5}", "/a/n<1 / 0>"},
        {"[{'id':1,'n':9}]", "[{'id':1,'n':10}]", "[{'id':1,'n':10}]", "[{'id':1,'n':10}]",
         "<[{'id':1,'n':11}] / [{'id':1,'n':10}]>"},
        {"7", "8", "8", "8", "<9 / 8>"},
    };
    static const struct row json_lines[] = {
        {"{'id':1,'n':1}", "{'id':1,'n':2}", "{'id':1,'n':2}", "{'id':1,'n':2}",
         "<{'id':1,'n':3} / {'id':1,'n':2}>"},
    };
    CHECK_INDEPENDENT(ST_FORMAT_JSON, json);
    CHECK_INDEPENDENT(ST_FORMAT_JSON_LINES, json_lines);
}

static void test_a_change_that_may_be_carried_counts_once(void **state)
{
    (void)state;
    static const struct row notes[] = {
        {"- s|- t", "- x|- s|- t|- a", "- s|- t|- a", "- x|- s|- t|- a", ""}};
    static const struct row json[] = {{"{'n':1}", "{'n':2,'a':0}", "{'n':2}", "{'n':2,'a':0}", ""}};
    CHECK_ROWS(ST_FORMAT_MARKDOWN, notes);
    CHECK_ROWS(ST_FORMAT_JSON, json);
}

/* --- graphs and tables ------------------------------------------------------------------------ */

#define OF_TYPE(name, type, seen)                                                                  \
    "{'type':'entity','name':'" name "','entityType':'" type "','observations':[" seen "]}"
#define ANN(seen) OF_TYPE("Ann", "person", seen)
#define BOB(seen) OF_TYPE("Bob", "person", seen)
#define KNOWS     "{'type':'relation','from':'Ann','to':'Bob','relationType':'knows'}"

static void test_a_graph_merges_by_name(void **state)
{
    (void)state;
    static const struct row rows[] = {
        {ANN(""), ANN("") "|" BOB("'a','c'"), ANN("") "|" BOB("'c','b'"),
         ANN("") "|" BOB("'a','c','b'"), ""},
        {"", BOB("'a'"), BOB("'b'"), BOB("'a','b'"), ""},
        {BOB("'s'"), BOB("'s','a'"), BOB("'s','b'"), BOB("'s','a','b'"), ""},
        {BOB("'s'"), BOB("'a'"), BOB("'b'"), BOB("'a','b'"), ""},
        {BOB("'s','t'"), BOB("'t','s'"), BOB("'t','b'"), BOB("'t','b'"), ""},
        {BOB("'s','t'"), BOB("'t','s'"), BOB("'s','b'"), BOB("'s','b'"), ""},
        {ANN("'s'") "|" BOB(""), ANN("") "|" BOB("'s'"), ANN("") "|" BOB(""),
         ANN("") "|" BOB("'s'"), ""},
        {ANN(""), ANN("") "|" BOB("") "|" KNOWS, ANN("'b'") "|" KNOWS,
         ANN("'b'") "|" KNOWS "|" BOB(""), ""},
        {ANN(""), ANN("") "|" BOB("'a'"), ANN("") "|" OF_TYPE("Bob", "cat", "'b'"),
         ANN("") "|" OF_TYPE("Bob", "cat", "'a','b'"),
         "<" BOB("'a','b'") " / " OF_TYPE("Bob", "cat", "'a','b'") ">"},
        {ANN("") "|" BOB(""), ANN(""), ANN("") "|" BOB("'b'"), ANN("") "|" BOB("'b'"),
         "< / " BOB("'b'") ">"},
    };
    static const struct row stored[] = {
        {ANN(""), ANN("") "|" BOB("'a'"), ANN("") "|" BOB("'b'"),
         ANN("") "|" BOB("'a'") "|" BOB("'b'"), ""},
    };
    CHECK_CURRENT(ST_FORMAT_JSON_LINES, rows);
    CHECK_INDEPENDENT(ST_FORMAT_JSON_LINES, rows);
    CHECK_FIRST(ST_FORMAT_JSON_LINES, stored);
}

#define NARROW "!a!b!|!-!-!|!1!2!"
#define WIDE   "! a   ! b !|! --- ! - !|! 1   ! 2 !"

static void test_padding_is_no_change_of_a_table(void **state)
{
    (void)state;
    static const struct row rows[] = {
        {NARROW, WIDE "|! 333 ! 4 !", NARROW "|!5!6!", WIDE "|! 333 ! 4 !|!5!6!", ""},
        {NARROW, WIDE, TABLE "|!1!9!", "! a   ! b !|! --- ! - !|!1!9!", ""},
        {NARROW "|!3!4!", WIDE "|! 3   ! 4 !", NARROW, WIDE, ""},
        {NARROW, WIDE "|! 3   ! 4 !", "! a ! b !|!---!---!|! 1 ! 2 !|! 5 ! 6 !",
         WIDE "|! 3   ! 4 !|! 5 ! 6 !", ""},
    };
    static const struct row stored[] = {
        {NARROW, WIDE, NARROW "|!5!6!", NARROW "|!5!6!",
         "an entry is under parents that no author gave it"},
    };
    CHECK_CURRENT(ST_FORMAT_MARKDOWN, rows);
    CHECK_FIRST(ST_FORMAT_MARKDOWN, stored);
}

/* --- the check -------------------------------------------------------------------------------- */

static void must_reject(enum st_format format, struct row row)
{
    ST_AUTO(st_arena_reset) struct st_arena arena = {0};
    const char *const texts[] = {row.base, row.a, row.b};
    struct st_entries trees[ST_TEXT_COUNT];
    bool nothing[100] = {0}, failed = false;
    for (int text = 0; text < ST_TEXT_COUNT; text++)
        trees[text] = st_entries_read(format, table_text(&arena, texts[text]));

    struct st_check_input input = {format, trees, .is_disputed = {nothing, nothing, nothing}};
    const char *rule = st_merge_check(&input, table_text(&arena, row.merged), &failed);
    if (rule == NULL || strstr(rule, row.asks) == NULL)
        fail_msg("%s: %s", row.merged, rule != NULL ? rule : "accepted");
    for (int text = 0; text < ST_TEXT_COUNT; text++)
        st_entries_release(&trees[text]);
}

static void test_the_check_rejects(void **state)
{
    (void)state;
    static const struct row prose[] = {
        {"- p", "- p|- d", "- p|  - ok", "- p|- d|  - ok", "parents"},
        {"- s", "- s|- a", "- s|- b", "- s|- a", "missing"},
        {"- s|- t", "- t", "- s|- t|- b", "- s|- t|- b", "back"},
        {"- s", "- s|- a", "- s|- b", "- s|- a|- b|- a", "doubled"},
        {"s", "s|a|done", "s|b|done", "s|a|b|done", "torn"},
        {"a|§|b|§|c", "a|§|c", "a|§|b", "a|§", "left over"},
        {"a|§|z", "a|§|x|§|z", "a|§|y|§|z", "a|§|x|y|§|z", "grown together"},
    };
    for (size_t i = 0; i < sizeof prose / sizeof *prose; i++)
        must_reject(ST_FORMAT_MARKDOWN, prose[i]);
    must_reject(ST_FORMAT_YAML,
                (struct row){"n: s", "n: s|p: 1", "n: s|p: 2", "n: s|p: 1|p: 2", "key is doubled"});
    must_reject(ST_FORMAT_JSON, (struct row){"[]", "[1]", "[2]", "[1 2]", "not valid"});
    must_reject(ST_FORMAT_JSON, (struct row){"[{'j':1,'s':0}]", "[{'j':2,'s':0}]",
                                             "[{'j':1,'s':1}]", "[{'j':2,'s':1}]", "parents"});
    must_reject(ST_FORMAT_JSON, (struct row){"[]", "[{'id':2,'a':1}]", "[{'id':2,'b':1}]",
                                             "[{'id':2,'a':1,'b':1}]", "fused"});
}

static void test_a_proposal_counts_only_if_it_is_as_good(void **state)
{
    (void)state;
    static const struct {
        const char *a, *b, *proposal;
        bool is_taken;
    } rows[] = {
        {"s|a", "s|b", "s|b|a", true},          {"s|a|c", "s|b", "s|a|b|c", true},
        {"s||a", "s|b", "s||a|b", false},       {"s|a", "s|  b", "s|a|  b", false},
        {"s|a|s", "s|b|s", "s|a|b|s|s", false},
    };
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        ST_AUTO(st_arena_reset) struct st_arena arena = {0};
        struct st_merge_input input = {
            .format = ST_FORMAT_MARKDOWN,
            .texts = {ST_STR("s\n"), table_text(&arena, rows[i].a), table_text(&arena, rows[i].b)},
            .proposal = table_text(&arena, rows[i].proposal)};
        ST_AUTO(st_merged_release) struct st_merged merged = st_text_merge(&input);
        assert_int_equal(st_str_equal(merged.text, input.proposal), rows[i].is_taken);
    }
}

static void test_a_removal_wins_over_the_order_of_a_merge(void **state)
{
    (void)state;
    struct st_merge_input input = {
        .format = ST_FORMAT_MARKDOWN,
        .texts = {ST_STR("- a\n- b\n- c\n"), ST_STR("- b\n- c\n- a\n"), ST_STR("- b\n- c\n")}};
    ST_AUTO(st_merged_release) struct st_merged by_author = st_text_merge(&input);
    assert_int_equal(by_author.conflict_count, 1);

    input.is_order_merged = true;
    ST_AUTO(st_merged_release) struct st_merged by_merge = st_text_merge(&input);
    assert_int_equal(by_merge.conflict_count, 0);
    assert_true(st_str_equal(by_merge.text, input.texts[ST_B]));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_additions_keep_their_parents_and_stay_whole),
        cmocka_unit_test(test_separators),
        cmocka_unit_test(test_changes_of_one_entry),
        cmocka_unit_test(test_a_move_is_a_change),
        cmocka_unit_test(test_first_texts),
        cmocka_unit_test(test_notes_from_one_template),
        cmocka_unit_test(test_two_drafts_of_one_text),
        cmocka_unit_test(test_front_matter),
        cmocka_unit_test(test_front_matter_may_have_any_keys),
        cmocka_unit_test(test_json_merges_to_the_depth_of_the_manual),
        cmocka_unit_test(test_json),
        cmocka_unit_test(test_timestamps),
        cmocka_unit_test(test_only_a_stamp_takes_the_later_time),
        cmocka_unit_test(test_yaml),
        cmocka_unit_test(test_rows),
        cmocka_unit_test(test_independent_sides_append_two_entries),
        cmocka_unit_test(test_equal_corrections_count_once),
        cmocka_unit_test(test_two_counts_are_a_conflict),
        cmocka_unit_test(test_a_change_that_may_be_carried_counts_once),
        cmocka_unit_test(test_a_graph_merges_by_name),
        cmocka_unit_test(test_padding_is_no_change_of_a_table),
        cmocka_unit_test(test_the_check_rejects),
        cmocka_unit_test(test_a_proposal_counts_only_if_it_is_as_good),
        cmocka_unit_test(test_a_removal_wins_over_the_order_of_a_merge),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
