/* test_import_paths.c - which paths a CLAUDE.md imports. */
#include "engine/markdown/import_paths.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

static const struct {
    const char *text, *paths; /* each path ends with | */
} rows[] = {
    {"", ""},
    {"@a.md", "a.md|"},
    {"See @./d/a.md and\t@../b.md too", "./d/a.md|../b.md|"},
    {"@~/.claude/a.md\n@/home/ann/b.md\n", "~/.claude/a.md|/home/ann/b.md|"},
    {"\ufeff@a.md\r\n@b.md\r\n", "a.md|b.md|"},
    {"See\u00a0@a.md\u00a0", "a.md|"},
    {"# @a.md\n- @b.md\n  1. @c.md\n\n> @d.md", "a.md|b.md|c.md|d.md|"},
    {"| a |\n|---|\n| @a.md |", "a.md|"},
    {"**@a.md** and [@b.md](c.md)", "a.md|b.md|"},
    {"@my\\ notes.md", "my notes.md|"},
    {"@my_own_notes.md @café.md", "my_own_notes.md|café.md|"},
    {"@a.md#style", "a.md|"},
    {"a \\* b @a.md", "a.md|"},
    {"@a.md <!-- @b.md -->", "a.md|"},
    {"<!-- @b.md --> @a.md", "a.md|"},
    {"<!-- note -->\n@a.md", "a.md|"},
    {"a lone ` before @a.md", "a.md|"},
    {"Read @a.md, (and @b.md) or @c.md.", "a.md|b.md|c.md|"},
    {"@a.md: @b.md; @c.md! @d.md?", "a.md|b.md|c.md|d.md|"},
    {"<rules>\n\n@a.md\n\n</rules>", "a.md|"},

    {"ann@a.md (@b.md) @ c.md @#d", ""},
    {"\\@a.md", ""},
    {"`@a.md` and `` ` @b.md ``", ""},
    {"`over\n@a.md lines`", ""},
    {"```\n@a.md\n```\n~~~\n@b.md\n~~~\n@c.md", "c.md|"},
    {"```\n@a.md", ""},
    {"text\n\n    @a.md", ""},
    {"<!--\n\n@a.md\n\n-->", ""},
    {"<rules>\n@a.md\n</rules>", ""},
};

static void test_rows(void **state)
{
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        ST_AUTO(st_buf_release) struct st_buf paths = st_buf_new();
        st_md_import_paths(st_str_of(rows[i].text), &paths);
        for (size_t at = 0; at < paths.n; at++)
            if (paths.p[at] == '\0')
                paths.p[at] = '|';
        if (strcmp(st_buf_text(&paths), rows[i].paths) != 0)
            fail_msg("'%s' imports '%s'", rows[i].text, st_buf_text(&paths));
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(test_rows)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
