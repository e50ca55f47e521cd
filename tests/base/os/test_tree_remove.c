/* test_tree_remove.c - st_tree_remove(). C libraries walk a tree differently, so the static build matters here. */
#include "base/os/file_io.h"
#include "support/lib_world.h"

#define DEPTH 200

static void test_a_deep_tree_is_removed_but_not_the_target_of_its_link(void **state)
{
    (void)state;
    struct st_pathname top = st_path_in(world_path("."), "tree");
    struct st_pathname outside = st_path_in(world_path("."), "outside");
    struct st_pathname kept = st_path_in(outside.text, "kept");
    assert_true(st_directory_make(outside.text, 0700));
    assert_true(st_file_write(kept.text, ST_FILE_OVERWRITE, ST_STR("kept")));

    struct st_pathname deepest = top;
    for (int level = 0; level < DEPTH; level++) {
        assert_true(st_directory_make(deepest.text, 0700));
        deepest = st_path_in(deepest.text, "d");
    }
    assert_true(st_link_make(deepest.text, outside.text));

    st_tree_remove(top.text);
    assert_false(st_exists(top.text));
    assert_true(st_exists(kept.text));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_a_deep_tree_is_removed_but_not_the_target_of_its_link,
                                        world_setup, world_teardown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
