/* test_lib_crashes.c - a file that a crash has emptied, or filled with zeros, before Strata could flush it. */
#include "support/file_tools.h"

#include "api/files/list/file_list.h"
#include "api/internal/front_files.h"
#include "api/internal/front_sharing.h"
#include "base/os/file_io.h"

#include <inttypes.h>

static void receive(const char *to, const char *from)
{
    files_update_by(from);
    world_merge(to, from);
    files_update_by(to);
}

static void share_note(void)
{
    for (const char *const *name = (const char *const[]){"box", "pi", NULL}; *name != NULL;
         name++) {
        world_init(*name);
        strata *s = world_open(*name, "ann");
        ok(s, st_track_whole(s, "./"));
        strata_close(s);
    }
    file_put_text(world_path("box/M.md"), "one\ntwo\n");
    receive("pi", "box");
}

static int count_problem(void *count, const struct st_problem_file *file)
{
    assert_string_equal(file->path, "M.md");
    ++*(int *)count;
    return 0;
}

static void must_have_text_and_ask(void)
{
    world_boots_now();
    receive("pi", "box");
    file_must_have(world_path("box/M.md"), "one\ntwo\n");
    file_must_have(world_path("pi/M.md"), "one\ntwo\n");

    int count = 0;
    strata *s = world_open("box", "ann");
    ok(s, st_problem_file_each(s, count_problem, &count));
    strata_close(s);
    assert_int_equal(count, 1);
}

static void test_emptied_file_gets_its_text_back(void **state)
{
    (void)state;
    share_note();
    world_run(": >box/M.md");
    must_have_text_and_ask();

    world_run("sleep 0.05 && : >box/M.md");
    receive("pi", "box");
    file_must_have(world_path("pi/M.md"), "");
}

static void test_zeros_do_not_spread(void **state)
{
    (void)state;
    share_note();
    world_run("echo three >>box/M.md && head -c 9 /dev/zero >>box/M.md");
    must_have_text_and_ask();
    world_run("grep -rq three box/.strata/views/aside");
}

/* No call sets a file's change time. So the list gets the file's new times instead. */
static void test_new_bytes_under_the_old_stamp(void **state)
{
    (void)state;
    share_note();
    world_run("printf 'new\\none\\n' 1<>box/M.md");

    struct st_file_list list = {0};
    struct st_fault fault;
    const char *path = world_file("box", "views/tracked");
    assert_int_equal(st_file_list_load(&list, path, &fault), ST_OK);
    for (struct st_file_entry *e = list.list; e < list.list + list.count; e++) {
        if (strcmp(e->path, "M.md") != 0)
            continue;
        e->stamp = st_file_stamp_follow(world_path("box/M.md"));
        e->looked_ns = e->stamp.ctime_ns + ST_STAMP_GRAIN_NS + 1;
    }
    assert_int_equal(st_file_list_save(&list, st_env_posix(), path, false, &fault), ST_OK);
    st_file_list_release(&list);

    st_sleep_ms(ST_STAMP_GRAIN_NS / ST_NS_PER_MS + 1);
    must_have_text_and_ask();
}

static void test_zeros_in_a_file_that_the_list_lacks(void **state)
{
    (void)state;
    share_note();
    world_run("cp box/.strata/views/tracked list && echo new >box/N.md");
    files_update_by("box");
    world_run("cp list box/.strata/views/tracked && head -c 9 /dev/zero >>box/N.md");
    world_boots_now();
    receive("pi", "box");
    file_must_have(world_path("box/N.md"), "new\n");
    file_must_have(world_path("pi/N.md"), "new\n");
}

/* The files are as a process leaves them that dies right after it has swapped the two texts. */
static void test_zeros_in_a_replaced_text(void **state)
{
    (void)state;
    share_note();
    char journal[128];
    snprintf(journal, sizeof journal, "M.md\t1\t%016" PRIx64 "\t%016" PRIx64 "\n",
             st_checksum("one\ntwo\n", 8), st_checksum("one\n", 4));
    file_put_text(world_path("box/.strata/views/writing"), journal);
    world_run("cd box && echo one >.M.md.strata-new && head -c 9 /dev/zero >>.M.md.strata-new");
    must_have_text_and_ask();
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, world_setup, world_teardown)
    const struct CMUnitTest tests[] = {
        TEST(test_emptied_file_gets_its_text_back), TEST(test_zeros_do_not_spread),
        TEST(test_new_bytes_under_the_old_stamp),   TEST(test_zeros_in_a_file_that_the_list_lacks),
        TEST(test_zeros_in_a_replaced_text),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
