/* test_file_content.c - which names and bytes are shared, how they are stored, and how code is merged. */
#include "api/files/versions/stored_text.h"
#include "engine/core/record.h"
#include "engine/privacy/file_verdict.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

#define COUNT(rows) (sizeof(rows) / sizeof *(rows))
#define MARK        "\xef\xb7\x90"

static void must_return_unchanged(struct st_str bytes)
{
    ST_AUTO(st_buf_release) struct st_buf stored = st_buf_new(), back = st_buf_new();
    st_stored_text_of("a.md", bytes, &stored);
    assert_int_equal(st_value_check(st_buf_str(&stored)), ST_OK);
    assert_false(st_stored_has_pointer(st_buf_str(&stored)));
    st_bytes_unescape(st_buf_str(&stored), &back);
    assert_true(st_str_equal(st_buf_str(&back), bytes));
}

static void test_any_bytes_return_unchanged(void **state)
{
    (void)state;
    static const char alphabet[] = "\0\n\r\033\177\x85\xc2\xef\xb7\x90\xff"
                                   "1b";
    const size_t base = sizeof alphabet - 1;
    for (size_t number = 0; number < base * base * base * base * base; number++) {
        char bytes[5];
        for (size_t i = 0, rest = number; i < sizeof bytes; i++, rest /= base)
            bytes[i] = alphabet[rest % base];
        must_return_unchanged((struct st_str){bytes, sizeof bytes});
    }
    must_return_unchanged(ST_STR(MARK "binary file, 1 bytes, checksum 0123456789abcdef\n"));
}

static enum st_file_refusal refusal_of(const char *path, struct st_str file, bool is_whole)
{
    struct st_file_question question = {is_whole ? ST_TAKEN_BY_WHOLE_DIRECTORY : ST_TAKEN_BY_NAME,
                                        .facts = st_bytes_facts(path, file, is_whole)};
    return st_file_verdict(&question).refusal;
}

static void test_refusals(void **state)
{
    (void)state;
    char *bytes = calloc(ST_BINARY_SIZE_MAX + 1, 1);
    assert_non_null(bytes);
    struct st_str largest = {bytes, ST_BINARY_SIZE_MAX}, larger = {bytes, ST_BINARY_SIZE_MAX + 1};
    assert_int_equal(refusal_of("a.png", largest, true), ST_REFUSAL_NONE);
    assert_int_equal(refusal_of("a.png", larger, true), ST_REFUSAL_SIZE);
    assert_int_equal(refusal_of("a.md", ST_STR("a\0"), true), ST_REFUSAL_NONE);
    assert_int_equal(refusal_of("a.md", ST_STR("a\0"), false), ST_REFUSAL_BINARY);
    assert_int_equal(refusal_of("a.md", ST_STR("\033\xff"), false), ST_REFUSAL_NONE);
    assert_int_equal(refusal_of("a.bin", ST_STR("SQLite format 3\0"), true), ST_REFUSAL_DATABASE);

    struct st_str long_line = {memset(bytes, '\033', 50000), 50000}; /* once it is escaped */
    assert_int_equal(refusal_of("a.js", long_line, true), ST_REFUSAL_NONE);
    assert_int_equal(refusal_of("a.js", long_line, false), ST_REFUSAL_LONG_LINE);
    assert_int_equal(refusal_of("a.json", long_line, true), ST_REFUSAL_NONE);
    assert_int_equal(refusal_of("a.json", long_line, false), ST_REFUSAL_LONG_LINE);
    assert_int_equal(refusal_of("a.md", long_line, true), ST_REFUSAL_LONG_LINE);
    free(bytes);
}

static void test_merges_of_code(void **state)
{
    (void)state;
    static const struct {
        const char *path, *base, *a, *b;
        const char *merged; /* NULL: side B stays, and side A is pending */
    } rows[] = {
        {"a.py", "1\n2\n3\n", "one\n2\n3\n", "1\n2\nthree\n", "one\n2\nthree\n"},
        {"a.py", "1\n2\n3\n", "0\n1\n2\n3\n4\n", "1\n3\n4\n", "0\n1\n3\n4\n"},
        {"a.py", "1\n2\n3\n", "one\n2\n3\n", "1\ntwo\n3\n", NULL},
        {"a.py", "1\n", "1\na\n", "1\nb\n", NULL},
        {"a.py", "1\n2\n", "1\n", "1\n2\n3\n", NULL},
        {"a.py", "", "a\n", "b\n", NULL},
        {"a.py", "1\n}\n}\n2\n", "one\n}\n}\n2\n", "1\n}\n2\n", NULL},
        {"bin/run", "#!/bin/sh\n", "#!/bin/sh\na\n", "#!/bin/sh\nb\n", NULL},
        {"Makefile", "1\n", "1\na\n", "1\nb\n", NULL},
        {"a.log", "1\n", "1\na\n", "1\nb\n", "1\na\nb\n"},
        {"notes", "1\n", "1\na\n", "1\nb\n", "1\na\nb\n"},
        {"a.txt", "1\n" MARK "00\n3\n", "one\n" MARK "00\n3\n", "1\n" MARK "00\nthree\n", NULL},
    };
    for (size_t i = 0; i < COUNT(rows); i++) {
        struct st_merge_input input = {
            .format = st_format_of(rows[i].path),
            .texts = {st_str_of(rows[i].base), st_str_of(rows[i].a), st_str_of(rows[i].b)}};
        input.unit = st_stored_merge_unit(rows[i].path, true, input.texts);
        ST_AUTO(st_merged_release) struct st_merged merged = st_text_merge(&input);

        bool is_clean = rows[i].merged != NULL;
        if (!st_str_equal(merged.text, st_str_of(is_clean ? rows[i].merged : rows[i].b)) ||
            merged.conflict_count != (size_t)!is_clean)
            fail_msg("row %zu gives %.*s", i, (int)merged.text.n, merged.text.p);
        if (!is_clean)
            assert_true(st_str_equal(merged.conflicts[0].versions[0].answer, input.texts[ST_A]));
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_any_bytes_return_unchanged),
        cmocka_unit_test(test_refusals),
        cmocka_unit_test(test_merges_of_code),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
