/* test_lib_version.c - each copy tells which version of Strata it runs, once, and others see it. */
#include "support/lib_world.h"

#include "api/handle/handle.h"

/* As version 0.1.0, which tells nothing. */
static void set_by_old(const char *name, const char *value)
{
    strata *s = world_open(name, "otto");
    s->version_announced = s->log.identity.epoch;
    world_set(s, "api", "port", value);
    strata_close(s);
}

static void merge_by_old(const char *to, const char *from)
{
    strata_merge_result r;
    strata *s = world_open(to, NULL);
    s->version_announced = s->log.identity.epoch;
    ok(s, strata_merge_state(s, world_path(from), false, &r));
    strata_close(s);
}

static void set_by_new(const char *name, const char *value)
{
    strata *s = world_open(name, "nina");
    world_set(s, "api", "port", value);
    strata_close(s);
}

/* How many operations of all logs of a copy tell a version. */
static void told(const char *name, int count)
{
    world_run("test $(cat %s/.strata/log/*/*.jsonl | grep -o '\"op\":\"version\"' | wc -l) -eq %d",
              name, count);
}

static void version_is(const char *at, const char *of, const char *version)
{
    strata_status st;
    strata *s = world_open(at, NULL);
    ok(s, strata_status_get(s, &st));
    const char *found = "not there";
    for (size_t i = 0; i < st.replica_count; i++)
        if (strcmp(st.replicas[i].name, of) == 0)
            found = st.replicas[i].version;
    assert_string_equal(found, version);
    strata_close(s);
}

static void test_it_is_told_once_with_what_the_copy_writes_anyway(void **state)
{
    (void)state;
    world_init("a");
    strata *s = world_open("a", "nina");
    world_get(s, "api", "port");
    strata_close(s);
    told("a", 0);
    for (int i = 0; i < 3; i++)
        set_by_new("a", "1");
    told("a", 1);
    assert_int_equal(world_records("a", NULL), 3);
    world_run("sed -i 's/ .*/ 0.1.9/' a/.strata/version"); /* as an earlier version left it */
    set_by_new("a", "2");
    set_by_new("a", "3");
    told("a", 2);
}

static int count_event(void *arg, const strata_event *e)
{
    ++*(int *)arg;
    assert_int_equal(e->kind, STRATA_SET);
    return 0;
}

static void test_it_is_no_event(void **state)
{
    (void)state;
    uint64_t next;
    int count = 0;
    world_init("a");
    set_by_new("a", "1");
    set_by_new("a", "2");
    strata *s = world_open("a", NULL);
    ok(s, strata_events(s, 0, 2, &next, count_event, &count));
    assert_int_equal(count, 2);
    strata_close(s);
}

static void test_a_copy_that_tells_none_is_of_the_first_version(void **state)
{
    (void)state;
    static const char *const names[] = {"new", "old", "far"};
    for (int i = 0; i < 3; i++)
        world_init(names[i]);
    set_by_new("new", "1");
    merge_by_old("old", "new");
    set_by_old("old", "2");
    world_merge("far", "old"); /* what the new copy wrote comes through the old one */
    version_is("far", "new", STRATA_VERSION);
    version_is("far", "old", "0.1.0");
    set_by_new("far", "3");
    world_merge("new", "far");
    version_is("new", "far", STRATA_VERSION);
}

/* Versions alone are no reason to tell each other what was seen. */
static void test_copies_that_only_take_in_tell_it_and_come_to_rest(void **state)
{
    (void)state;
    world_init("a");
    world_init("b");
    world_init("c");
    set_by_new("a", "1");
    world_merge("b", "a");
    told("b", 2); /* of both */
    assert_int_equal(world_merge("a", "b"), 0);
    assert_int_equal(world_merge("b", "a"), 0);
    set_by_new("a", "2");
    world_merge("c", "a");
    set_by_new("c", "3");
    world_merge("b", "c");
    world_merge("a", "b");
    world_merge("a", "c");
    version_is("a", "c", STRATA_VERSION);
}

/* A record that is as large as it may be has no room for it; the next one has. */
static void test_a_full_record_is_written_without(void **state)
{
    (void)state;
    enum { MANY = 1024 };
    static strata_op ops[MANY];
    static char names[MANY][8];
    world_init("a");
    for (int i = 0; i < MANY; i++) {
        snprintf(names[i], sizeof names[i], "n%d", i);
        ops[i] = (strata_op){.kind = STRATA_SET,
                             .entity = "e",
                             .attribute = names[i],
                             .value = "1",
                             .value_size = STRATA_NUL};
    }
    strata *s = world_open("a", "nina");
    ok(s, strata_write(s, ops, MANY, 0, NULL, NULL));
    told("a", 0);
    strata_close(s);
    set_by_new("a", "1");
    told("a", 1);
}

int main(void)
{
#define T(f) cmocka_unit_test_setup_teardown(f, world_setup, world_teardown)
    const struct CMUnitTest tests[] = {
        T(test_it_is_told_once_with_what_the_copy_writes_anyway),
        T(test_it_is_no_event),
        T(test_a_copy_that_tells_none_is_of_the_first_version),
        T(test_copies_that_only_take_in_tell_it_and_come_to_rest),
        T(test_a_full_record_is_written_without),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
