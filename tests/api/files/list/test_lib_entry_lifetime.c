/* test_lib_entry_lifetime.c - a question about one path leaves the entries that its caller is going through. */
#include "support/file_tools.h"

#include "api/files/list/worktree.h"
#include "api/internal/front_sharing.h"

static void test_asking_for_an_exception_keeps_the_list(void **state)
{
    (void)state;
    world_init("box");
    world_run("echo one >box/first.md");
    strata *s = world_open("box", "ann");
    ok(s, st_track_whole(s, "./"));
    ok(s, st_files_list(s));
    const struct st_file_entry *first = st_files_entry(s, "first.md");
    assert_non_null(first);

    world_run("echo two >box/second.md");
    files_update_by("box");

    assert_false(st_path_is_excepted(s, first->path));
    assert_null(st_files_entry(s, "second.md"));
    assert_string_equal(first->path, "first.md");
    strata_close(s);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_asking_for_an_exception_keeps_the_list, world_setup,
                                        world_teardown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
