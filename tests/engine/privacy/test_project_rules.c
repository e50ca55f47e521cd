/* test_project_rules.c - the verdict of `--except` and `--only` on a project's name. */
#include "engine/privacy/project_rules.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

static void test_verdicts(void **state)
{
    (void)state;
    static const struct {
        const char *rules, *name;
        enum st_project_verdict verdict;
    } rows[] = {
        {"", "host+ann+shop", ST_PROJECT_SHARED},
        {"except host", "host+ann+shop", ST_PROJECT_EXCEPTED},
        {"except host", "host.org+ann+shop", ST_PROJECT_SHARED},
        {"except host/ann/sh_p", "host+ann+sh_p=0123456789abcdef", ST_PROJECT_EXCEPTED},
        {"only host/ann", "host+anna+shop", ST_PROJECT_NOT_CHOSEN},
        {"only other\n\nonly host/ann", "host+ann+shop", ST_PROJECT_SHARED},
        {"only host/ann/shop\nexcept host", "host+ann+shop", ST_PROJECT_EXCEPTED},
        {"only /srv", "+srv+shop", ST_PROJECT_NOT_CHOSEN},
        {"only /my code\tnotes", "notes", ST_PROJECT_SHARED},
        {"only /my code\tnotes", "notes+more", ST_PROJECT_NOT_CHOSEN},
        {"\357\273\277except host\r\n", "host+shop", ST_PROJECT_EXCEPTED},
        {" \nexcept  host \n", "host+shop", ST_PROJECT_EXCEPTED},
        {"except other\rexcept host\r", "host+shop", ST_PROJECT_EXCEPTED},
        {"exclude other", "host+shop", ST_PROJECT_RULES_INVALID},
    };
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++)
        if (st_project_verdict(st_str_of(rows[i].rules), st_str_of(rows[i].name)) !=
            rows[i].verdict)
            fail_msg("wrong verdict on %s by: %s", rows[i].name, rows[i].rules);
}

static void test_no_bytes_before_an_exception_undo_it(void **state)
{
    (void)state;
    static const char bytes[] = "only h\t\r\n\0/+=\357";
    unsigned seed = 1;
    for (size_t round = 0; round < 100000; round++) {
        char text[] = "only h\th\nonly /h\nexcept h";
        for (size_t i = 0; i <= round % 8; i++) {
            size_t at = (size_t)rand_r(&seed) % strlen("only h\th\nonly /h");
            text[at] = bytes[(size_t)rand_r(&seed) % sizeof bytes];
        }
        assert_int_not_equal(
            st_project_verdict((struct st_str){text, sizeof text - 1}, ST_STR("h")),
            ST_PROJECT_SHARED);
    }
}

static void test_owners(void **state)
{
    (void)state;
    static const char *const rows[][2] = {
        {"github.com+acme+shop", "github.com+acme"},
        {"gitlab.com+acme+team+shop", "gitlab.com+acme"},
        {"host+shop", "host"},
        {"+srv+git+shop", "+srv+git"},
        {"+shop", "+"},
        {"notes", ""},
    };
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++)
        if (!st_str_equal(st_project_owner(st_str_of(rows[i][0])), st_str_of(rows[i][1])))
            fail_msg("wrong owner of %s", rows[i][0]);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_verdicts),
        cmocka_unit_test(test_owners),
        cmocka_unit_test(test_no_bytes_before_an_exception_undo_it),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
