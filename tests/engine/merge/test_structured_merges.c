/* test_structured_merges.c - merges of JSON by keys, and of prose by entries. */
#include "engine/markdown/outline.h"
#include "engine/merge/json_merge.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

static void must_be(struct st_buf *text, const char *wanted)
{
    assert_string_equal(st_buf_text(text), wanted);
    st_buf_release(text);
}

static void test_json(void **state)
{
    (void)state;
    static const struct {
        const char *base, *a, *b, *merged, *conflicts;
    } rows[] = {
        {"{\"a\":1}", "{\"a\":1,\"b\":1.50}", "{\"a\":1,\"c\":1e400}",
         "{\"a\":1,\"b\":1.50,\"c\":1e400}", ""},
        {"{\"n\":{\"x\":1,\"y\":1}}", "{\"n\":{\"x\":2,\"y\":1}}", "{\"n\":{\"x\":1}}",
         "{\"n\":{\"x\":2}}", ""},
        {"{\"a\":1,\"b\":1}", "{\"b\":1}", "{\"a\":1}", "{}", ""},
        {"{\"a\":1,\"b\":1}", "{\"a\":2,\"b\":1}", "{\n\t\"b\": 1,\n\t\"a\": 1\n}",
         "{\n\t\"b\": 1,\n\t\"a\": 2\n}", ""},
        {"{}", "{\"é😀\":1}", "{\"\\u00e9\\ud83d\\ude00\":1,\"b\":2}", "{\"é😀\":1,\"b\":2}", ""},
        {"{\"a/b\":{\"c\":0}}", "{\"a/b\":{\"c\":1}}", "{\"a/b\":{\"c\":2}}", "{\"a/b\":{\"c\":2}}",
         "/a~1b/c\n"},
        {"{\"a\":0}", "{\"a\":1}", "{}", "{}", "/a\n"},
        {"[1, 2]", "[2, 3]", "[1, 2, 4]", "[2, 3, 4]", ""},
        {"{\"l\":[0]}", "{\"l\":[1]}", "{\"l\":[2]}", "{\"l\":[2]}", "/l\n"},
        {"[{\"x\":0,\"y\":0}]", "[{\"x\":1,\"y\":0}]", "[{\"x\":0,\"y\":1}]", "[{\"x\":1,\"y\":1}]",
         ""},
        {"[{\"id\":1},{\"id\":2}]", "[{\"id\":2,\"a\":1}]", "[{\"id\":1},{\"id\":2,\"b\":1}]",
         "[{\"id\":2,\"a\":1,\"b\":1}]", ""},
        {"", "[1]", "[2]", "[2]", "\n"},
    };
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        struct st_buf out = st_buf_new(), conflicts = st_buf_new();
        st_json_merge(st_str_of(rows[i].base), st_str_of(rows[i].a), st_str_of(rows[i].b),
                      ST_PREFER_B, &out, &conflicts);
        must_be(&out, rows[i].merged);
        must_be(&conflicts, rows[i].conflicts);
    }
}

static void test_outline(void **state)
{
    (void)state;
    static const struct {
        const char *base, *a, *b, *merged;
    } rows[] = {
        {"", "# T\n- a\n## S\n- s\n", "# T\n- b\n", "# T\n- a\n- b\n## S\n- s\n"},
        {"", "Invoice 7\npaid\n", "\nInvoice 8\npaid\n", "Invoice 7\npaid\n\nInvoice 8\npaid\n"},
        {"", "- 7\n  - paid\n", "- 8\n  - paid\n", "- 7\n  - paid\n- 8\n  - paid\n"},
        {"", "## A\n- a\n## B\n", "## B\n- b\n## A\n", "## A\n- a\n## B\n- b\n"},
        {"", "```\n# a\n```\n", "```\n# b\n```\n", "```\n# a\n```\n```\n# b\n```\n"},
        {"- a\n- b\n", "- b\n- c\n", "- a\n- b\n- d\n", "- b\n- c\n- d\n"},
    };
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        struct st_buf out = st_buf_new();
        st_outline_merge(st_str_of(rows[i].base), st_str_of(rows[i].a), st_str_of(rows[i].b), true,
                         &out);
        must_be(&out, rows[i].merged);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(test_json), cmocka_unit_test(test_outline)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
