/* test_archive.c - archiving with real files: kills, other processes, and random histories. */
#include "support/lib_world.h"

#include "api/handle/handle.h"

#include <inttypes.h>
#include <stdlib.h>

#define DAY_MS (24 * 3600 * 1000)

static void archive_with(const char *name, uint64_t older_than_ms, bool drop)
{
    strata *s = world_open(name, NULL);
    strata_archive_options o = {sizeof o, older_than_ms, .drop = drop};
    ok(s, strata_archive(s, &o, &(strata_archived){0}));
    strata_close(s);
}

static void put(const char *name, int kind, const char *attribute, const char *value)
{
    strata *s = world_open(name, name);
    ok(s, world_write(s, kind, "x", attribute, value, NULL));
    strata_close(s);
}

static int refuse_damage(void *arg, const strata_finding *f)
{
    if (f->severity == 2)
        fail_msg("%s: %s", (const char *)arg, f->what);
    return 0;
}

/* The doctor also builds a second index from the snapshot and the logs. */
static void healthy(const char *name)
{
    strata *s = world_open(name, NULL);
    ok(s, strata_doctor(s, false, refuse_damage, (void *)name));
    strata_close(s);
}

static int add_event(void *text, const strata_event *e)
{
    if (e->kind != STRATA_SEEN)
        st_buf_printf(text, "%" PRIu64 " %s %s %d\n", e->cursor, e->id, e->value, e->current);
    return 0;
}

/* A checksum of the events with their cursors, and of the history of x. */
static uint64_t history_sum(const char *name)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    strata *s = world_open(name, NULL);
    ok(s, strata_events(s, 0, 0, &(uint64_t){0}, add_event, &text));
    ok(s, strata_history(s, "x", NULL, 0, add_event, &text));
    strata_close(s);
    return st_checksum(text.p, text.n);
}

/* b has a member that a has removed since, and a write of its own. */
static void part_ways(bool archived_before)
{
    world_run("rm -rf a b");
    world_init("a");
    world_init("b");
    put("a", STRATA_ADD, "tag", "old");
    world_merge("b", "a");
    if (archived_before) {
        archive_with("a", 0, false);
        archive_with("b", 0, false);
    }
    put("a", STRATA_REMOVE, "tag", "old");
    put("a", STRATA_SET, "port", "1");
    put("b", STRATA_SET, "own", "kept");
}

static void meet_again(const char *port)
{
    strata_attribute tags;
    world_merge("b", "a");
    world_merge("a", "b");
    world_same_digest("a", "b");
    strata *s = world_open("b", NULL);
    expect_code(s, strata_fact_get(s, "x", "tag", 0, &tags), STRATA_NOT_FOUND);
    world_shows(s, "x", "own", "kept");
    world_shows(s, "x", "port", port);
    assert_int_equal(world_pending(s, STRATA_PENDING_CONFLICT, &(strata_pending){0}), 0);
    strata_close(s);
}

/* --- kills ------------------------------------------------------------------------------------ */

static void archive_a(void)
{
    archive_with("a", 0, false);
}

static void merge_into_b(void)
{
    world_merge("b", "a");
}

enum { AFTER_ANOTHER = 1, POWER_FAILS = 2, VARIANTS = 4 };

static bool interrupted(const char *name, void (*work)(void), uint64_t step, int variant)
{
    if (variant & POWER_FAILS)
        world_power_watch(name);
    bool killed = world_killed(work, step, 0);
    if (variant & POWER_FAILS)
        world_power_fail(name, step % 2 == 0);
    healthy(name);
    return killed;
}

static bool archive_is_killed(uint64_t step, int variant)
{
    uint64_t sum = history_sum("a");
    bool killed = interrupted("a", archive_a, step, variant);
    assert_int_equal(history_sum("a"), sum);
    if (step % 2 == 0)
        put("a", STRATA_SET, "port", "1");
    sum = history_sum("a");
    archive_a();
    assert_int_equal(history_sum("a"), sum);
    world_run("set -- a/.strata/snapshot/*; test $# = 2 && ! grep -rq port a/.strata/log");
    meet_again("1");
    return killed;
}

static bool merge_is_killed(uint64_t step, int variant)
{
    archive_a();
    bool killed = interrupted("b", merge_into_b, step, variant);
    char shown[33], rebuilt[33];
    world_digest("b", shown);
    world_rebuilt_digest("b", rebuilt);
    assert_string_equal(shown, rebuilt);
    put("a", STRATA_SET, "port", "2");
    meet_again("2");
    return killed;
}

static void at_every_step(bool (*is_killed)(uint64_t step, int variant))
{
    for (int variant = 0; variant < VARIANTS; variant++) {
        uint64_t step = 0;
        if (getenv("STRATA_LONG") == NULL && variant != AFTER_ANOTHER && variant != POWER_FAILS)
            continue;
        do
            part_ways(variant & AFTER_ANOTHER);
        while (is_killed(++step, variant));
        assert_true(step > 20);
    }
}

static void test_an_archive_is_killed_at_every_step(void **state)
{
    (void)state;
    at_every_step(archive_is_killed);
}

static void test_a_merge_is_killed_at_every_step(void **state)
{
    (void)state;
    at_every_step(merge_is_killed);
}

/* --- other processes -------------------------------------------------------------------------- */

#define WRITERS 4
#define RUNS    8

/* Each write expects the one before, and its answer reads the history. */
static int write_or_archive(void *arg, size_t i)
{
    char name[16], value[16], before[16] = "";
    (void)arg;
    for (int run = 0; i == WRITERS && run < RUNS; run++)
        archive_with("a", 0, run % 2 == 0);
    if (i == WRITERS)
        return !st_file_write(world_path("over"), 0, ST_STR(""));
    snprintf(name, sizeof name, "w%zu", i);
    strata *s = world_open("a", name);
    for (int n = 1; n < 5000 && (n == 1 || !st_exists(world_path("over"))); n++) {
        strata_op set = {STRATA_SET, "x", name, value, .value_size = STRATA_NUL};
        strata_written answer;
        snprintf(value, sizeof value, "%d", n);
        ok(s, strata_write(s, &set, 1, STRATA_ANSWER, &(strata_expect){n == 1, before, STRATA_NUL},
                           &answer));
        assert_true(n == 1 || answer.replaced_count == 0 ||
                    strcmp(answer.replaced.value, before) == 0);
        ok(s, strata_write(s, &(strata_op){STRATA_COUNT, "written", .delta = 1}, 1, 0, NULL, NULL));
        strcpy(before, value);
        st_sleep_ms(2);
    }
    strata_close(s);
    return 0;
}

static void test_agents_write_during_archives(void **state)
{
    int64_t sum = 0;
    (void)state;
    part_ways(false);
    world_be_patient();
    world_processes(WRITERS + 1, write_or_archive, NULL);
    strata *s = world_open("a", NULL);
    for (char name[] = "w0"; name[1] < '0' + WRITERS; name[1]++)
        sum += atoi(world_get(s, "x", name));
    strata_close(s);
    assert_int_equal(world_counted("a"), sum);
    healthy("a");
    meet_again("1");
}

static int archive_meanwhile(void *count, const strata_event *e)
{
    if ((*(size_t *)count)++ > 0)
        return 0;
    strata *s = world_open(e->agent, NULL);
    s->log.wait_ms = 50;
    ok(s, strata_archive(s, &(strata_archive_options){.size = sizeof(strata_archive_options)},
                         &(strata_archived){0}));
    strata_close(s);
    return 0;
}

static void test_a_slow_reader_keeps_its_files(void **state)
{
    size_t count = 0;
    (void)state;
    part_ways(false);
    world_merge("a", "b");
    strata *s = world_open("a", NULL);
    ok(s, strata_events(s, 0, 0, &(uint64_t){0}, archive_meanwhile, &count));
    assert_int_equal(count, 6);
    archive_a();
    world_run("! grep -rq port a/.strata/log");
    world_shows(s, "x", "port", "1");
    strata_close(s);
}

/* --- time ------------------------------------------------------------------------------------- */

static void test_only_old_records_go_and_the_past_stays(void **state)
{
    strata_attribute then;
    strata_written written[6];
    (void)state;
    world_init("a");
    strata *s = world_open("a", "ann");
    world_set(s, "x", "first", "run");
    archive_a();
    world_clock_ms += 3650LL * DAY_MS; /* a wrong clock must not block the archive */
    world_set(s, "x", "wrong", "time");
    world_clock_ms -= 3650LL * DAY_MS;
    for (char day[] = "0"; day[0] < '6'; day[0]++, world_clock_ms += DAY_MS) {
        ok(s, world_write(s, STRATA_SET, "x", "day", day, &written[day[0] - '0']));
        archive_with("a", 5 * DAY_MS / 2, false);
    }
    world_clock_ms -= 40LL * DAY_MS; /* nor must it make young records look old */
    archive_with("a", DAY_MS, true);
    world_clock_ms += 40LL * DAY_MS;
    world_run("test \"$(cat a/.strata/log/*/* | grep -o '\"v\":\"[0-5]\"' | tr -dc 0-5)\" = 345");
    for (int day = 0; day < 6; day++) {
        ok(s, strata_fact_get(s, "x", "day", written[day].time_ms + 1, &then));
        assert_int_equal(atoi(then.shown->value), day);
    }
    assert_int_equal(world_notices(s, "gap"), 0);
    archive_with("a", 11 * DAY_MS / 2, true);
    ok(s, strata_fact_get(s, "x", "day", written[1].time_ms + 1, &then));
    assert_int_equal(world_notices(s, "gap"), 0);
    expect_code(s, strata_fact_get(s, "x", "day", written[0].time_ms + 1, &then), STRATA_NOT_FOUND);
    assert_int_equal(world_notices(s, "gap from its beginning"), 1);
    strata_close(s);
}

/* --- random histories ------------------------------------------------------------------------- */

/* The second three copies are twins of the first. They take the same steps, but never archive. */
static const char *const names[] = {"a", "b", "c", "twin-a", "twin-b", "twin-c"};

/* Twins have other ids. These decide the order of items, and which add of a member is shown. */
static int add_items(void *sum, const strata_attribute *a)
{
    char text[200];
    for (const strata_item *i = a->items; i < a->items + a->count; i++) {
        int n = snprintf(text, sizeof text, "%s %d %s %" PRIu64, a->attribute, i->kind, i->value,
                         i->kind == STRATA_ITEM_MEMBER ? 0 : i->time_ms / DAY_MS);
        *(uint64_t *)sum += st_checksum(text, (size_t)n);
    }
    return 0;
}

static uint64_t state_sum(const char *name)
{
    uint64_t sum = 0;
    strata_fact_query all = {sizeof all, .with_absent = true};
    strata *s = world_open(name, NULL);
    ok(s, strata_fact_each(s, &all, add_items, &sum));
    strata_close(s);
    return sum;
}

static void random_step(uint64_t *seed)
{
    uint64_t copy = world_random(seed) % 3, other = world_random(seed) % 3;
    uint64_t move = world_random(seed) % 20, n = world_random(seed);
    world_fixed_ms += DAY_MS;
    world_boot = (uint8_t)(world_boot + (n % 31 == 0));
    for (size_t twin = 0; twin <= 3; twin += 3)
        if (move < 10)
            put(names[twin + copy], STRATA_SET + (int)(n % 4), names[other], names[n / 4 % 3]);
        else if (move < 17 && copy != other)
            world_merge(names[twin + copy], names[twin + other]);
    if (move >= 17) {
        archive_with(names[copy], n % 4 * 3 * DAY_MS, move == 19);
        healthy(names[copy]);
    }
    assert_int_equal(state_sum(names[copy]), state_sum(names[3 + copy]));
}

static void test_random_histories_agree_with_copies_that_never_archive(void **state)
{
    (void)state;
    for (uint64_t run = 1; run <= (getenv("STRATA_LONG") != NULL ? 20 : 2); run++) {
        uint64_t seed = run * 0x9e3779b97f4a7c15u;
        world_fixed_ms = ST_CLOCK_MS_MIN;
        world_run("rm -rf a b c twin-*");
        for (size_t i = 0; i < 6; i++) {
            world_init(names[i]);
            if (i % 3 > 0)
                world_merge(names[i], names[i - 1]);
        }
        for (int step = 0; step < 200; step++)
            random_step(&seed);
    }
    world_fixed_ms = 0;
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, world_setup, world_teardown)
    const struct CMUnitTest tests[] = {
        TEST(test_an_archive_is_killed_at_every_step),
        TEST(test_a_merge_is_killed_at_every_step),
        TEST(test_agents_write_during_archives),
        TEST(test_a_slow_reader_keeps_its_files),
        TEST(test_only_old_records_go_and_the_past_stays),
        TEST(test_random_histories_agree_with_copies_that_never_archive),
    };
    if (getenv("TEST") != NULL)
        cmocka_set_test_filter(getenv("TEST"));
    return cmocka_run_group_tests_name("archive", tests, NULL, NULL);
}
