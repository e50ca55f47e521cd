/* test_file_words.c - the diff of two texts, and an event of a file in words. */
#include "actions/output/file_event_words.h"
#include "actions/output/line_diff.h"
#include "base/util/text_scan.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

/* Each character is a line. */
static struct st_buf as_lines(const char *characters)
{
    struct st_buf text = st_buf_new();
    for (const char *c = characters; *c != '\0'; c++)
        st_buf_printf(&text, "%c\n", *c);
    return text;
}

static void test_hunks_are_those_of_diff(void **state)
{
    (void)state;
    static const struct {
        const char *before, *after, *hunks; /* a bar ends a line */
        size_t added, removed;
    } rows[] = {
        {"", "", "", 0, 0},
        {"abc", "abc", "", 0, 0},
        {"", "a", "@@ -0,0 +1 @@|+a|", 1, 0},
        {"ab", "", "@@ -1,2 +0,0 @@|-a|-b|", 0, 2},
        {"abcdefghi", "abcdXfghi", "@@ -2,7 +2,7 @@| b| c| d|-e|+X| f| g| h|", 1, 1},
        /* Six common lines join two changes, and seven part them. */
        {"abcdef", "XabcdefY", "@@ -1,6 +1,8 @@|+X| a| b| c| d| e| f|+Y|", 2, 0},
        {"abcdefg", "XabcdefgY", "@@ -1,3 +1,4 @@|+X| a| b| c|@@ -5,3 +6,4 @@| e| f| g|+Y|", 2, 0},
    };
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        ST_AUTO(st_buf_release) struct st_buf before = as_lines(rows[i].before);
        ST_AUTO(st_buf_release) struct st_buf after = as_lines(rows[i].after);
        ST_AUTO(st_buf_release) struct st_buf hunks = st_buf_new();
        struct out_diff_size size;
        assert_true(out_line_diff(st_buf_str(&before), st_buf_str(&after), &hunks, &size));
        for (size_t at = 0; at < hunks.n; at++)
            if (hunks.p[at] == '\n')
                hunks.p[at] = '|';

        assert_string_equal(st_buf_text(&hunks), rows[i].hunks);
        assert_int_equal(size.added, rows[i].added);
        assert_int_equal(size.removed, rows[i].removed);
    }
}

static void test_an_edit_is_a_sentence(void **state)
{
    (void)state;
    static const char *const rows[][2] = {
        {"+- one", "added \"- one\""},
        {"-a\n-b", "removed \"a\" and 1 more line"},
        {"-a\n+\n+  b\n+c", "replaced \"a\" with \"b\" and 2 more lines"},
        {"+\"a\": 1", "added '\"a\": 1'"},
        {"+", "added a blank line"},
        {"+\xef\xb7\x90"
         "binary file, 3 bytes",
         "added binary content"},
        {"-\xef\xb7\x90"
         "binary file, 2 bytes\n+\xef\xb7\x90"
         "binary file, 3 bytes",
         "replaced its binary content"},
    };
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        strata_event e = {
            .kind = STRATA_EDIT, .changes = rows[i][0], .changes_size = strlen(rows[i][0])};
        struct out_file_words words = out_file_event_words(&e);
        assert_string_equal(words.verb, "edited");
        assert_string_equal(words.detail, rows[i][1]);
    }
}

static void test_other_events_hide_their_stored_form(void **state)
{
    (void)state;
    static const struct {
        int kind;
        const char *attribute, *value, *verb;
    } rows[] = {
        {STRATA_ADD, "presence", "deleted 896c279107075fa5", "deleted"},
        {STRATA_ADD, "presence", "returned", "restored"},
        {STRATA_ADD, "presence", "anew 7", "added"},
        {STRATA_ADD, "presence", "combined 7", "joined"},
        {STRATA_ADD, "mode", "executable", "made executable"},
        {STRATA_SET, "lines:0123", "kept 0123", "updated"},
    };
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        strata_event e = {
            .kind = rows[i].kind, .attribute = rows[i].attribute, .value = rows[i].value};
        struct out_file_words words = out_file_event_words(&e);
        assert_string_equal(words.verb, rows[i].verb);
        assert_null(strpbrk(words.detail, "0123456789"));
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_hunks_are_those_of_diff),
        cmocka_unit_test(test_an_edit_is_a_sentence),
        cmocka_unit_test(test_other_events_hide_their_stored_form),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
