/* test_as_of.c - a past value costs few rows among many versions, and equals a plain replay. */
#include "support/lib_world.h"
#include "support/sqlite_steps.h"

#include <stdlib.h>

#define START_MS UINT64_C(1800000000000)

static void write_at(strata *s, uint64_t ms, int kind, int number)
{
    char value[16];
    snprintf(value, sizeof value, "%d", number);
    strata_op op = {.kind = kind, .entity = "e", .attribute = "a"};
    op.value = kind == STRATA_UNSET ? NULL : value;
    op.value_size = op.value != NULL ? strlen(value) : 0;
    world_fixed_ms = ms;
    ok(s, strata_write(s, &op, 1, STRATA_NO_FLUSH, NULL, NULL));
}

/* 0: there was none. */
static int value_at(strata *s, uint64_t ms)
{
    strata_attribute a;
    int code = strata_fact_get(s, "e", "a", ms, &a);
    if (code == STRATA_NOT_FOUND)
        return 0;
    ok(s, code);
    return atoi(a.shown->value);
}

static void test_few_rows_among_many_versions(void **state)
{
    (void)state;
    enum { VERSIONS = 30000 }; /* their entries fill 938 rows */
    world_init("a");
    strata *s = world_open("a", "ann");
    for (int i = 1; i <= VERSIONS; i++)
        write_at(s, START_MS + (uint64_t)i, STRATA_SET, i);
    world_shows(s, "e", "a", "30000");
    strata_close(s);
    for (int i = 0; i <= VERSIONS; i += 1500) {
        s = world_open("a", "ann");
        steps = 0;
        assert_int_equal(value_at(s, START_MS + (uint64_t)i), i);
        assert_in_range(steps, 1, 150);
        strata_close(s);
    }
}

/* --- copies that were away, with clocks that differ ------------------------------------------- */

#define WRITES 1500

struct history {
    struct version {
        uint64_t ms;
        int value;
    } list[WRITES]; /* newest arrival first */
    size_t count;
};

static int note(void *arg, const strata_event *e)
{
    struct history *h = arg;
    h->list[h->count++] = (struct version){e->time_ms, atoi(e->value)};
    return 0;
}

/* The latest write counts, and of equally late ones the last to arrive. */
static int replayed(const struct history *h, uint64_t ms)
{
    struct version best = {0};
    for (size_t i = 0; i < h->count; i++)
        if (h->list[i].ms <= ms && h->list[i].ms > best.ms)
            best = h->list[i];
    return best.value;
}

static void test_equals_a_replay(void **state)
{
    (void)state;
    static const char *const names[] = {"a", "b", "c"};
    static struct history h;
    strata *copies[3];
    uint64_t seed = 24;
    for (size_t i = 0; i < 3; i++) {
        world_init(names[i]);
        if (i > 0)
            world_merge(names[i], "a");
        copies[i] = world_open(names[i], "ann");
    }
    for (int i = 1; i <= WRITES; i++) {
        size_t at = world_random(&seed) % 3;
        write_at(copies[at], START_MS + (uint64_t)i + 20 * at,
                 world_random(&seed) % 9 == 0 ? STRATA_UNSET : STRATA_SET, i);
        if (world_random(&seed) % 50 == 0)
            world_merge(names[at], names[(at + 1) % 3]);
    }
    for (size_t i = 0; i < 3; i++) {
        h.count = 0;
        ok(copies[i], strata_history(copies[i], "e", "a", 0, note, &h));
        assert_true(h.count > WRITES / 2);
        for (uint64_t ms = START_MS; ms < START_MS + WRITES + 50; ms += 3)
            assert_int_equal(value_at(copies[i], ms), replayed(&h, ms));
        strata_close(copies[i]);
    }
}

/* Members come, go and return, and an unset ends them all. Each is one bit. */
static void test_a_past_set_has_the_members_of_then(void **state)
{
    (void)state;
    enum { CHANGES = 300 };
    unsigned members[CHANGES] = {0};
    uint64_t seed = 24;
    world_init("a");
    strata *s = world_open("a", "ann");
    for (uint64_t i = 1; i < CHANGES; i++) {
        unsigned bit = 1u << world_random(&seed) % 8, had = members[i - 1];
        int kind = i % 70 == 0                ? STRATA_UNSET
                   : (had & bit) && i % 3 > 0 ? STRATA_REMOVE
                                              : STRATA_ADD;
        members[i] = kind == STRATA_UNSET ? 0 : kind == STRATA_ADD ? had | bit : had & ~bit;
        write_at(s, START_MS + i, kind, (int)bit);
    }
    for (uint64_t i = 1; i < CHANGES; i++) {
        strata_attribute a;
        int sum = 0, code = strata_fact_get(s, "e", "a", START_MS + i, &a);
        for (size_t k = 0; code == STRATA_OK && k < a.count; k++)
            sum += atoi(a.items[k].value);
        assert_int_equal(sum, members[i]);
    }
    strata_close(s);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_few_rows_among_many_versions, world_setup,
                                        world_teardown),
        cmocka_unit_test_setup_teardown(test_equals_a_replay, world_setup, world_teardown),
        cmocka_unit_test_setup_teardown(test_a_past_set_has_the_members_of_then, world_setup,
                                        world_teardown),
    };
    cmocka_set_test_filter(getenv("TEST"));
    return cmocka_run_group_tests(tests, NULL, NULL);
}
