/* test_lib_handles.c - handles that stay open show at every moment what a new handle shows. */
#include "api/handle/handle.h"
#include "support/lib_world.h"

#include <dirent.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#define ENTITIES 6
#define HANDLES  3

struct shown {
    char text[4096];
    size_t n;
};

static int show(void *arg, const strata_attribute *a)
{
    struct shown *x = arg;
    for (size_t i = 0; i < a->count; i++)
        x->n += (size_t)snprintf(x->text + x->n, sizeof x->text - x->n, "%s %s %d %.*s %s\n",
                                 a->entity, a->attribute, a->items[i].kind,
                                 (int)a->items[i].value_size, a->items[i].value, a->items[i].id);
    assert_true(x->n < sizeof x->text);
    return 0;
}

static void shows(strata *s, const char *entity, struct shown *out)
{
    strata_fact_query q = {.size = sizeof q, .entity = entity, .with_absent = true};
    *out = (struct shown){.n = 0};
    ok(s, strata_fact_each(s, &q, show, out));
}

/* Names that stand in each other, and one that is escaped in the log. */
static const char *const names[ENTITIES] = {"a", "aa", "b\"c", "seen", "d\\", "ü"};

static void write_something(strata *s, uint64_t *x)
{
    char value[24];
    uint64_t r = world_random(x);
    strata_op op = {
        .kind = STRATA_SET + (int)(r % 4),
        .entity = names[r / 4 % ENTITIES],
        .attribute = r / 64 % 2 == 0 ? "p" : "q",
        .value = value,
        .value_size = STRATA_NUL,
    };
    (void)snprintf(value, sizeof value, "%u", (unsigned)(r / 256 % 5));
    ok(s, strata_write(s, &op, 1, r % 3 == 0 ? STRATA_ANSWER : STRATA_NO_FLUSH, NULL, NULL));
}

static void compare(strata *exact, strata *open, const char *entity)
{
    struct shown a, b;
    shows(open, entity, &a);
    shows(exact, entity, &b);
    assert_string_equal(a.text, b.text);
}

static void test_all_handles_show_the_same(void **state)
{
    (void)state;
    for (uint64_t seed = 1; seed <= 12; seed++) {
        uint64_t x = seed;
        char here[16], there[16];
        (void)snprintf(here, sizeof here, "here%u", (unsigned)seed);
        (void)snprintf(there, sizeof there, "there%u", (unsigned)seed);
        world_init(here);
        strata *open[HANDLES], *exact = world_open(here, "exact");
        world_set(exact, "a", "p", "0");
        world_init(there);
        world_merge(there, here);
        strata *other = world_open(there, "other");
        for (size_t i = 0; i < HANDLES; i++)
            open[i] = world_open(here, i == 0 ? "anna" : "bert");
        for (unsigned step = 0; step < 150; step++) {
            uint64_t r = world_random(&x);
            strata *s = open[r / 8 % HANDLES];
            if (r % 8 < 4)
                write_something(s, &x);
            else if (r % 8 == 4)
                write_something(other, &x);
            else if (r % 8 == 5 && step % 3 == 0)
                world_merge(here, there);
            else
                compare(r / 64 % 4 == 0 ? exact : open[r / 16 % HANDLES], s,
                        r / 512 % 5 == 0 ? NULL : names[r / 4096 % ENTITIES]);
        }
        for (size_t i = 0; i < HANDLES; i++) {
            compare(exact, open[i], NULL);
            strata_close(open[i]);
        }
        strata_close(exact);
        strata_close(other);
    }
}

/* A handle reads one entity right after what touches it, and nothing else did. */
static void test_what_touches_the_entity_is_seen(void **state)
{
    (void)state;
    world_init("w");
    strata *a = world_open("w", "anna"), *b = world_open("w", "bert");
    world_set(a, "api", "y", "1");
    world_shows(a, "api", "y", "1"); /* from here on there is an index file to be behind */
    world_shows(b, "api", "y", "1");
    world_set(a, "api", "y", "2");
    world_shows(b, "api", "y", "2");
    world_set(a, "other", "y", "3");
    world_shows(b, "api", "y", "2");
    world_init("v");
    world_merge("v", "w");
    strata *c = world_open("v", "carl");
    world_set(c, "api", "y", "4");
    strata_close(c);
    /* The record that takes it in does not name it. */
    strata_merge_result merged;
    ok(a, strata_merge_state(a, world_path("v"), false, &merged));
    assert_true(merged.records > 0);
    world_shows(b, "api", "y", "4");
    strata_close(a);
    strata_close(b);
}

static void has_none(strata *s, const char *entity)
{
    assert_int_equal(strata_fact_get(s, entity, "y", 0, &(strata_attribute){0}), STRATA_NOT_FOUND);
}

/* The files are put back to an earlier moment, in place, under a process that goes on. */
static void put_back(const char *name, unsigned again)
{
    world_init(name);
    strata *a = world_open(name, "anna"), *b = world_open(name, "bert");
    for (int i = 0; i < 3; i++)
        world_set(b, "old", "y", "1");
    has_none(a, "never");
    world_shows(a, "old", "y", "1");
    strata_close(b);
    world_run("rm -rf saved; cp -a %s/.strata saved", name);
    b = world_open(name, "bert");
    for (int i = 0; i < 4; i++)
        world_set(b, "lost", "y", "1");
    has_none(a, "fresh");
    strata_close(b);
    world_run("for f in page $(cd saved; echo log/*/*.jsonl); do "
              "dd if=saved/$f of=%s/.strata/$f conv=notrunc 2>/dev/null; done; "
              "for f in $(cd saved; echo log/*/*.jsonl); do "
              "truncate -s $(stat -c %%s saved/$f) %s/.strata/$f; done",
              name, name);
    world_run("rm %s/.strata/witness/*", name); /* a snapshot leaves no trace */
    b = world_open(name, "bert");
    for (unsigned i = 0; i < again; i++)
        world_set(b, "fresh", "y", "7");
    world_shows(b, "fresh", "y", "7");
    world_shows(a, "fresh", "y", "7");
    strata_close(b);
    strata_close(a);
}

static void test_put_back_under_a_handle(void **state)
{
    (void)state;
    put_back("shorter", 2);
    put_back("equal", 4);
    put_back("longer", 6);
}

/* It may touch what its own version says that it touches, and does so in the index that all share. */
static void test_an_operation_of_a_newer_version(void **state)
{
    (void)state;
    world_init("w");
    strata *a = world_open("w", "anna"), *b = world_open("w", "bert");
    struct st_op op = {.kind = ST_OP_UNKNOWN, .raw = ST_STR("{\"op\":\"rename\",\"to\":\"new\"}")};
    struct st_record record = {.ops = &op, .op_count = 1};
    has_none(a, "never");
    assert_int_equal(st_log_lock(&b->log), ST_OK);
    assert_int_equal(st_log_append(&b->log, &record, (struct st_hlc){0}), ST_OK);
    st_log_unlock(&b->log);
    has_none(a, "new");
    strata_close(b);
    strata_close(a);
}

static int open_files(void)
{
    int n = 0;
    DIR *d = opendir("/proc/self/fd");
    assert_non_null(d);
    while (readdir(d) != NULL)
        n++;
    closedir(d);
    return n;
}

/* A server has a handle for each of its agents, and each boot is another log. */
static void test_many_lives_keep_no_files_open(void **state)
{
    (void)state;
    world_init("w");
    for (int i = 0; i < 20; i++) {
        world_boot++;
        strata *s = world_open("w", "anna");
        world_set(s, "old", "y", "1");
        strata_close(s);
    }
    strata *exact = world_open("w", "bert");
    world_shows(exact, "old", "y", "1"); /* the index is up to date */
    strata_close(exact);
    strata *s = world_open("w", "anna");
    int before = open_files();
    has_none(s, "never");
    assert_true(open_files() - before < 10);
    world_shows(s, "old", "y", "1");
    strata_close(s);
}

/* After a restart, a process that may only read has no page, only the files. */
static void test_read_only_behind_a_segment_that_was_only_begun(void **state)
{
    (void)state;
    const char *name = "w";
    world_init(name);
    strata *s = world_open(name, "anna");
    for (int i = 0; i < 3; i++)
        world_set(s, "old", "y", "1");
    strata_close(s);
    world_run("cd %s/.strata; for d in log/*; do : > $d/0000000000000004.jsonl; done", name);
    world_boot++;
    strata_options options = {.size = sizeof options, .read_only = true};
    strata_error error;
    assert_int_equal(strata_open(world_path(name), &options, &s, &error), STRATA_OK);
    world_shows(s, "old", "y", "1");
    has_none(s, "never");
    strata_close(s);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, world_setup, world_teardown)
    const struct CMUnitTest tests[] = {
        TEST(test_all_handles_show_the_same),
        TEST(test_what_touches_the_entity_is_seen),
        TEST(test_put_back_under_a_handle),
        TEST(test_an_operation_of_a_newer_version),
        TEST(test_many_lives_keep_no_files_open),
        TEST(test_read_only_behind_a_segment_that_was_only_begun),
    };
    return cmocka_run_group_tests_name("lib handles", tests, NULL, NULL);
}
