/* test_git_url.c - what is left of a URL without its login. */
#include "base/git/git_url.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

static void test_only_the_login_goes(void **state)
{
    static const struct {
        const char *text, *left; /* NULL: all of it */
    } rows[] = {
        {"https://ann:word@host/a.git", "https://host/a.git"},
        {"https://token@host:8443/a.git", "https://host:8443/a.git"},
        {"HTTP://ann:w@rd@host", "HTTP://host"},
        {"https://:word@[::1]:80/a", "https://[::1]:80/a"},
        {"https://ann:wo/rd@host/a.git", "https://host/a.git"},
        {"helper::https://ann:word@host/a", "helper::https://host/a"},
        {"ssh://git:word@host/a.git", "ssh://git@host/a.git"},
        {"to 'https://a:b@one/x', not ftp://c@two\nann@host",
         "to 'https://one/x', not ftp://two\nann@host"},
        {"ssh://git@host:22/a.git", NULL},
        {"git+ssh://git@host/a.git", NULL},
        {"ssh+git://git@host/a.git", NULL},
        {"git@host:team/a.git", NULL},
        {"https://host:8443/@team/a.git", NULL},
        {"https://[::1]/@team/a.git", NULL},
        {"file:///srv/a@b/c.git", NULL},
        {"/srv/a:b@c.git", NULL},
        {"see https://host or ask ann@host", NULL},
        {"://", NULL},
        {"", NULL},
    };
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        const char *left = rows[i].left != NULL ? rows[i].left : rows[i].text;
        char out[100];
        assert_string_equal(st_git_url_without_login(rows[i].text, out, sizeof out), left);

        (void)snprintf(out, sizeof out, "%s", rows[i].text);
        st_git_remove_logins(out);
        assert_string_equal(out, left);
    }
}

static void test_a_cut_shows_no_part_of_the_login(void **state)
{
    char out[12];
    (void)state;
    assert_string_equal(st_git_url_without_login("https://long-token@host/a", out, sizeof out),
                        "https://hos");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_only_the_login_goes),
        cmocka_unit_test(test_a_cut_shows_no_part_of_the_login),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
