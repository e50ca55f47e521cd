/* test_lib_plans.c - terms, time limits, limits on claims and the order of tasks, through the C API
 * and with clocks that the test moves. */
#include "support/lib_world.h"

#include <stdatomic.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

#define MINUTE UINT64_C(60000)

static const strata_task_query any = {.size = sizeof any};
static strata *ann, *bob;
static strata_task_taken taken;

static int setup(void **state)
{
    int code = world_setup(state);
    world_init("w");
    ann = world_open("w", "ann");
    bob = world_open("w", "bob");
    return code;
}

static int teardown(void **state)
{
    strata_close(ann);
    strata_close(bob);
    return world_teardown(state);
}

static void add(strata_rules rules)
{
    char id[STRATA_TASK_SIZE];
    strata_task_new t = {
        .size = sizeof t, .title = "t", .priority = STRATA_PRIORITY_NONE, .rules = rules};
    ok(ann, strata_task_add(ann, &t, STRATA_NO_FLUSH, id, NULL));
}

static int next(strata *s)
{
    return strata_task_next(s, &any, 0, 0, 0, NULL, &taken);
}

static int done(strata *s, const char *id)
{
    return strata_task_finish(
        s, &(strata_task_end){.size = sizeof(strata_task_end), .id = id, .state = "done"}, NULL);
}

static strata_task task(const char *id)
{
    strata_task t;
    ok(bob, strata_task_get(bob, id, &t));
    return t;
}

static uint64_t minutes_left(const char *id)
{
    return (task(id).left_ms + MINUTE - 1) / MINUTE;
}

static void pass_minutes(uint64_t minutes)
{
    world_term_ms += minutes * MINUTE;
    world_clock_ms += (int64_t)(minutes * MINUTE);
}

static void test_a_silent_agent_loses_its_task_after_ten_minutes(void **state)
{
    (void)state;
    add((strata_rules){0});
    ok(ann, next(ann));
    pass_minutes(9);
    expect_code(bob, next(bob), STRATA_TIMEOUT);
    pass_minutes(1);
    assert_string_equal(task("1").state, "ready");
    /* As long as no other agent has the task, ann can go on. */
    ok(ann, strata_task_checkpoint(ann, "1", 0, "half", STRATA_NUL, 0));
    expect_code(bob, next(bob), STRATA_TIMEOUT);
    pass_minutes(10);
    ok(bob, next(bob));
    expect_code(ann, done(ann, "1"), STRATA_CONFLICT);
    assert_non_null(strstr(strata_last_error(ann)->message, "no heartbeat"));
}

static void test_every_command_keeps_the_term(void **state)
{
    (void)state;
    add((strata_rules){0});
    add((strata_rules){.term_ms = 4 * MINUTE});
    add((strata_rules){0});
    ok(ann, strata_task_claim(ann, "1", 300 * MINUTE, 0, &taken));
    ok(ann, next(ann));
    ok(ann, strata_rules_set(ann, NULL, &(strata_rules){.term_ms = 30 * MINUTE}));
    ok(ann, next(ann));
    ok(ann, strata_task_checkpoint(ann, "1", 0, "half", STRATA_NUL, 0));
    ok(ann, strata_task_renew(ann, "3", 0, 0));
    for (int round = 0; round < 3; round++) {
        assert_int_equal(minutes_left("1"), 300);
        assert_int_equal(minutes_left("2"), 4);
        assert_int_equal(minutes_left("3"), 30);
        pass_minutes(2);
        strata_close(world_open("w", "ann")); /* any command */
    }
}

static void test_a_restarted_worker_does_not_keep_the_task_of_the_dead_one(void **state)
{
    uint64_t incarnation;
    (void)state;
    add((strata_rules){0});
    ok(ann, strata_agent_register(ann, false, &incarnation));
    pass_minutes(9); /* the registration is due while the claim lasts */
    ok(ann, strata_task_next(ann, &any, 0, 3 * MINUTE, 0, NULL, &taken));
    ok(ann, strata_task_checkpoint(ann, "1", 0, "half", STRATA_NUL, 0));
    for (int i = 0; i < 3; i++) {
        pass_minutes(1);
        strata_close(world_open_life("w", "ann", incarnation));
    }
    assert_string_equal(task("1").state, "ready");
}

static void test_waiting_keeps_a_claim(void **state)
{
    int news;
    (void)state;
    add((strata_rules){0});
    ok(ann, next(ann));
    pass_minutes(5);
    /* On a busy machine, a short wait is over before it begins. */
    for (uint64_t ms = 20; ms < MINUTE / 2 && minutes_left("1") < 10; ms *= 4)
        expect_code(ann, strata_wait(ann, &any, ms, 0, 0, &news, &taken), STRATA_TIMEOUT);
    assert_int_equal(minutes_left("1"), 10);
}

static void test_an_attempt_ends_with_its_time(void **state)
{
    (void)state;
    add((strata_rules){.timeout_ms = 3 * MINUTE, .attempts = 2});
    for (int attempt = 1; attempt <= 2; attempt++) {
        ok(ann, next(ann));
        pass_minutes(2);
        ok(ann, strata_task_check(ann, "1", taken.token));
        pass_minutes(1);
        expect_code(ann, strata_task_check(ann, "1", taken.token), STRATA_CONFLICT);
        assert_non_null(strstr(strata_last_error(ann)->message, "timed out"));
        assert_string_equal(task("1").state, attempt == 1 ? "ready" : "failed");
    }
}

static void test_the_time_of_work_ahead_starts_when_it_no_longer_waits(void **state)
{
    (void)state;
    add((strata_rules){0});
    add((strata_rules){.timeout_ms = 3 * MINUTE});
    ok(ann, strata_task_depend(ann, "2", "1", false, NULL));
    ok(ann, strata_task_claim_as(ann, "2", STRATA_CLAIM_AHEAD, 0, 0, &taken));
    pass_minutes(4);
    ok(bob, done(bob, "1"));
    for (int minute = 0; minute < 3; minute++, pass_minutes(1))
        assert_string_equal(task("2").state, "claimed");
    assert_string_equal(task("2").state, "failed");
}

static void test_a_running_attempt_can_get_more_time(void **state)
{
    (void)state;
    ok(ann, strata_rules_set(ann, NULL, &(strata_rules){.timeout_ms = 2 * MINUTE}));
    add((strata_rules){0});
    ok(ann, next(ann));
    ok(bob, strata_rules_set(bob, NULL, &(strata_rules){.timeout_ms = 5 * MINUTE}));
    pass_minutes(3);
    assert_string_equal(task("1").state, "claimed");
    pass_minutes(2);
    assert_string_equal(task("1").state, "failed");
}

static void test_a_lost_claim_is_an_attempt(void **state)
{
    (void)state;
    add((strata_rules){.attempts = 2});
    ok(ann, next(ann));
    pass_minutes(10);
    ok(bob, next(bob));
    pass_minutes(10);
    expect_code(ann, next(ann), STRATA_TIMEOUT);
    assert_string_equal(task("1").state, "failed");
    ok(ann, strata_task_reopen(ann, "1", NULL));
    ok(ann, next(ann));
    assert_int_equal(task("1").retries, 0);
}

static void test_a_checkpoint_does_not_break_a_limit(void **state)
{
    (void)state;
    ok(ann, strata_rules_set(ann, NULL, &(strata_rules){.at_once = 1}));
    add((strata_rules){0});
    add((strata_rules){0});
    ok(ann, next(ann));
    pass_minutes(10);
    ok(bob, strata_task_claim(bob, "2", 0, 0, &taken));
    ok(ann, strata_task_checkpoint(ann, "1", 0, "half", STRATA_NUL, 0));
    assert_string_equal(task("1").state, "ready");
    assert_string_equal(task("1").checkpoint, "half");
    assert_int_equal(world_notices(ann, "has expired"), 1);
}

enum { RACE_TASKS = 40, RACE_LIMIT = 2, RACERS = 6 };

struct race {
    atomic_int running, begun, too_many;
};

/* Half of the agents ask for a task by its number, which skips the look at the limit before the grant. */
static int race_for_tasks(void *arg, size_t i)
{
    struct race *r = arg;
    char name[16];
    int code = STRATA_OK;
    snprintf(name, sizeof name, "racer%zu", i);
    strata *s = world_open("w", name);
    while (r->begun < RACE_TASKS && code == STRATA_OK) {
        snprintf(name, sizeof name, "%d", r->begun + 1);
        int got = i % 2 == 0 ? next(s) : strata_task_claim(s, name, 0, 0, &taken);
        r->too_many += got == STRATA_OK && ++r->running > RACE_LIMIT;
        r->begun += got == STRATA_OK;
        usleep(10000);
        r->running -= got == STRATA_OK;
        code = got == STRATA_OK ? done(s, taken.id) : STRATA_OK;
    }
    strata_close(s);
    return code != STRATA_OK;
}

static void test_a_limit_holds_under_races(void **state)
{
    struct race *r =
        mmap(NULL, sizeof *r, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    (void)state;
    ok(ann, strata_rules_set(ann, "default", &(strata_rules){.at_once = RACE_LIMIT}));
    for (int i = 0; i < RACE_TASKS; i++)
        add((strata_rules){0});
    world_processes(RACERS, race_for_tasks, r);
    assert_int_equal(r->too_many, 0);
    assert_int_equal(r->begun, RACE_TASKS);
    munmap(r, sizeof *r);
}

static void test_a_rejection_on_another_copy_reaches_the_ledger(void **state)
{
    (void)state;
    add((strata_rules){.review = STRATA_YES});
    ok(ann, done(ann, "1"));
    ok(ann, strata_flush(ann));
    world_init("pi");
    world_merge("pi", "w");
    strata *cid = world_open("pi", "cid");
    ok(cid, strata_task_review(cid, "1", false, NULL, "no tests"));
    strata_close(cid);
    world_merge("w", "pi");
    add((strata_rules){0});
    ok(bob, next(bob));
    ok(ann, next(ann));
    assert_string_equal(task("1").state, "claimed");
}

static void test_a_commit_survives_a_power_cut(void **state)
{
    strata_task_details d = {.size = sizeof d};
    (void)state;
    world_run("cd w && git init -q && git -c user.name=t -c user.email=t@example.org commit -q "
              "--allow-empty -m first");
    world_power_watch("w");
    add((strata_rules){0});
    ok(ann, done(ann, "1"));
    strata_close(ann);
    strata_close(bob);
    bob = NULL;
    world_power_fail("w", true);
    ann = world_open("w", "ann");
    ok(ann, strata_task_describe(ann, "1", 0, &d));
    assert_string_equal(d.task.state, "done");
    assert_string_not_equal(d.commit, "");
}

/* Only an import could choose the name of a task's attribute, and only for a link. */
static void test_an_imported_link_has_no_meaning_for_plans(void **state)
{
    static const struct strata_task_link links[] = {
        {"group", "#1"}, {"review", "#1"},  {"commit", "#1"},   {"comment", "#1"},
        {"left", "#1"},  {"attempt", "#1"}, {"attempts", "#1"}, {"submitted", "#1"},
        {"ahead", "#1"}, {"place", "#1"}};
    strata_task_item item = {
        .key = "k", .title = "t", .links = links, .link_count = sizeof links / sizeof *links};
    strata_task_details d = {.size = sizeof d};
    (void)state;
    add((strata_rules){0});
    ok(ann, strata_task_import(ann, &item, 1, false, &(strata_task_imported){0}));
    ok(ann, next(ann));
    assert_string_equal(taken.id, "2");
    ok(ann, done(ann, "2"));
    ok(ann, strata_task_describe(ann, "2", 0, &d));
    assert_string_equal(d.task.state, "done");
    assert_string_equal(d.left_by, "");
    assert_int_equal(d.comment_count, 0);
    assert_memory_equal(&d.rules, &(strata_rules){0}, sizeof d.rules);
}

static int append_id(void *order, const strata_task *t)
{
    strcat(order, t->id);
    return 0;
}

/* The first moves all go to one place, until there is no room left. */
static void test_moves_give_the_order_of_a_list(void **state)
{
    char wanted[] = "123456";
    uint64_t seed = 7;
    (void)state;
    for (size_t i = 0; i < 6; i++)
        add((strata_rules){0});
    for (int move = 0; move < 120; move++) {
        size_t from = move < 40 ? 5 : world_random(&seed) % 6,
               to = move < 40 ? 1 : world_random(&seed) % 5;
        size_t behind = move < 40 ? 0 : world_random(&seed) % 2;
        char id[2] = {wanted[from]}, got[8] = "";
        memmove(wanted + from, wanted + from + 1, 5 - from);
        ok(ann, strata_task_move(ann, id, (char[2]){wanted[to]}, behind == 1));
        memmove(wanted + to + behind + 1, wanted + to + behind, 5 - to - behind);
        wanted[to + behind] = id[0];
        ok(ann, strata_task_each(ann, &any, append_id, got));
        assert_string_equal(got, wanted);
    }
}

int main(void)
{
#define T(name) cmocka_unit_test_setup_teardown(name, setup, teardown)
    const struct CMUnitTest tests[] = {
        T(test_a_silent_agent_loses_its_task_after_ten_minutes),
        T(test_every_command_keeps_the_term),
        T(test_a_restarted_worker_does_not_keep_the_task_of_the_dead_one),
        T(test_waiting_keeps_a_claim),
        T(test_an_attempt_ends_with_its_time),
        T(test_the_time_of_work_ahead_starts_when_it_no_longer_waits),
        T(test_a_running_attempt_can_get_more_time),
        T(test_a_lost_claim_is_an_attempt),
        T(test_a_checkpoint_does_not_break_a_limit),
        T(test_a_limit_holds_under_races),
        T(test_a_rejection_on_another_copy_reaches_the_ledger),
        T(test_a_commit_survives_a_power_cut),
        T(test_an_imported_link_has_no_meaning_for_plans),
        T(test_moves_give_the_order_of_a_list),
    };
    if (getenv("TEST") != NULL)
        cmocka_set_test_filter(getenv("TEST"));
    return cmocka_run_group_tests(tests, NULL, NULL);
}
