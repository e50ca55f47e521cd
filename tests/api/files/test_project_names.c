/* test_project_names.c - what Strata and Claude Code call a project. */
#include "api/internal/project_memory.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#include <cmocka.h>

#define COUNT(array) (sizeof(array) / sizeof *(array))

/* What comes before and after the path of one repository. */
static const char *const spellings[][2] = {
    {"git@example.com:", ".git"},
    {"example.com:/", ""},
    {"ann@corp.example@example.com:", ""},
    {"ssh://git@example.com:2222/", ".git/"},
    {"git+ssh://ann:hunter@example.com/", ""},
    {"git://example.com/", "/.git"},
    {"https://Example.COM/", "/"},
    {"https://ann:hun@ter@example.com:8443/", ".git"},
    {"https://ann:hun/ter@example.com/", ""},
    {"http://example.com/", ".git?token=hunter"},
    {"gcrypt::https://hunter@example.com/", ""},
};

static struct st_pathname name_in(size_t spelling, const char *path)
{
    char url[ST_PATH_SIZE];
    snprintf(url, sizeof url, "%s%.200s%s", spellings[spelling][0], path, spellings[spelling][1]);
    return st_project_name_of_address(url);
}

static void test_names(void **state)
{
    (void)state;
    for (size_t i = 0; i < COUNT(spellings); i++)
        assert_string_equal(name_in(i, "Ann/Shop").text, "example.com+ann+shop");

    static const char *const addresses[][2] = {
        {"/srv/git/shop.git", "+srv+git+shop"},
        {"file:///srv/git/shop/.git/", "+srv+git+shop"},
        {"/srv/git/Shop", "+srv+git+shop=2cd5d5c3804e1447"},
        {"git@example.com:ann/c++", "example.com+ann+c__=4bd70b67873f7664"},
        {"ssh://git@[::1]:22/shop", "__1+shop=f23393cf03f9c248"},
        {"s3://ann:hunter@bucket/shop", "+s3_++bucket+shop=7a2463fbb068621d"},
    };
    for (size_t i = 0; i < COUNT(addresses); i++)
        assert_string_equal(st_project_name_of_address(addresses[i][0]).text, addresses[i][1]);

    static const char *const texts[][2] = {
        {"Notes", "notes"},
        {"example.com/ann/shop", "example.com+ann+shop"},
        {"https://ann:hunter@example.com/ann/shop.git", "example.com+ann+shop"},
        {"..", "_.=482c632370a33f0e"},
    };
    for (size_t i = 0; i < COUNT(texts); i++)
        assert_string_equal(st_project_name_of_text(texts[i][0]).text, texts[i][1]);
}

static void test_slugs(void **state)
{
    (void)state;
    static const char *const rows[][2] = {
        {"/home/Ann/my_shop.v2", "-home-Ann-my-shop-v2"},
        {"/caf\u00e9s", "-caf-s"},
        {"/cafe\u0301s", "-cafe-s"},
        {"/\u9879\u76ee", "---"},
        {"/a\U0001f680b", "-a--b"},
        {"/caf\xe9s", "-caf-s"},
    };
    for (size_t i = 0; i < COUNT(rows); i++)
        assert_string_equal(st_project_slug(rows[i][0]).text, rows[i][1]);
}

static void assert_is_safe(const char *name)
{
    assert_in_range(strlen(name), 1, ST_PROJECT_NAME_MAX);
    assert_int_equal(strspn(name, "abcdefghijklmnopqrstuvwxyz0123456789._-+="), strlen(name));
    assert_int_not_equal(name[0], '.');
    assert_string_equal(st_project_name_of_text(name).text, name);
}

/* The paths differ only in a few characters that are easily confused, in some cases beyond the longest name. */
static void test_random_paths_have_their_own_safe_names(void **state)
{
    (void)state;
    enum { PATH_COUNT = 2000 };
    static const char characters[] = "aA/+_-.= %:\n\xc3";
    static char paths[PATH_COUNT][128], names[PATH_COUNT][ST_PROJECT_NAME_MAX + 1];
    unsigned seed = 1;
    for (size_t i = 0; i < PATH_COUNT; i++) {
        char odd[4] = "";
        for (size_t k = 0; k < 3; k++)
            odd[k] = characters[(size_t)rand_r(&seed) % strlen(characters)];
        assert_is_safe(st_project_name_of_text(odd).text);
        assert_is_safe(st_project_name_of_address(odd).text);

        snprintf(paths[i], sizeof paths[i], "x/%0*d%sz", i % 2 == 0 ? 1 : 110, 0, odd);
        struct st_pathname name = name_in(i % COUNT(spellings), paths[i]);
        assert_is_safe(name.text);
        strcpy(names[i], name.text);
        for (size_t k = 0; k < i; k++)
            if ((strcmp(names[i], names[k]) == 0) != (strcasecmp(paths[i], paths[k]) == 0))
                fail_msg("%s is %s, and %s is %s", paths[i], names[i], paths[k], names[k]);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_names),
        cmocka_unit_test(test_slugs),
        cmocka_unit_test(test_random_paths_have_their_own_safe_names),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
