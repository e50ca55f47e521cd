/* test_leader.c - stories of a run's leader: events in, orders out. */
#include "runner/scheduler/leader.h"

#include <inttypes.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#define TASKS  4
#define MINUTE 60000

static struct leader *l;
static uint64_t now_ms;

/* What the workspace answers to the leader's questions. */
static struct leader_sight sight;
static struct leader_outlook outlook;
static uint32_t free_review;
static struct leader_event leading; /* what a look shows of the task with precedence */

static uint64_t waits_since_ms; /* as it was stored last */

static char story[400];

static void write_down(const struct leader_order *o)
{
    static const char *const words[] = {[LEADER_ASK_JOB] = "ask job",
                                        [LEADER_REAP_JOB] = "reap job",
                                        [LEADER_START_LANDER] = "start lander",
                                        [LEADER_END_PRECEDENCE] = "lapse",
                                        [LEADER_DISMISS_ALL] = "dismiss",
                                        [LEADER_STORE_LIMIT] = "limit until",
                                        [LEADER_STOP] = "stop",
                                        [LEADER_RESUME] = "resume",
                                        [LEADER_REFUND] = "refund",
                                        [LEADER_FAIL_TASK] = "fail",
                                        [LEADER_REMOVE_TREE] = "remove tree",
                                        [LEADER_REMOVE_REMAINS] = "remove remains",
                                        [LEADER_LIST_TREES] = "list trees",
                                        [LEADER_EXIT] = "exit"};
    if (words[o->kind] == NULL)
        return;

    if (o->kind == LEADER_STORE_LIMIT)
        waits_since_ms = o->since_ms;

    char number[24] = "", task[24] = "", count[24] = "";
    if (o->kind == LEADER_ASK_JOB || o->kind == LEADER_REAP_JOB)
        (void)snprintf(number, sizeof number, " %" PRIu32, o->job);
    if (o->kind == LEADER_STORE_LIMIT)
        (void)snprintf(number, sizeof number, " %" PRIu64, o->ms);
    if (o->task != 0)
        (void)snprintf(task, sizeof task, " #%" PRIu32, o->task);
    if (o->count > 1)
        (void)snprintf(count, sizeof count, " x%" PRIu32, o->count);

    size_t size = strlen(story);
    (void)snprintf(story + size, sizeof story - size, "%s%s%s%s%s", size > 0 ? ", " : "",
                   words[o->kind], number, task, count);
}

/* False: the order is no question. */
static bool answer(enum leader_order_kind question, struct leader_event *event)
{
    *event = (struct leader_event){.sight = sight, .outlook = outlook};
    if (question == LEADER_LOOK)
        event->kind = LEADER_SAW;
    else if (question == LEADER_READ_OUTLOOK)
        event->kind = LEADER_OUTLOOK;
    else if (question == LEADER_FIND_REVIEW)
        event->kind = LEADER_REVIEW_FOUND;
    else
        return false;

    if (free_review != 0 && leader_may_review(l, free_review))
        event->task = free_review;
    return true;
}

static void see_leading_task(void)
{
    if (leading.task == 0 || !leader_has_precedence(l, leading.task))
        return;

    struct leader_orders orders;
    leader_decide(l, &leading, (struct leader_time){now_ms, now_ms}, &orders);
    for (size_t i = 0; i < orders.count; i++)
        write_down(&orders.list[i]);
}

/* Questions, notices and waiting are left out. */
static const char *orders_after(struct leader_event event)
{
    struct leader_orders orders;
    story[0] = '\0';
    do {
        if (event.kind == LEADER_SAW)
            see_leading_task();
        leader_decide(l, &event, (struct leader_time){now_ms, now_ms}, &orders);
        for (size_t i = 0; i < orders.count; i++)
            write_down(&orders.list[i]);
    } while (orders.count > 0 && answer(orders.list[orders.count - 1].kind, &event));
    return story;
}

#define STEP(expected, ...)                                                                        \
    assert_string_equal(orders_after((struct leader_event){.kind = __VA_ARGS__}), expected)
#define TURN(expected) STEP(expected, LEADER_TURN)
#define TURN_AFTER(ms, expected)                                                                   \
    do {                                                                                           \
        now_ms += (ms);                                                                            \
        TURN(expected);                                                                            \
    } while (0)
#define REPORT(expected, index, number, ...)                                                       \
    STEP(expected, LEADER_JOB_REPORTED, .job = (index), .task = (number),                          \
         .outcome = {.news = __VA_ARGS__})

static void begin_run(uint32_t jobs)
{
    struct leader_settings settings = {.jobs = jobs,
                                       .first_pause_ms = MINUTE,
                                       .is_run = true,
                                       .has_trees = true,
                                       .knows_not_now = true,
                                       .lands = true,
                                       .reviews = true};
    l = malloc(leader_size(jobs, TASKS));
    assert_non_null(l);
    leader_init(l, &settings, TASKS);

    now_ms = 0;
    sight = (struct leader_sight){.has_changed = true};
    outlook = (struct leader_outlook){.ready = 1};
    free_review = 0;
    leading = (struct leader_event){.kind = LEADER_LEADING_SEEN};
    STEP("resume, list trees", LEADER_BEGIN);
}

static int end_run(void **state)
{
    (void)state;
    free(l);
    return 0;
}

static void job_takes(uint32_t job, uint32_t task)
{
    char expected[32];
    (void)snprintf(expected, sizeof expected, "ask job %" PRIu32, job);
    TURN(expected);
    REPORT("", job, task, JOB_BEGAN);
}

static void finds_nothing_and_ends(void)
{
    TURN_AFTER(LEADER_LOOK_MS, "ask job 0");
    REPORT("", 0, 0, JOB_NOTHING);
    TURN("dismiss, list trees");
}

static void a_task_lands_and_its_tree_goes_and_the_run_ends(void **state)
{
    (void)state;
    begin_run(1);
    job_takes(0, 1);
    REPORT("", 0, 1, JOB_SUCCEEDED);

    sight.has_work_to_land = true;
    TURN("start lander, ask job 0");
    REPORT("", 0, 0, JOB_NOTHING);
    TURN("");

    sight.has_work_to_land = false;
    STEP("", LEADER_LANDER_SAID, .landing = LANDING_LANDED, .task = 1);
    TURN("ask job 0");
    REPORT("", 0, 2, JOB_BEGAN);
    TURN("remove tree #1");

    REPORT("", 0, 2, JOB_SUCCEEDED);
    finds_nothing_and_ends();
    STEP("", LEADER_TREE_FOUND, .task = 2, .has_directory = true);
    TURN("remove tree #2");
    TURN("exit");
}

static void one_job_is_asked_at_a_time_and_no_more_than_allowed(void **state)
{
    (void)state;
    begin_run(2);
    TURN("ask job 0");
    TURN_AFTER(MINUTE, "");
    REPORT("", 0, 1, JOB_BEGAN);
    job_takes(1, 2);
    TURN_AFTER(MINUTE, "");
}

static void a_lock_without_its_tree_shows_remains(void **state)
{
    (void)state;
    begin_run(1);
    STEP("remove remains #3", LEADER_TREE_FOUND, .task = 3);
}

static void a_run_waits_for_what_is_due_soon_and_for_other_agents(void **state)
{
    (void)state;
    const struct leader_outlook hopeful[] = {
        {.due_soon = 1}, {.claimed = 1}, {.in_review = 1}, {.waiting = 1, .claimed_anywhere = 1}};

    begin_run(1);
    for (size_t i = 0; i < sizeof hopeful / sizeof *hopeful; i++) {
        outlook = hopeful[i];
        TURN_AFTER(LEADER_LOOK_MS, "ask job 0");
        REPORT("", 0, 0, JOB_NOTHING);
        TURN("");
    }

    outlook = (struct leader_outlook){.waiting = 1};
    finds_nothing_and_ends();
}

static void a_halted_queue_gets_a_moment_and_then_the_run_ends(void **state)
{
    (void)state;
    begin_run(1);
    sight.has_work_to_land = sight.queue_is_halted = true;
    TURN("start lander, ask job 0");
    REPORT("", 0, 0, JOB_NOTHING);
    TURN("");

    now_ms += MINUTE;
    finds_nothing_and_ends();
}

static void after_a_limit_one_job_probes_and_the_pause_doubles(void **state)
{
    (void)state;
    begin_run(2);
    job_takes(0, 1);
    job_takes(1, 2);
    REPORT("limit until 60000", 0, 1, JOB_NOT_NOW);
    REPORT("", 1, 2, JOB_NOT_NOW);
    TURN_AFTER(MINUTE - 1, "");

    now_ms += LEADER_LOOK_MS + 1;
    job_takes(0, 1);
    TURN("");
    REPORT("limit until 180500", 0, 1, JOB_NOT_NOW);

    now_ms = 180500;
    job_takes(0, 1);
    TURN_AFTER(MINUTE, "limit until 0, ask job 1");
}

static void a_job_that_is_asked_at_the_moment_of_an_old_limit_is_its_probe(void **state)
{
    (void)state;
    begin_run(1);
    now_ms = MINUTE;
    sight.limit_ends_ms = 1;
    job_takes(0, 1);
    REPORT("limit until 0", 0, 1, JOB_SUCCEEDED);
}

static void fails_quickly(uint32_t task, const char *expected)
{
    job_takes(0, task);
    REPORT(expected, 0, task, JOB_FAILED, .was_quick = true);
}

static void three_tasks_that_fail_quickly_in_a_row_stop_the_run(void **state)
{
    (void)state;
    begin_run(1);
    fails_quickly(4, "");
    job_takes(0, 4);
    REPORT("", 0, 4, JOB_SUCCEEDED);

    fails_quickly(1, "");
    fails_quickly(1, "");
    fails_quickly(2, "");
    fails_quickly(3, "stop, refund #1 x2, refund #2, refund #3");
    sight.is_stopped = true;
    TURN("dismiss, list trees");
}

static void a_task_that_is_released_again_and_again_fails(void **state)
{
    (void)state;
    begin_run(1);
    for (int i = 1; i <= LEADER_RELEASES_MAX; i++) {
        const char *expected = i < LEADER_RELEASES_MAX ? "" : "fail #1 x20";
        job_takes(0, 1);
        REPORT(expected, 0, 1, JOB_CALLED_OFF, .lost_claim = true);
    }
}

static void two_jobs_cannot_pass_a_released_task_back_and_forth_for_ever(void **state)
{
    (void)state;
    begin_run(2);
    for (int i = 1; i < LEADER_RELEASES_MAX; i++) {
        job_takes(0, 1);
        REPORT("", 0, 1, JOB_CALLED_OFF, .lost_claim = true);
    }

    job_takes(0, 1);
    job_takes(1, 1);
    REPORT("fail #1 x20", 0, 1, JOB_CALLED_OFF, .lost_claim = true);
    TURN("");
    REPORT("fail #1 x21", 1, 1, JOB_CALLED_OFF, .lost_claim = true);
    STEP("", LEADER_TASK_FAILED, .task = 1);
    TURN("ask job 0");
}

static void a_landing_during_the_last_ask_keeps_the_run_going(void **state)
{
    (void)state;
    begin_run(1);
    sight.has_work_to_land = sight.queue_is_halted = true;
    TURN("start lander, ask job 0");
    REPORT("", 0, 0, JOB_NOTHING);

    TURN_AFTER(MINUTE, "ask job 0");
    REPORT("", 0, 0, JOB_NOTHING);
    STEP("", LEADER_LANDER_SAID, .landing = LANDING_LANDED, .task = 1);
    TURN("ask job 0");
}

static void a_review_waits_for_the_author_and_is_tried_three_times(void **state)
{
    (void)state;
    begin_run(2);
    job_takes(0, 1);
    free_review = 1;
    TURN("ask job 1");
    REPORT("", 1, 0, JOB_NOTHING);
    REPORT("", 0, 1, JOB_SUCCEEDED);

    for (int i = 0; i < LEADER_REVIEW_TRIES_MAX; i++) {
        TURN("ask job 2 #1");
        REPORT("", 2, 1, JOB_BEGAN);
        REPORT("", 2, 1, JOB_FAILED, .was_quick = true);
    }
    TURN("ask job 0");
}

static void jobs_that_are_killed_are_replaced_but_not_for_ever(void **state)
{
    (void)state;
    begin_run(1);
    for (int i = 0; i < LEADER_DEATHS_MAX; i++) {
        job_takes(0, 1);
        STEP("", LEADER_JOB_DIED, .job = 0);
    }
    TURN("dismiss, list trees");
    assert_int_equal(l->status, LEADER_STATUS_DEATHS);
}

static void a_job_that_cannot_go_on_ends_the_run_with_its_status(void **state)
{
    (void)state;
    begin_run(1);
    TURN("ask job 0");
    STEP("reap job 0", LEADER_JOB_REPORTED, .job = 0, .status = 4);
    TURN_AFTER(LEADER_LOOK_MS, "dismiss, list trees");
    assert_int_equal(l->status, 4);
}

static void the_first_ctrl_c_lets_jobs_finish_and_the_second_does_not(void **state)
{
    (void)state;
    begin_run(2);
    job_takes(0, 1);
    STEP("", LEADER_INTERRUPTED);
    TURN_AFTER(MINUTE, "");
    STEP("", LEADER_INTERRUPTED, .is_urgent = true);
    TURN("dismiss, list trees");
}

static void a_refused_login_stops_the_run_once(void **state)
{
    (void)state;
    begin_run(2);
    job_takes(0, 1);
    job_takes(1, 2);
    REPORT("stop", 0, 1, JOB_NOT_NOW, .cause = CAUSE_LOGIN);

    sight.is_stopped = true;
    TURN("");
    REPORT("", 1, 2, JOB_NOT_NOW, .cause = CAUSE_CREDIT);
    TURN("dismiss, list trees");
}

static void a_login_that_has_worked_gets_one_retry_for_all_jobs(void **state)
{
    (void)state;
    begin_run(2);
    now_ms = 1000;
    job_takes(0, 1);
    job_takes(1, 2);
    REPORT("limit until 61000", 0, 1, JOB_NOT_NOW, .cause = CAUSE_LOGIN, .has_stepped = true);
    REPORT("", 1, 2, JOB_NOT_NOW, .cause = CAUSE_LOGIN);

    now_ms += MINUTE;
    job_takes(0, 1);
    REPORT("limit until 0, stop", 0, 1, JOB_NOT_NOW, .cause = CAUSE_LOGIN, .has_stepped = true);
}

static void a_wait_without_an_end_keeps_its_beginning_until_a_job_gets_through(void **state)
{
    (void)state;
    begin_run(1);
    now_ms = 1000;
    job_takes(0, 1);
    REPORT("limit until 61000", 0, 1, JOB_NOT_NOW, .cause = CAUSE_SERVICE);
    now_ms += MINUTE;
    job_takes(0, 1);
    REPORT("limit until 181000", 0, 1, JOB_NOT_NOW, .cause = CAUSE_SERVICE);
    assert_int_equal(waits_since_ms, 1000);

    now_ms += 2ull * MINUTE;
    job_takes(0, 1);
    REPORT("limit until 900000", 0, 1, JOB_NOT_NOW, .until_ms = 900000);
    assert_int_equal(waits_since_ms, 0);
}

/* A client may try for minutes before it gives up. */
static void a_wait_keeps_its_beginning_if_a_probe_lasts_and_then_meets_it_again(void **state)
{
    (void)state;
    begin_run(1);
    now_ms = 1000;
    job_takes(0, 1);
    REPORT("limit until 61000", 0, 1, JOB_NOT_NOW);
    now_ms += MINUTE;
    job_takes(0, 1);
    TURN_AFTER(MINUTE, "limit until 0");
    REPORT("limit until 241000", 0, 1, JOB_NOT_NOW, .cause = CAUSE_SERVICE);
    assert_int_equal(waits_since_ms, 1000);

    now_ms = 241000;
    job_takes(0, 2);
    TURN_AFTER(MINUTE, "limit until 0");
    REPORT("", 0, 2, JOB_SUCCEEDED);
    job_takes(0, 1);
    REPORT("limit until 361000", 0, 1, JOB_NOT_NOW);
    assert_int_equal(waits_since_ms, 301000);
}

static void meets_an_outage(uint32_t task)
{
    now_ms = l->brakes.limit_ends_ms + LEADER_LOOK_MS;
    job_takes(0, task);
    struct job_outcome outage = {.news = JOB_NOT_NOW, .cause = CAUSE_SERVICE};
    orders_after(
        (struct leader_event){.kind = LEADER_JOB_REPORTED, .task = task, .outcome = outage});
}

static void gets_through(uint32_t task)
{
    now_ms = l->brakes.limit_ends_ms;
    job_takes(0, task);
    REPORT("limit until 0", 0, task, JOB_SUCCEEDED);
}

static void a_task_that_always_meets_an_outage_goes_last_and_is_cleared_only_once(void **state)
{
    (void)state;
    begin_run(1);
    meets_an_outage(1);
    assert_int_equal(leader_suspicion(l, 1), 0);
    meets_an_outage(1);
    assert_true(leader_suspicion(l, 1) > 0);

    gets_through(2);
    assert_int_equal(leader_suspicion(l, 1), 0);
    meets_an_outage(1);
    gets_through(3);
    assert_true(leader_suspicion(l, 1) > 0);

    job_takes(0, 1);
    REPORT("", 0, 1, JOB_SUCCEEDED);
    assert_int_equal(leader_suspicion(l, 1), 0);
}

static void a_run_waits_for_a_remote_that_is_away_but_not_for_ever(void **state)
{
    (void)state;
    begin_run(1);
    sight.has_work_to_land = sight.queue_is_halted = sight.remote_is_away = true;
    TURN("start lander, ask job 0");
    REPORT("", 0, 0, JOB_NOTHING);

    TURN_AFTER(LEADER_REMOTE_MS_MAX - 1, "ask job 0");
    REPORT("", 0, 0, JOB_NOTHING);
    TURN("");
    finds_nothing_and_ends();
}

static void a_refused_push_gets_two_pauses_after_each_landing(void **state)
{
    (void)state;
    begin_run(1);
    sight.has_work_to_land = sight.queue_is_halted = sight.push_is_refused = true;
    TURN("start lander");
    TURN_AFTER(MINUTE, "");

    STEP("", LEADER_LANDER_SAID, .landing = LANDING_LANDED);
    TURN("");
    TURN_AFTER(MINUTE, "");
    TURN_AFTER(MINUTE, "dismiss, list trees");
}

static void task_3_loses_a_race(enum strata_stage stage)
{
    STEP("", LEADER_LANDER_SAID, .landing = LANDING_RETURNED, .task = 3, .has_conflict = true);
    leading.task = 3;
    leading.stage = stage;
    leading.attempts = 0;
}

static void a_task_with_precedence_is_taken_first_and_keeps_it_until_an_attempt_fails(void **state)
{
    (void)state;
    begin_run(1);
    job_takes(0, 1);
    task_3_loses_a_race(STRATA_STAGE_READY);
    TURN_AFTER(MINUTE, "");

    REPORT("", 0, 1, JOB_SUCCEEDED);
    TURN("ask job 0 #3");
    REPORT("", 0, 3, JOB_BEGAN);
    leading.stage = STRATA_STAGE_CLAIMED;
    TURN_AFTER(MINUTE, "");

    REPORT("", 0, 3, JOB_FAILED);
    leading.stage = STRATA_STAGE_READY;
    leading.attempts = 1;
    TURN("lapse #3, ask job 0");
}

static void precedence_lapses_if_no_job_can_take_the_task(void **state)
{
    (void)state;
    begin_run(2);
    job_takes(0, 1);
    task_3_loses_a_race(STRATA_STAGE_READY);
    TURN("ask job 1 #3");
    REPORT("lapse #3", 1, 0, JOB_NOTHING);

    /* Another agent has it, or it is in a review that this run does not find. */
    const enum strata_stage elsewhere[] = {STRATA_STAGE_CLAIMED, STRATA_STAGE_REVIEW};
    for (size_t i = 0; i < sizeof elsewhere / sizeof *elsewhere; i++) {
        task_3_loses_a_race(elsewhere[i]);
        TURN("lapse #3, ask job 1");
        REPORT("", 1, 0, JOB_NOTHING);
    }

    task_3_loses_a_race(STRATA_STAGE_READY);
    STEP("", LEADER_INTERRUPTED);
    TURN("lapse #3");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_teardown(a_task_lands_and_its_tree_goes_and_the_run_ends, end_run),
        cmocka_unit_test_teardown(one_job_is_asked_at_a_time_and_no_more_than_allowed, end_run),
        cmocka_unit_test_teardown(a_lock_without_its_tree_shows_remains, end_run),
        cmocka_unit_test_teardown(a_run_waits_for_what_is_due_soon_and_for_other_agents, end_run),
        cmocka_unit_test_teardown(a_halted_queue_gets_a_moment_and_then_the_run_ends, end_run),
        cmocka_unit_test_teardown(after_a_limit_one_job_probes_and_the_pause_doubles, end_run),
        cmocka_unit_test_teardown(a_job_that_is_asked_at_the_moment_of_an_old_limit_is_its_probe,
                                  end_run),
        cmocka_unit_test_teardown(
            a_wait_keeps_its_beginning_if_a_probe_lasts_and_then_meets_it_again, end_run),
        cmocka_unit_test_teardown(three_tasks_that_fail_quickly_in_a_row_stop_the_run, end_run),
        cmocka_unit_test_teardown(
            a_task_that_always_meets_an_outage_goes_last_and_is_cleared_only_once, end_run),
        cmocka_unit_test_teardown(a_run_waits_for_a_remote_that_is_away_but_not_for_ever, end_run),
        cmocka_unit_test_teardown(a_refused_push_gets_two_pauses_after_each_landing, end_run),
        cmocka_unit_test_teardown(a_refused_login_stops_the_run_once, end_run),
        cmocka_unit_test_teardown(a_login_that_has_worked_gets_one_retry_for_all_jobs, end_run),
        cmocka_unit_test_teardown(
            a_wait_without_an_end_keeps_its_beginning_until_a_job_gets_through, end_run),
        cmocka_unit_test_teardown(
            a_task_with_precedence_is_taken_first_and_keeps_it_until_an_attempt_fails, end_run),
        cmocka_unit_test_teardown(precedence_lapses_if_no_job_can_take_the_task, end_run),
        cmocka_unit_test_teardown(a_task_that_is_released_again_and_again_fails, end_run),
        cmocka_unit_test_teardown(two_jobs_cannot_pass_a_released_task_back_and_forth_for_ever,
                                  end_run),
        cmocka_unit_test_teardown(a_landing_during_the_last_ask_keeps_the_run_going, end_run),
        cmocka_unit_test_teardown(a_review_waits_for_the_author_and_is_tried_three_times, end_run),
        cmocka_unit_test_teardown(jobs_that_are_killed_are_replaced_but_not_for_ever, end_run),
        cmocka_unit_test_teardown(a_job_that_cannot_go_on_ends_the_run_with_its_status, end_run),
        cmocka_unit_test_teardown(the_first_ctrl_c_lets_jobs_finish_and_the_second_does_not,
                                  end_run),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
