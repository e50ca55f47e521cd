/*
 * year.c - replays the days of a fleet on a simulated clock, with the real library and real files.
 *
 *   year [DAYS [DIRECTORY]]
 *
 * The automatic rule drops what is older than two days, and the machine restarts once a month. The live
 * data is what `strata export` writes for the facts and the tasks, and the bytes of what it leaves out:
 * the results of tasks, and the keys of operations. DIRECTORY gets the first and the last workspace.
 */
#include "support/lib_world.h"

#include "actions/import_export/export.h"
#include "api/handle/handle.h"

#include <inttypes.h>
#include <stdlib.h>

#define DAY_MS   (24 * 3600 * 1000)
#define AGE_DAYS 2
#define AGENTS   10
/* Of the whole fleet. Each entity has ten attributes. */
#define FACTS 5000
/* What each agent does in a day. */
#define HEARTBEATS 240 /* every sixth has a new status */
#define WRITES     120
#define TASKS      5 /* added, claimed and finished */
#define OPERATIONS 5

#define SENTENCE "the checks pass on the main branch, and the change waits for a review"

static unsigned days = 365, waited_days;
static const char *keep;
static uint64_t seed = 24, serial, unexported_size;

static void write_fact(strata *s, uint64_t fact)
{
    char entity[32], attribute[32], value[128];
    snprintf(entity, sizeof entity, "service-%" PRIu64, fact / 10);
    snprintf(attribute, sizeof attribute, "note-%" PRIu64, fact % 10);
    snprintf(value, sizeof value, "%016" PRIx64 ": %.40s", world_random(&seed), SENTENCE);
    strata_op op = {STRATA_SET, entity, attribute, value, .value_size = STRATA_NUL};
    (void)world_get(s, entity, attribute);
    ok(s, strata_write(s, &op, 1, STRATA_NO_FLUSH, NULL, NULL));
}

static void do_task(strata *s)
{
    char title[128], id[STRATA_TASK_SIZE];
    strata_task_taken taken;
    snprintf(title, sizeof title, "repair the failing test number %" PRIu64 " of the parser",
             ++serial);
    strata_task_new task = {sizeof task, title, .priority = STRATA_PRIORITY_NONE, .data = SENTENCE,
                            .data_size = STRATA_NUL};
    strata_task_query any = {.size = sizeof any, .agent = s->agent};
    ok(s, strata_task_add(s, &task, STRATA_NO_FLUSH, id, NULL));
    ok(s, strata_task_next(s, &any, 0, 600000, 0, NULL, &taken));
    strata_task_end end = {sizeof end, taken.id,   taken.token,   "done",
                           SENTENCE,   STRATA_NUL, .commit = NULL};
    ok(s, strata_task_finish(s, &end, NULL));
    unexported_size += strlen(SENTENCE);
}

static void do_operation(strata *s)
{
    char key[32];
    strata_op_answer a;
    snprintf(key, sizeof key, "deploy-%" PRIu64, ++serial);
    strata_op_request request = {sizeof request, key, .command = "./deploy.sh"};
    ok(s, strata_op_begin(s, &request, &a));
    ok(s, strata_op_report(s, key, a.token, SENTENCE, strlen(SENTENCE), a.executor));
    unexported_size += strlen(key);
}

static void work(strata *s, unsigned tick)
{
    char status[32];
    snprintf(status, sizeof status, "working on step %u", tick / 6);
    ok(s, strata_beat(s, status));
    if (tick % (HEARTBEATS / WRITES) == 0)
        write_fact(s, world_random(&seed) % FACTS);
    if (tick % (HEARTBEATS / TASKS) == 0)
        do_task(s);
    if (tick % (HEARTBEATS / OPERATIONS) == 0)
        do_operation(s);
}

static void pass_day(void)
{
    strata *agents[AGENTS];
    strata_archive_options due;
    for (int i = 0; i < AGENTS; i++)
        agents[i] = world_open("fleet", (char[]){'a', 'g', 'e', 'n', 't', (char)('0' + i), '\0'});
    for (unsigned tick = 0; tick < HEARTBEATS; tick++) {
        for (int i = 0; i < AGENTS; i++)
            work(agents[i], tick);
        world_fixed_ms += DAY_MS / HEARTBEATS + 1;
        world_term_ms += DAY_MS / HEARTBEATS + 1;
    }

    /* The rule pauses for its age at most. */
    waited_days++;
    if (strata_archive_due(agents[0], &due)) {
        ok(agents[0], strata_archive(agents[0], &due, &(strata_archived){0}));
        waited_days = 0;
    }
    assert_true(waited_days < AGE_DAYS);
    assert_false(strata_archive_due(agents[1], &due));
    for (int i = 0; i < AGENTS; i++)
        strata_close(agents[i]);
}

static uint64_t live_size(void)
{
    strata *s = world_open("fleet", NULL);
    strata_fact_query facts = {.size = sizeof facts};
    struct export_counts counts = {0};
    FILE *out = tmpfile();
    ok(s, export_write(s, IMPORT_JSONL, false, &facts, out, &counts));
    ok(s, export_beads(s, out, &counts));
    uint64_t size = (uint64_t)ftell(out) + unexported_size;
    fclose(out);
    strata_close(s);
    return size;
}

static double megabytes(const char *part)
{
    return (double)st_tree_measure(world_file("fleet", part), 4).size / 1e6;
}

static double report(unsigned day)
{
    strata_status status;
    double live = (double)live_size() / 1e6, state = megabytes("");
    world_status("fleet", &status);
    printf(
        "day %3u: %7" PRIu64
        " records; MB: live %.2f, state %.2f (%.1f times): logs %.2f, snapshot %.2f, ledger %.2f\n",
        day, status.records, live, state, state / live, megabytes("log"), megabytes("snapshot"),
        megabytes("strong"));
    /* The read marks have a fixed size, which would outweigh the data of a few days. */
    return (days < 365 ? state - megabytes("reads") : state) / live;
}

static void test_the_state_stays_small(void **state)
{
    (void)state;
    world_fixed_ms = st_clock_ms(ST_CLOCK_WALL) - (uint64_t)days * DAY_MS;
    if (world_fixed_ms < ST_CLOCK_MS_MIN)
        world_fixed_ms = ST_CLOCK_MS_MIN;
    world_init("fleet");
    strata *s = world_open("fleet", "ann");
    for (uint64_t fact = 0; fact < FACTS; fact++)
        write_fact(s, fact);
    ok(s, strata_archive_rule_set(
              s, &(strata_archive_rule){true, true, .older_than_ms = AGE_DAYS * DAY_MS}));
    strata_close(s);
    for (unsigned day = 1; day <= days; day++) {
        world_boot = (uint8_t)(day / 30);
        pass_day();
        if (day < days && (day == 1 || day % 30 == 0))
            (void)report(day);
        if (keep != NULL && (day == 1 || day == days))
            world_run("cp -a fleet '%s/day-%u'", keep, day);
    }
    assert_true(report(days) <= 5);
}

int main(int argc, char **argv)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_the_state_stays_small, world_setup, world_teardown)};
    days = argc > 1 ? (unsigned)atoi(argv[1]) : days;
    keep = argc > 2 ? argv[2] : NULL;
    return cmocka_run_group_tests_name("year", tests, NULL, NULL);
}
