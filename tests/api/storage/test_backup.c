/* test_backup.c - backups while other processes work, and restores that die. */
#include "support/lib_world.h"

#include "api/handle/handle.h"
#include "engine/store/archive/archive.h"

#include <stdlib.h>

#define AGENTS 30

static strata_backup_info info;

static void count_once(strata *s)
{
    ok(s, world_write(s, STRATA_COUNT, "written", NULL, "1", NULL));
}

static void count_at(const char *name)
{
    strata *s = world_open(name, "ann");
    count_once(s);
    strata_close(s);
}

static void back_up(void)
{
    strata *s = world_open("a", NULL);
    ok(s, strata_backup(s, world_path("file"), true, &info));
    strata_close(s);
}

static void restore_in(const char *name)
{
    strata_restore_options options = {.size = sizeof options, .replace = true};
    strata_restore_result result;
    strata_error error;
    if (strata_restore(world_path("file"), world_path(name), &options, &result, &error) !=
        STRATA_OK)
        fail_msg("%s", error.message);
}

static int64_t restored_count(void)
{
    char digest[33];
    world_run("rm -rf r && mkdir r");
    restore_in("r");
    world_digest("r", digest);
    assert_string_equal(digest, info.digest);
    return world_counted("r");
}

/* Process 0 makes backups. The others count, until it has ended. */
static int work_or_back_up(void *arg, size_t process)
{
    (void)arg;
    for (int i = 0; process == 0 && i < 3; i++) {
        int64_t before = world_counted("a");
        back_up();
        assert_in_range(restored_count(), before, world_counted("a"));
    }
    if (process == 0)
        world_run("touch ended");
    strata *s = world_open("a", "ann");
    for (int i = 0; i < 200 && !st_exists(world_path("ended")); i++) {
        count_once(s);
        st_sleep_ms(10);
    }
    strata_close(s);
    return 0;
}

static void test_thirty_agents_write(void **state)
{
    (void)state;
    world_init("a");
    count_at("a");
    world_be_patient();
    world_processes(AGENTS + 1, work_or_back_up, NULL);
}

static int cuts_left;
static void (*meanwhile)(void);

/* The first cut is the ledger's, and the second that of the records. */
static void at_the_cut(const char *label)
{
    if (strcmp(label, "backup.cut") == 0 && --cuts_left == 0)
        meanwhile();
}

static int64_t count_after_a_backup_during(void (*action)(void), int cut)
{
    world_init("a");
    count_at("a");
    cuts_left = cut;
    meanwhile = action;
    world_at_point = at_the_cut;
    back_up();
    world_at_point = NULL;
    return restored_count();
}

/* These would wait in vain if the backup held a lock. */
static void write_and_receive(void)
{
    world_init("b");
    world_merge("b", "a");
    count_at("b");
    world_merge("a", "b");
    count_at("a");
}

static void test_it_ends_at_its_cut(void **state)
{
    (void)state;
    assert_int_equal(count_after_a_backup_during(write_and_receive, 2), 1);
    assert_int_equal(world_counted("a"), 3);
}

static void archive(void)
{
    struct st_archived done;
    strata *s = world_open("a", NULL);
    assert_int_equal(st_archive(&s->log, &(struct st_archive_plan){.until_ms = UINT64_MAX}, &done),
                     ST_OK);
    strata_close(s);
}

static void test_an_archive_run_meanwhile(void **state)
{
    (void)state;
    assert_int_equal(count_after_a_backup_during(archive, 1), 1);
    world_run("diff -r a/.strata/archive r/.strata/archive");
}

static void do_nothing(void)
{
}

static void test_a_failed_backup_leaves_the_earlier_one(void **state)
{
    strata_backup_info failed;
    (void)state;
    world_init("a");
    count_at("a");
    back_up();
    for (uint64_t step = 1; world_killed(back_up, step, 0); step += 3)
        assert_int_equal(restored_count(), 1);
    strata *s = world_open("a", "ann");
    count_once(s);
    world_at_full_disk = do_nothing;
    expect_code(s, strata_backup(s, world_path("file"), true, &failed), STRATA_NO_SPACE);
    strata_close(s);
    assert_int_equal(restored_count(), 1);
    world_run("! ls -d .strata-* 2>/dev/null");
}

static void replace_a(void)
{
    restore_in("a");
}

static int renames_left;

static void die_at_a_rename(const char *from)
{
    (void)from;
    if (--renames_left == 0)
        world_strike = 1;
}

static void replace_and_die(void)
{
    world_before_rename = die_at_a_rename;
    replace_a();
}

static void test_a_restore_dies_at_every_rename(void **state)
{
    int step = 0;
    (void)state;
    for (bool killed = true; killed;) {
        world_run("rm -rf a");
        world_init("a");
        count_at("a");
        back_up();
        count_at("a");
        renames_left = ++step;
        killed = world_killed(replace_and_die, 0, 0);
        replace_a();
        assert_int_equal(world_counted("a"), 1);
        world_run("[ $(find a -name coordinator | wc -l) = 1 ] && [ ! -e a/.strata-restoring ]");
        world_run("grep -q '\"c\":2,.*written' a/.strata.replaced-*/log/*/*");
    }
    assert_true(step > 5);
}

int main(void)
{
#define CASE(name) cmocka_unit_test_setup_teardown(name, world_setup, world_teardown)
    const struct CMUnitTest tests[] = {
        CASE(test_thirty_agents_write),
        CASE(test_it_ends_at_its_cut),
        CASE(test_an_archive_run_meanwhile),
        CASE(test_a_failed_backup_leaves_the_earlier_one),
        CASE(test_a_restore_dies_at_every_rename),
    };
    if (getenv("TEST") != NULL)
        cmocka_set_test_filter(getenv("TEST"));
    return cmocka_run_group_tests(tests, NULL, NULL);
}
