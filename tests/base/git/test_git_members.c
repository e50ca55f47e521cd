/* test_git_members.c - the list of repositories in a landing rule, and its stored form. */
#include "base/git/git_members.h"

#include "base/util/alloc.h"
#include "base/util/text_scan.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>

#include <cmocka.h>

static void test_lists_as_people_type_them(void **state)
{
    static const char *const targets[] = {"lib:main,api:release/2", "lib/:main, ./api:release/2",
                                          "lib:main,api:release/2,"};
    (void)state;
    for (size_t i = 0; i < sizeof targets / sizeof *targets; i++) {
        struct st_members members;
        ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
        assert_null(st_members_parse(targets[i], &members));
        st_members_write(&members, &text);
        assert_string_equal(st_buf_text(&text),
                            "Member: lib main - -\nMember: api release/2 - -\n");
    }
}

static void test_wrong_lists_name_their_fault(void **state)
{
    static const struct {
        const char *target, *fault;
    } rows[] = {
        {"lib:main,api", "its folder and its branch"},
        {":main", "its folder and its branch"},
        {"lib:", "its folder and its branch"},
        {"apps/web:main", "directly below"},
        {"..:main", "directly below"},
        {"my lib:main", "plain name"},
        {"lib:main,lib:next", "twice"},
        {"a:m,b:m,c:m,d:m,e:m,f:m,g:m,h:m,i:m,j:m,k:m,l:m,m:m,n:m,o:m,p:m,q:m", "more than 16"},
    };
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        const char *fault = st_members_parse(rows[i].target, &(struct st_members){});
        assert_non_null(fault);
        assert_non_null(strstr(fault, rows[i].fault));
    }
}

static void test_a_path_belongs_to_the_folder_of_that_whole_name(void **state)
{
    struct st_members members;
    (void)state;
    assert_null(st_members_parse("lib:main,lib2:main", &members));
    assert_string_equal(st_member_with_path(&members, "lib2/a.c")->name, "lib2");
    assert_null(st_member_with_path(&members, "lib"));
    assert_null(st_member_with_path(&members, "library/a.c"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_lists_as_people_type_them),
        cmocka_unit_test(test_wrong_lists_name_their_fault),
        cmocka_unit_test(test_a_path_belongs_to_the_folder_of_that_whole_name),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
