/* test_text_encoding.c - a mark names the encoding, and nothing else is converted. */
#include "base/util/text_encoding.h"
#include "base/util/text_scan.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

#define BYTES(literal)                                                                             \
    {                                                                                              \
        (literal), sizeof(literal) - 1                                                             \
    }

static void assert_comes_back(struct st_str file, struct st_str text, size_t bad_line)
{
    ST_AUTO(st_buf_release) struct st_buf store = st_buf_new(), again = st_buf_new();
    struct st_text_form form;
    struct st_str decoded = st_text_decode(file, &form, &store);
    assert_int_equal(form.bad_line, bad_line);
    assert_true(bad_line != 0 || st_str_equal(decoded, text));

    st_text_encode(decoded, &form, &again);
    assert_true(st_str_equal(st_buf_str(&again), file));
}

static void a_mark_names_the_encoding(void **state)
{
    static const struct st_str files[] = {
        BYTES("ř😀\n"),
        BYTES("\xef\xbb\xbfř😀\r\n"),
        BYTES("\xff\xfe\x59\x01\x3d\xd8\x00\xde\r\0\n\0"),
        BYTES("\xfe\xff\x01\x59\xd8\x3d\xde\x00"),
        BYTES("\xff\xfe\0\0\x59\x01\0\0\x00\xf6\x01\0\n\0\0\0"),
        BYTES("\0\0\xfe\xff\0\0\x01\x59\0\x01\xf6\x00\0\0\0\r"),
    };
    (void)state;
    for (size_t i = 0; i < sizeof files / sizeof *files; i++)
        assert_comes_back(files[i], ST_STR("ř😀\n"), 0);
}

static void any_other_text_keeps_its_bytes_and_has_a_bad_line(void **state)
{
    static const struct {
        struct st_str file;
        size_t bad_line;
    } cases[] = {
        {BYTES("one\ncaf\xe9\nthree\n"), 2},              /* Windows-1252 */
        {BYTES("one\r\nř\r\n\xf8ip"), 3},                 /* UTF-8, and then Windows-1250 */
        {BYTES("one\rcaf\xe9\r"), 2},                     /* lines that end with CR */
        {BYTES("x\0\n\0y\0\n\0"), 1},                     /* UTF-16 without a mark */
        {BYTES("\xff\xfex\0\n\0y"), 2},                   /* cut within a character */
        {BYTES("\xff\xfex\0\n\0\n\0\x00\xdey\0\n\0"), 3}, /* half of a surrogate pair */
        {BYTES("\xff\xfex\0\n\0\0\0\n\0"), 2},            /* a NUL */
        {BYTES("\xff\xfex\0\n\0- [ ] tasks\n"), 2},       /* appended by a shell */
        {BYTES("\xff\xfex\0- [ ] task\n\n"), 1},          /* the same, to an open line */
        {BYTES("\xfe\xff\0x\0\n- [ ] tasks\n"), 2},
    };
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++)
        assert_comes_back(cases[i].file, ST_STR(""), cases[i].bad_line);
}

static void a_last_letter_may_end_with_the_byte_of_a_line_feed(void **state)
{
    (void)state;
    assert_comes_back(ST_STR("\xfe\xff\0\n\x66\x0e\x59\x29\x66\x5a\x4e\n"), ST_STR("\n明天晚上\n"),
                      0);
    assert_comes_back(ST_STR("\xff\xfe\n\0\x2a\n\x3e\n\x20\n"), ST_STR("\nਪਾਠ\n"), 0);
}

static void a_long_text_is_converted_whole(void **state)
{
    ST_AUTO(st_buf_release) struct st_buf file = st_buf_new(), text = st_buf_new();
    (void)state;
    st_buf_add_text(&file, "\xff\xfe");
    for (int i = 0; i < 10000; i++) {
        st_buf_add(&file, "\x3d\xd8\x00\xde\n\0", 6);
        st_buf_add_text(&text, "😀\n");
    }
    assert_comes_back(st_buf_str(&file), st_buf_str(&text), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_mark_names_the_encoding),
        cmocka_unit_test(any_other_text_keeps_its_bytes_and_has_a_bad_line),
        cmocka_unit_test(a_last_letter_may_end_with_the_byte_of_a_line_feed),
        cmocka_unit_test(a_long_text_is_converted_whole),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
