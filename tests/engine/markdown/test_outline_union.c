/* test_outline_union.c - where the pieces of a second text go. */
#include "engine/markdown/outline_union.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>

#include <cmocka.h>

static const struct {
    const char *first, *second, *united;
} rows[] = {
    {"", "", ""},
    {"", "- a\n", "- a\n"},
    {"- a\n- b\n", "- c\n- a\n- d\n", "- a\n- b\n- c\n- d\n"},
    {"## A\n- a\n\n## B\n- b\n", "## A\n- c\n\n## B\n- d\n", "## A\n- a\n- c\n\n## B\n- b\n- d\n"},
    {"## A\n- a\n## B\n", "## A  \n- a \n- b\n", "## A\n- a\n- b\n## B\n"},
    /* The order of the sections differs, and one is new. */
    {"## A\n- a\n## B\n- b\n", "\n## C\n- c\n## B\n- d\n## A\n- e\n",
     "## A\n- a\n- e\n## B\n- b\n- d\n\n## C\n- c\n"},
    {"## A\n- a\n### Old\n- b\n", "## A\n- c\n", "## A\n- a\n- c\n### Old\n- b\n"},
    {"## A\n### Notes\n- a\n## B\n", "## B\n### Notes\n- b\n",
     "## A\n### Notes\n- a\n## B\n### Notes\n- b\n"},
    {"- a\n- b\n", "- a\n  - of a\n- c\n", "- a\n  - of a\n- b\n- c\n"},
    {"## A\n- a\n\nAvoid:\n- b\n", "## A\n- c\n", "## A\n- a\n- c\n\nAvoid:\n- b\n"},
    /* A line without a heading stays above the sections. */
    {"# Memory\n\n- a\n\n## B\n- b\n", "- c\n", "# Memory\n\n- a\n- c\n\n## B\n- b\n"},
    {"## B\n- b\n", "- c\n", "- c\n## B\n- b\n"},
    {"# One\n## A\n- a\n## B\n", "# Two\n## A\n- c\n", "# One\n## A\n- a\n- c\n## B\n# Two\n"},
    {"## A\n- a\n## B\n", "## B\n- a\n", "## A\n- a\n## B\n"},
    {"## A\n## B\n- a\n", "## A\n- a\n## B\n- a\n", "## A\n- a\n## B\n- a\n"},
    {"- a\n  - same\n", "- b\n  - same\n", "- a\n  - same\n- b\n  - same\n"},
    {"| h |\n|---|\n| a |\n\nEnd.\n", "| h |\n|---|\n| b |\n| c |\n",
     "| h |\n|---|\n| a |\n| b |\n| c |\n\nEnd.\n"},
    {"```\na\n```\n", "```\nb\n```\n", "```\na\n```\n```\nb\n```\n"},
    {"- a\n", "- unwanted\n## unwanted\n- unwanted too\n", "- a\n"},
    {"- a\n", "## unwanted\n- b\n", "- a\n## unwanted\n- b\n"},
};

static bool is_wanted(const void *arg, struct st_str piece)
{
    (void)arg;
    return memmem(piece.p, piece.n, "unwanted", strlen("unwanted")) == NULL;
}

static struct st_buf unite(const char *first, const char *second, bool is_prose)
{
    struct st_buf out = st_buf_new();
    struct st_outline_union texts = {st_str_of(first), st_str_of(second), is_prose, is_wanted,
                                     NULL};
    st_outline_unite(&texts, &out);
    assert_false(out.failed);
    return out;
}

static void test_rows(void **state)
{
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        ST_AUTO(st_buf_release) struct st_buf united = unite(rows[i].first, rows[i].second, true);
        assert_string_equal(st_buf_text(&united), rows[i].united);

        /* After a crash, the same texts are combined again. */
        ST_AUTO(st_buf_release) struct st_buf again = unite(rows[i].united, rows[i].second, true);
        assert_string_equal(st_buf_text(&again), rows[i].united);
    }
}

static void test_a_comment_of_an_ignore_file_is_no_heading(void **state)
{
    (void)state;
    ST_AUTO(st_buf_release) struct st_buf united = unite("# a\n*.a\n# b\n", "# a\n!x.a\n", false);
    assert_string_equal(st_buf_text(&united), "# a\n*.a\n# b\n!x.a\n");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_rows),
        cmocka_unit_test(test_a_comment_of_an_ignore_file_is_no_heading),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
