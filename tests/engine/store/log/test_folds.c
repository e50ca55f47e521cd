/* test_folds.c - folds, in a build whose contexts list at most ST_EPOCHS_MAX epochs, and which so folds often. */
#include "support/lib_world.h"

#include <stdlib.h>

static void count_one(const char *name)
{
    strata *s = world_open(name, "ann");
    ok(s, world_write(s, STRATA_COUNT, "written", NULL, "1", NULL));
    strata_close(s);
}

static void count_in_a(void)
{
    count_one("a");
}

static void set_port(const char *name, const char *value)
{
    strata *s = world_open(name, "ann");
    world_set(s, "api", "port", value);
    strata_close(s);
}

static size_t port_values(const char *name)
{
    strata_attribute port;
    strata *s = world_open(name, NULL);
    ok(s, strata_fact_get(s, "api", "port", 0, &port));
    strata_close(s);
    return port.count;
}

static int ignore_finding(void *arg, const strata_finding *f)
{
    (void)arg;
    if (f->severity > 1)
        print_error("%s\n", f->what);
    return 0;
}

/* The doctor also compares the index with one that it builds anew. */
static void is_healthy(const char *name)
{
    strata *s = world_open(name, NULL);
    ok(s, strata_doctor(s, false, ignore_finding, NULL));
    strata_close(s);
}

/* The first epoch sets the port, and each counts 1. */
static void use_epochs(const char *name, int count)
{
    world_init(name);
    set_port(name, "first");
    for (int i = 0; i < count; i++, world_boot++)
        count_one(name);
}

static void test_restarts_go_on_without_a_command(void **state)
{
    (void)state;
    use_epochs("a", 6 * ST_EPOCHS_MAX);
    assert_int_equal(world_counted("a"), 6 * ST_EPOCHS_MAX);

    /* Only a fold says that this write knows the first one. */
    set_port("a", "last");
    assert_int_equal(port_values("a"), 1);
    is_healthy("a");

    /* Without folds, the last record would have more than 6 * ST_EPOCHS_MAX fields. */
    world_run("cat a/.strata/log/*/* | awk -F , 'NF > %d { exit 1 }'", 5 * ST_EPOCHS_MAX);
}

/* Each epoch has its own threshold. So the number of epochs varies, and some of them write a fold. */
static void test_a_kill_or_a_power_failure_at_any_step(void **state)
{
    (void)state;
    bool killed = true;
    uint64_t strike = 0;
    while (killed) {
        for (int variant = 0; variant < 8; variant++) {
            int epochs = 4 + variant / 2;
            bool power_fails = variant % 2 == 1;
            world_run("rm -rf a");
            use_epochs("a", epochs);
            if (power_fails)
                world_power_watch("a");
            killed = world_killed(count_in_a, strike + 1, 0);
            if (power_fails)
                world_power_fail("a", strike % 2 == 0);
            assert_in_range(world_counted("a"), epochs + !killed, epochs + 1);

            set_port("a", "last");
            assert_int_equal(port_values("a"), 1);
            is_healthy("a");
        }
        strike++;
    }
    assert_true(strike > 10);
}

static void test_a_copy_that_was_away_merges(void **state)
{
    (void)state;
    world_init("away");
    world_init("a");
    world_merge("away", "a");
    set_port("away", "unseen");
    set_port("a", "first");
    for (int i = 0; i < 3 * ST_EPOCHS_MAX; i++, world_boot++)
        count_one("a");

    /* A fold must not count for a writer that has not seen it. */
    world_merge("a", "away");
    assert_int_equal(port_values("a"), 2);
    world_merge("away", "a");
    world_same_digest("a", "away");

    set_port("away", "settled");
    world_merge("a", "away");
    assert_int_equal(port_values("a"), 1);
}

/* --- against a model -------------------------------------------------------------------------- */

#define COPIES     3
#define WRITES_MAX 64

/* Sets of the writes of one attribute, a bit for each. */
struct model {
    uint64_t known[COPIES];
    uint64_t known_before[WRITES_MAX];
    int write_count;
};

static uint64_t live_writes(const struct model *m, int copy)
{
    uint64_t live = m->known[copy];
    for (int i = 0; i < m->write_count; i++)
        if ((m->known[copy] >> i & 1) != 0)
            live &= ~m->known_before[i];
    return live;
}

static uint64_t shown_writes(const char *name)
{
    strata_attribute port;
    uint64_t shown = 0;
    strata *s = world_open(name, NULL);
    (void)strata_fact_get(s, "api", "port", 0, &port);
    for (size_t i = 0; i < port.count; i++)
        shown |= UINT64_C(1) << strtoul(port.items[i].value, NULL, 10);
    strata_close(s);
    return shown;
}

static void archive(const char *name)
{
    strata_archive_options all = {.size = sizeof all, .force = true};
    strata *s = world_open(name, "ann");
    ok(s, strata_archive(s, &all, &(strata_archived){0}));
    strata_close(s);
}

static void model_write(struct model *m, int copy, const char *name)
{
    char value[16];
    snprintf(value, sizeof value, "%d", m->write_count);
    set_port(name, value);
    m->known_before[m->write_count] = m->known[copy];
    m->known[copy] |= UINT64_C(1) << m->write_count++;
}

static void run_model(uint64_t seed, bool with_archives)
{
    static const char *const names[COPIES] = {"a", "b", "c"};
    struct model m = {0};
    int counted = 0;
    world_run("rm -rf a b c");
    for (int i = 0; i < COPIES; i++) {
        world_init(names[i]);
        if (i > 0)
            world_merge(names[i], "a");
    }

    for (int step = 0; step < 120 && m.write_count < WRITES_MAX; step++) {
        int copy = (int)(world_random(&seed) % COPIES);
        int other = (copy + 1 + (int)(world_random(&seed) % (COPIES - 1))) % COPIES;
        uint64_t choice = world_random(&seed) % 16;
        if (choice < 6) {
            world_boot++;
            count_one(names[copy]);
            counted++;
        } else if (choice < 9) {
            model_write(&m, copy, names[copy]);
        } else if (choice < 14) {
            world_merge(names[copy], names[other]);
            m.known[copy] |= m.known[other];
        } else if (choice == 14) {
            world_run("rm -f %s/.strata/index-12.db*", names[copy]);
        } else if (with_archives) {
            archive(names[copy]);
        }
        assert_int_equal(shown_writes(names[copy]), live_writes(&m, copy));
    }

    for (int i = 0; i < 2 * COPIES; i++)
        world_merge(names[(i + 1) % COPIES], names[i % COPIES]);
    for (int i = 0; i < COPIES; i++) {
        world_same_digest(names[i], "a");
        assert_int_equal(world_counted(names[i]), counted);
        is_healthy(names[i]);
    }
}

static void test_copies_that_fold_and_archive_agree_with_a_model(void **state)
{
    (void)state;
    const char *wanted = getenv("STRATA_FOLD_SEEDS");
    uint64_t seeds = wanted != NULL ? strtoull(wanted, NULL, 10) : 3;
    for (uint64_t seed = 1; seed <= seeds; seed++) {
        print_message("seed %d\n", (int)seed);
        run_model(seed * 7919, seed % 3 != 1);
    }
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, world_setup, world_teardown)
    const struct CMUnitTest tests[] = {
        TEST(test_restarts_go_on_without_a_command),
        TEST(test_a_kill_or_a_power_failure_at_any_step),
        TEST(test_a_copy_that_was_away_merges),
        TEST(test_copies_that_fold_and_archive_agree_with_a_model),
    };
    return cmocka_run_group_tests_name("folds", tests, NULL, NULL);
}
