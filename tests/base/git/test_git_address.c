/* test_git_address.c - which URLs need a remote helper, and which name one repository. */
#include "base/git/git_address.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>

#include <cmocka.h>

static void test_only_gits_own_transports_are_native(void **state)
{
    static const char *const native[] = {
        "/srv/shop.git",       "../shop",         "./a::b",
        "file:///srv/shop",    "git@host:a/shop", "host:a::b",
        "[::1]:shop",          "git@[::1]:shop",  "ssh://[::1]:2/shop",
        "git+ssh://host/shop", "git://host/shop", "https://host/a::b"};
    static const char *const helped[] = {"gcrypt::git@host:shop",  "ext::sh -c x",
                                         "s3://bucket/shop",       "codecommit::region://shop",
                                         "box::https://host/shop", "HTTPS://host/shop"};
    (void)state;
    for (size_t i = 0; i < sizeof native / sizeof *native; i++)
        if (!st_git_address_is_native(native[i]))
            fail_msg("%s is native", native[i]);
    for (size_t i = 0; i < sizeof helped / sizeof *helped; i++)
        if (st_git_address_is_native(helped[i]))
            fail_msg("%s needs a helper", helped[i]);
}

static void test_alike_means_one_host_and_one_path(void **state)
{
    static const struct {
        const char *one, *other;
        bool alike;
    } rows[] = {
        {"https://host/a/shop", "https://host/a/shop.git/", true},
        {"https://host/a/shop", "https://HOST:443/a/shop", true},
        {"https://host/a/shop", "git@host:a/shop.git", true},
        {"https://host:3000/a/shop", "ssh://git@host:2222/a/shop.git", true},
        {"git@host:a/shop", "ssh://git@host:22/a/shop", true},
        {"git@[::1]:shop", "http://[::1]:3000/shop", true},
        {"https://host/a/shop", "https://host/b/shop", false},
        {"https://host/a/shop", "https://host/a/shop2", false},
        {"https://host/a/shop", "https://hose/a/shop", false},
        {"https://host/a/shop", "https://host.example/a/shop", false},
        {"http://host:3000/shop", "http://host:3001/shop", false},
        {"ann@host:shop", "bob@host:shop", false},
        {"/srv/shop", "/srv/shop.git", false},
        {"/srv/shop", "host:/srv/shop", false},
        {"box::https://host/shop", "https://host/shop", false},
        {"box::one", "box::other", false},
        {"", "/srv/shop", false},
    };
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++)
        if (st_git_address_alike(rows[i].one, rows[i].other) != rows[i].alike ||
            st_git_address_alike(rows[i].other, rows[i].one) != rows[i].alike)
            fail_msg("%s and %s", rows[i].one, rows[i].other);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_only_gits_own_transports_are_native),
        cmocka_unit_test(test_alike_means_one_host_and_one_path),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
