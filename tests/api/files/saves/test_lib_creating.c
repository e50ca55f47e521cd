/* test_lib_creating.c - many received files share one flush, whatever happens between writing and naming them. */
#include "support/file_tools.h"

#include "api/files/list/file_list.h"
#include "api/internal/front_files.h"
#include "api/internal/front_sharing.h"
#include "base/os/file_flush.h"

#include <signal.h>

#define NOTE_COUNT ST_FLUSH_TOGETHER_MIN

static void begin_replica(const char *name)
{
    world_init(name);
    strata *s = world_open(name, "ann");
    ok(s, st_track_whole(s, "./"));
    strata_close(s);
}

static void write_notes(void)
{
    begin_replica("box");
    world_run("mkdir box/n && for i in $(seq %d); do echo note $i >box/n/$i.md; done", NOTE_COUNT);
    files_update_by("box");
}

/* Leaves pi with the records, and without the files. */
static void receive_records(void)
{
    begin_replica("pi");
    world_merge("pi", "box");
}

static void update_pi(void)
{
    files_update_by("pi");
}

static int fail_on_problem(void *arg, const struct st_problem_file *file)
{
    (void)arg;
    fail_msg("%s has a problem", file->path);
    return 0;
}

static void must_arrive_without_edits(void)
{
    strata *s = world_open("pi", "ann");
    assert_int_equal(files_update(s, 0), 0);
    ok(s, st_problem_file_each(s, fail_on_problem, NULL));
    strata_close(s);
    world_run("diff -r box/n pi/n && test ! -e pi/.strata/views/creating");
}

static void test_power_cut_at_each_change(void **state)
{
    (void)state;
    write_notes();
    uint64_t strike = 0;
    for (bool was_killed = true; was_killed;) {
        world_run("rm -rf pi");
        receive_records();
        world_power_watch("pi");
        was_killed = world_killed(update_pi, ++strike, 0);

        /* The power takes the unflushed parts of the state, and perhaps any text that has no name yet. */
        world_power_fail("pi", false);
        world_run("find pi -name '*.strata-new' -links 1 -exec truncate -s 0 {} +");
        world_boots_now();
        must_arrive_without_edits();
    }
    assert_true(strike > 2 * NOTE_COUNT);
}

static const char *interference;

static void interfere(const char *label)
{
    if (strcmp(label, "files.prepared") == 0)
        world_run("%s", interference);
}

static void update_pi_with(const char *command)
{
    write_notes();
    receive_records();
    interference = command;
    world_at_point = interfere;
    update_pi();
    world_at_point = NULL;
}

static void test_file_that_appears_keeps_its_text(void **state)
{
    (void)state;
    update_pi_with("echo mine >pi/n/7.md");
    assert_true(file_has(world_path("pi/n/7.md"), "mine\n"));
    assert_true(file_has(world_path("pi/n/7.md"), "note 7\n"));
    assert_int_equal(files_count(world_path("pi/n"), ".strata-"), 0);
}

static void test_cleaned_texts_are_written_again(void **state)
{
    (void)state;
    update_pi_with("rm pi/n/.1*.strata-new");
    must_arrive_without_edits();
}

static void test_nothing_is_written_through_a_new_link(void **state)
{
    (void)state;
    update_pi_with("rm -r pi/n && mkdir outside && ln -s ../outside pi/n");
    world_run("rmdir outside");
}

static void test_edit_right_after_the_arrival(void **state)
{
    (void)state;
    update_pi_with("sleep 0.05");
    file_put_text(world_path("pi/n/9.md"), "edit 9\n");
    update_pi();
    world_merge("box", "pi");
    files_update_by("box");
    file_must_have(world_path("box/n/9.md"), "edit 9\n");
}

static void test_git_adds_no_prepared_text(void **state)
{
    (void)state;
    write_notes();
    receive_records();
    world_run("git init -q pi");
    interference = "git -C pi add -A n && ls pi/n/.7.md.strata-new >seen";
    world_at_point = interfere;
    update_pi();
    world_at_point = NULL;
    world_run("test -s seen && ! git -C pi ls-files | grep strata-new");
}

static void die_when_prepared(const char *label)
{
    if (strcmp(label, "files.prepared") == 0)
        (void)raise(SIGKILL);
}

static void update_pi_until_prepared(void)
{
    world_at_point = die_when_prepared;
    update_pi();
}

static void test_no_text_stays_of_a_file_that_is_deleted_meanwhile(void **state)
{
    (void)state;
    write_notes();
    receive_records();
    assert_true(world_killed(update_pi_until_prepared, 0, 0));
    assert_int_equal(files_count(world_path("pi/n"), ".strata-new"), NOTE_COUNT);

    world_run("rm box/n/7.md");
    files_update_by("box");
    world_merge("pi", "box");
    must_arrive_without_edits();
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, world_setup, world_teardown)
    const struct CMUnitTest tests[] = {
        TEST(test_power_cut_at_each_change),
        TEST(test_file_that_appears_keeps_its_text),
        TEST(test_cleaned_texts_are_written_again),
        TEST(test_nothing_is_written_through_a_new_link),
        TEST(test_edit_right_after_the_arrival),
        TEST(test_git_adds_no_prepared_text),
        TEST(test_no_text_stays_of_a_file_that_is_deleted_meanwhile),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
