/*
 * test_machines.c - the library on two machines, "a" and "b", that share a ledger. Each has a real
 * state directory. Their records travel only when a test merges them.
 */
#include "api/coordination/ledger_access.h"
#include "api/internal/service_local_reports.h"
#include "api/tasks/task_many_claims.h"
#include "shared_engine.h"
#include "support/lib_world.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#define SECOND     UINT64_C(1000)
#define MINUTE     (60 * SECOND)
#define TEST(name) static void name(__attribute__((unused)) void **state)

static struct machine *const a = &shared.machines[0], *const b = &shared.machines[1];
static const strata_task_query any = {.size = sizeof any};
static const strata_session session = {.size = sizeof session, .client = "claude", .id = "1"};
static strata *ann, *bob; /* on a, on b */
static strata_task_taken taken;
static strata_op_answer answer;
static strata_lock lock;

static strata *open_on(struct machine *m, const char *agent)
{
    const char *name = m == a ? "a" : "b";
    strata *s = world_open(name, agent);
    st_ledger_close(s->ledger);
    m->id = s->log.identity.replica;
    s->ledger = shared_open(m, world_file(name, "strong/run"));
    return s;
}

static int setup(void **state)
{
    int code = world_setup(state);
    shared_reset(st_env_posix());
    world_init("a");
    world_init("b");
    ann = open_on(a, "ann");
    world_set(ann, "api", "port", "80");
    world_merge("b", "a");
    bob = open_on(b, "bob");
    return code;
}

static int teardown(void **state)
{
    strata_close(ann);
    strata_close(bob);
    return world_teardown(state);
}

/* Meanwhile, the services keep the machines up to date. */
static void pass(uint64_t ms)
{
    while ((!a->cut_off && shared_learn(ann->ledger)) || (!b->cut_off && shared_learn(bob->ledger)))
        continue;
    world_term_ms += ms;
    world_clock_ms += (int64_t)ms;
}

static void tend(struct machine *m)
{
    strata *service = open_on(m, NULL);
    st_service_tend(service, &(struct st_tending){.place_size = 0});
    strata_close(service);
    pass(0);
}

/* --- locks and reservations ------------------------------------------------------------------- */

static int take_lock(strata *s, uint64_t run)
{
    return strata_lock_acquire(s, "deploy", 10 * MINUTE, 0, run, &lock);
}

TEST(test_only_its_machine_calls_a_run_dead)
{
    uint64_t run;
    int fd;
    ok(ann, strata_run_begin(ann, &run, &fd));
    ok(ann, take_lock(ann, run));
    tend(a);
    expect_code(bob, take_lock(bob, 0), STRATA_TIMEOUT);
    close(fd);
    a->gone = a->seems_gone = true;
    tend(b);
    expect_code(bob, take_lock(bob, 0), STRATA_TIMEOUT);
    tend(a);
    ok(bob, take_lock(bob, 0));
}

TEST(test_a_machine_that_restarts_counts_the_term_again)
{
    ok(ann, take_lock(ann, 0));
    pass(9 * MINUTE);
    b->clock++;
    expect_code(bob, take_lock(bob, 0), STRATA_TIMEOUT);
    pass(8 * MINUTE);
    expect_code(bob, take_lock(bob, 0), STRATA_TIMEOUT);
    pass(2 * MINUTE);
    ok(bob, take_lock(bob, 0));
}

/* b writes its rearm before it has learnt of the renewal. */
TEST(test_a_late_rearm_does_not_shorten_a_renewal)
{
    ok(ann, take_lock(ann, 0));
    pass(MINUTE);
    b->clock++;
    ok(ann, strata_lock_renew(ann, "deploy", lock.token, 60 * MINUTE));
    expect_code(bob, take_lock(bob, 0), STRATA_TIMEOUT);
    pass(30 * MINUTE);
    expect_code(bob, take_lock(bob, 0), STRATA_TIMEOUT);
    b->clock++;
    expect_code(bob, take_lock(bob, 0), STRATA_TIMEOUT);
    pass(20 * MINUTE);
    expect_code(bob, take_lock(bob, 0), STRATA_TIMEOUT);
    pass(41 * MINUTE);
    ok(bob, take_lock(bob, 0));
}

/* The rearm is under way for a minute. The host applies it, after a renewal for an hour. */
static void rearm_late(strata *host, strata *container, uint64_t *clock)
{
    struct st_ledger_result result;
    struct st_command rearm = {
        .kind = ST_CMD_LEASE_REARM, .lease = ST_LEASE_LOCK, .key = ST_STR("deploy")};
    ok(host, take_lock(host, 0));
    rearm.token = lock.token;
    ++*clock;
    rearm.deadline = st_lib_deadline(host, 10 * MINUTE);
    --*clock;
    pass(MINUTE);
    ok(host, strata_lock_renew(host, "deploy", lock.token, 60 * MINUTE));
    assert_int_equal(st_ledger_submit(host->ledger, ST_STR("cy"), 0, &rearm, 1, &result), ST_OK);
    ++*clock;
    pass(58 * MINUTE);
    expect_code(container, take_lock(container, 0), STRATA_TIMEOUT);
}

TEST(test_a_late_rearm_from_a_container)
{
    strata *cy = open_on(a, "cy");
    rearm_late(ann, cy, &a->clock);
    pass(90 * SECOND);
    expect_code(cy, take_lock(cy, 0), STRATA_TIMEOUT);
    pass(60 * MINUTE);
    ok(cy, take_lock(cy, 0));
    strata_close(cy);
}

TEST(test_a_late_rearm_without_a_cluster)
{
    world_init("c");
    strata *host = world_open("c", "ann"), *cy = world_open("c", "cy");
    rearm_late(host, cy, &world_time_space);
    pass(2 * MINUTE);
    ok(cy, take_lock(cy, 0));
    strata_close(host);
    strata_close(cy);
}

TEST(test_a_fence_asks_the_cluster)
{
    ok(ann, take_lock(ann, 0));
    ok(bob, strata_fence(bob, "deploy", lock.token));
    b->cut_off = true;
    expect_code(bob, strata_fence(bob, "deploy", lock.token), STRATA_UNAVAILABLE);
    ok(ann, strata_lock_release(ann, "deploy", lock.token));
    b->cut_off = false;
    expect_code(bob, strata_fence(bob, "deploy", lock.token), STRATA_CONFLICT);
}

TEST(test_a_waiter_sends_few_requests)
{
    ok(ann, take_lock(ann, 0));
    expect_code(bob, strata_lock_acquire(bob, "deploy", MINUTE, 500, 0, &lock), STRATA_TIMEOUT);
    assert_in_range(b->requests, 1, 5);
}

TEST(test_one_path_on_two_machines_is_two_work_trees)
{
    strata_reserve_request r = {
        .size = sizeof r, .tree = "/project", .pattern = "src/**", .ttl_ms = 10 * MINUTE};
    strata *cy = open_on(b, "cy");
    uint64_t token;
    ok(ann, strata_reserve(ann, &r, &token));
    ok(bob, strata_reserve(bob, &r, &token));
    expect_code(cy, strata_reserve(cy, &r, &token), STRATA_TIMEOUT);
    strata_close(cy);
}

/* --- operations ------------------------------------------------------------------------------- */

/* The answer, or an error. */
static int begin(strata *s, int class)
{
    strata_op_request r = {.size = sizeof r,
                           .key = "mail",
                           .op_class = class,
                           .valid_for_ms = class == STRATA_KEYED ? 10 * MINUTE : 0};
    int code = strata_op_begin(s, &r, &answer);
    return code == STRATA_OK ? answer.answer : code;
}

static int settle(strata *s)
{
    return strata_op_settle(s, "mail", STRATA_SETTLE_RETRY, "pat", "the outbox is empty", NULL, 0);
}

TEST(test_another_machine_settles_once_the_run_has_ended)
{
    assert_int_equal(begin(ann, STRATA_NAKED), STRATA_OP_RUN);
    int child = dup(answer.executor);
    ok(ann, strata_op_abandon(ann, "mail", answer.token, answer.executor));
    tend(a);
    expect_code(bob, settle(bob), STRATA_UNAVAILABLE);
    expect_code(bob, strata_op_machine_off(bob, "mail", "pat", "a guess"), STRATA_UNAVAILABLE);
    close(child);
    tend(a);
    ok(bob, settle(bob));
}

/* As one entry, of a cluster's machine or of none. */
static void order_lines(const char *lines)
{
    strcpy(shared.entries[shared.count++].lines, lines);
    pass(0);
}

static void begin_generation(int number, const struct machine *on)
{
    char origin[64] = "", lines[256];
    if (on != NULL)
        snprintf(origin, sizeof origin, "{\"op\":\"origin\",\"m\":\"%016" PRIx64 "\"}\n", on->id);
    order_lines("{\"op\":\"seal\",\"su\":\"x\",\"p\":1}\n");
    snprintf(lines, sizeof lines, "%s{\"op\":\"generation\",\"su\":\"x\",\"g\":%d,\"p\":1}\n",
             origin, number);
    order_lines(lines);
}

/* a begins a cluster; b ends it, and begins the next one. */
TEST(test_a_run_from_before_the_cluster_stays_with_its_machine)
{
    order_lines("{\"op\":\"lease-acquire\",\"k\":\"deploy\",\"l\":\"lock\",\"ru\":7}\n");
    begin_generation(1, a);
    expect_code(bob, take_lock(bob, 0), STRATA_TIMEOUT);
    begin_generation(2, NULL);
    begin_generation(3, b);
    expect_code(bob, take_lock(bob, 0), STRATA_TIMEOUT);
    tend(a);
    ok(bob, take_lock(bob, 0));
}

TEST(test_the_report_of_a_lost_machine_counts)
{
    assert_int_equal(begin(ann, STRATA_NAKED), STRATA_OP_RUN);
    strata_op_answer first = answer;
    assert_int_equal(begin(bob, STRATA_NAKED), STRATA_OP_BUSY);
    a->gone = a->seems_gone = true;
    assert_int_equal(begin(bob, STRATA_NAKED), STRATA_OP_DOUBT);
    expect_code(bob, settle(bob), STRATA_UNAVAILABLE);
    ok(ann, strata_op_report(ann, "mail", first.token, "sent", 4, first.executor));
    assert_int_equal(begin(bob, STRATA_NAKED), STRATA_OP_REPLAY);
}

TEST(test_a_person_says_that_a_machine_is_off)
{
    assert_int_equal(begin(ann, STRATA_NAKED), STRATA_OP_RUN);
    a->gone = a->seems_gone = true;
    ok(bob, strata_op_machine_off(bob, "mail", "pat", "it is unplugged"));
    ok(bob, settle(bob));
    assert_int_equal(begin(bob, STRATA_NAKED), STRATA_OP_RUN);
}

TEST(test_a_machine_that_is_back_keeps_its_operation)
{
    assert_int_equal(begin(ann, STRATA_IDEMPOTENT), STRATA_OP_RUN);
    a->seems_gone = true;
    assert_int_equal(begin(bob, STRATA_IDEMPOTENT), STRATA_OP_BUSY);
    a->gone = true;
    assert_int_equal(begin(bob, STRATA_IDEMPOTENT), STRATA_OP_RUN);
}

TEST(test_a_wrong_clock_neither_proposes_nor_ends_a_key)
{
    b->wall_error_ms = 60 * MINUTE;
    assert_int_equal(begin(bob, STRATA_KEYED), STRATA_UNAVAILABLE);
    assert_int_equal(begin(ann, STRATA_KEYED), STRATA_OP_RUN);
    close(answer.executor);
    ok(bob, take_lock(bob, 0));
    tend(a);
    /* The class is that of the first caller, so this request gets as far as its start. */
    b->wall_error_ms = -b->wall_error_ms;
    assert_int_equal(begin(bob, STRATA_NAKED), STRATA_OP_DOUBT);
    assert_int_equal(begin(ann, STRATA_KEYED), STRATA_OP_RUN);
}

TEST(test_a_slow_clock_does_not_revive_a_key)
{
    assert_int_equal(begin(ann, STRATA_KEYED), STRATA_OP_RUN);
    close(answer.executor);
    pass(10 * MINUTE);
    tend(a);
    b->wall_error_ms = -29000;
    assert_int_equal(begin(bob, STRATA_KEYED), STRATA_OP_DOUBT);
}

/* --- tasks ------------------------------------------------------------------------------------ */

static void add(strata_rules rules)
{
    char id[STRATA_TASK_SIZE];
    strata_task_new t = {
        .size = sizeof t, .title = "t", .priority = STRATA_PRIORITY_NONE, .rules = rules};
    ok(ann, strata_task_add(ann, &t, 0, id, NULL));
}

static int next(strata *s)
{
    return strata_task_next(s, &any, 0, 0, 0, NULL, &taken);
}

/* Both machines have task 1. */
static void ann_claims(strata_rules rules)
{
    add(rules);
    world_merge("b", "a");
    ok(ann, next(ann));
    pass(0);
}

/* Whether the ledger has accepted it. */
static bool ann_finishes(void)
{
    strata_task_end end = {.size = sizeof end, .id = "1", .state = "done"};
    bool accepted;
    ok(ann, strata_task_finish(ann, &end, &accepted));
    return accepted;
}

static strata_task task(strata *s)
{
    strata_task t;
    ok(s, strata_task_get(s, "1", &t));
    return t;
}

TEST(test_a_claim_is_one_request)
{
    add((strata_rules){0});
    ok(ann, strata_task_claim(ann, "1", 0, 0, &taken));
    assert_int_equal(a->requests, 1);
}

TEST(test_a_refusal_does_not_rest_on_old_rows)
{
    ann_claims((strata_rules){0});
    ok(ann, strata_task_release(ann, "1", 0));
    ok(bob, strata_task_claim(bob, "1", 0, 0, &taken));
}

TEST(test_only_its_machine_sees_that_a_client_has_ended)
{
    ann_claims((strata_rules){0});
    strata *namesake = open_on(b, "ann");
    ok(namesake, strata_session_join(namesake, &session));
    strata_session_end(namesake, &session);
    strata_close(namesake);
    expect_code(bob, next(bob), STRATA_TIMEOUT);
    ok(ann, strata_session_join(ann, &session));
    strata_session_end(ann, &session);
    tend(a);
    ok(bob, next(bob));
}

/* The owner holds a crowd of tasks. Zed holds the last one, and its client has ended. */
static void crowd_with_a_dead_holder(strata *owner, strata *zed, size_t crowd)
{
    for (size_t i = 0; i <= crowd; i++) {
        add((strata_rules){0});
        ok(owner, next(i < crowd ? owner : zed));
    }
    ok(zed, strata_session_join(zed, &session));
    strata_session_end(zed, &session);
    strata_close(zed);
}

TEST(test_the_service_looks_at_the_claims_in_turns)
{
    struct st_tending progress = {.place_size = 0};
    crowd_with_a_dead_holder(ann, open_on(a, "zed"), ST_TENDED_CLAIMS_MAX);
    world_merge("b", "a");
    pass(0);

    strata *service = open_on(a, NULL);
    for (int turn = 0; turn < 2; turn++) {
        expect_code(bob, next(bob), STRATA_TIMEOUT);
        st_service_tend(service, &progress);
        pass(0);
    }
    ok(bob, next(bob));
    assert_int_equal(progress.place_size, 0);
    strata_close(service);
}

TEST(test_without_a_service_next_finds_the_dead_holder_in_a_crowd)
{
    strata *owner = world_open("a", "owner");
    crowd_with_a_dead_holder(owner, world_open("a", "zed"), ST_CROWD_MIN + 1);
    ok(owner, next(owner));
    assert_int_equal(strtoul(taken.id, NULL, 10), ST_CROWD_MIN + 2);
    strata_close(owner);
}

TEST(test_a_tool_call_keeps_the_claim_everywhere)
{
    strata_session running = session;
    running.process = (uint32_t)getpid();
    ok(ann, strata_session_join(ann, &running));
    ann_claims((strata_rules){0});
    strata_agent_tool_call(ann, "build", true);
    pass(6 * MINUTE);
    tend(a);
    pass(6 * MINUTE);
    expect_code(bob, next(bob), STRATA_TIMEOUT);
    pass(6 * MINUTE);
    ok(bob, next(bob));
}

TEST(test_only_the_holders_machine_times_an_attempt)
{
    ann_claims((strata_rules){.timeout_ms = 5 * MINUTE});
    world_set(ann, "api", "port", "81"); /* flushes the attempt */
    world_merge("b", "a");
    world_clock_ms += 6 * (int64_t)MINUTE;
    assert_string_equal(task(bob).holder, "ann");
    assert_string_equal(task(ann).state, "failed");
}

TEST(test_another_machine_copies_an_end_after_a_minute)
{
    ann_claims((strata_rules){0});
    assert_true(ann_finishes());
    pass(SECOND);
    assert_false(task(bob).finished);
    ok(bob, take_lock(bob, 0));
    pass(MINUTE);
    assert_string_equal(task(bob).state, "done");
    world_set(ann, "api", "port", "81");
    world_merge("b", "a");
    assert_int_equal(world_pending(bob, STRATA_PENDING_CONFLICT, NULL), 0);
}

TEST(test_an_end_that_left_the_outbox_is_not_lost_with_its_machine)
{
    ann_claims((strata_rules){0});
    assert_true(ann_finishes());
    add((strata_rules){0});
    ok(ann, next(ann)); /* confirms the copy */
    pass(2 * MINUTE);
    expect_code(bob, next(bob), STRATA_TIMEOUT);
    assert_string_equal(task(bob).state, "done");
}

TEST(test_a_take_over_gets_a_checkpoint_whose_record_is_missing)
{
    ann_claims((strata_rules){0});
    ok(ann, strata_task_checkpoint(ann, "1", 0, "half", STRATA_NUL, 0));
    ok(bob, strata_task_claim_as(bob, "1", STRATA_CLAIM_TAKE_OVER, MINUTE, 0, &taken));
    assert_string_equal(task(bob).checkpoint, "half");
    assert_true(taken.left_ms <= MINUTE - SECOND); /* the wait is a part of the term */
}

TEST(test_a_claim_counts_before_its_task_arrives)
{
    ok(ann, strata_rules_set(ann, NULL, &(strata_rules){.at_once = 1}));
    add((strata_rules){0});
    world_merge("b", "a");
    add((strata_rules){0});
    ok(ann, strata_task_claim(ann, "2", 0, 0, &taken));
    expect_code(bob, next(bob), STRATA_TIMEOUT);
}

TEST(test_a_machine_that_is_cut_off_reports_and_displays)
{
    strata_status status;
    ann_claims((strata_rules){0});
    a->cut_off = true;
    assert_false(ann_finishes());
    expect_code(ann, take_lock(ann, 0), STRATA_UNAVAILABLE);
    a->long_waits = 0;
    pass(5 * MINUTE);
    strata_agent_sign(ann, NULL); /* a renewal is due */
    assert_string_equal(task(ann).holder, "ann");
    ok(ann, strata_status_get(ann, &status));
    assert_int_equal(world_pending(ann, STRATA_PENDING_CONFLICT, NULL), 0);
    tend(a);
    assert_int_equal(a->long_waits, 0);
    a->cut_off = false;
    tend(a);
    assert_string_equal(task(ann).state, "done");
}

TEST(test_an_end_without_an_answer_is_reported_and_counts_once)
{
    ann_claims((strata_rules){0});
    a->loses_answers = true;
    assert_false(ann_finishes());
    a->loses_answers = false;
    world_merge("b", "a");
    size_t entries = shared.count;
    tend(b);
    assert_int_equal(shared.count, entries);
    tend(a);
    assert_string_equal(task(ann).state, "done");
    world_shows(ann, "#1", "reported", "");
    world_shows(ann, "#1", "refused", "");
}

int main(void)
{
#define T(name) cmocka_unit_test_setup_teardown(name, setup, teardown)
    const struct CMUnitTest tests[] = {
        T(test_only_its_machine_calls_a_run_dead),
        T(test_a_machine_that_restarts_counts_the_term_again),
        T(test_a_late_rearm_does_not_shorten_a_renewal),
        T(test_a_late_rearm_from_a_container),
        T(test_a_late_rearm_without_a_cluster),
        T(test_a_fence_asks_the_cluster),
        T(test_a_waiter_sends_few_requests),
        T(test_one_path_on_two_machines_is_two_work_trees),
        T(test_another_machine_settles_once_the_run_has_ended),
        T(test_a_run_from_before_the_cluster_stays_with_its_machine),
        T(test_the_report_of_a_lost_machine_counts),
        T(test_a_person_says_that_a_machine_is_off),
        T(test_a_machine_that_is_back_keeps_its_operation),
        T(test_a_wrong_clock_neither_proposes_nor_ends_a_key),
        T(test_a_slow_clock_does_not_revive_a_key),
        T(test_a_claim_is_one_request),
        T(test_a_refusal_does_not_rest_on_old_rows),
        T(test_only_its_machine_sees_that_a_client_has_ended),
        T(test_the_service_looks_at_the_claims_in_turns),
        T(test_without_a_service_next_finds_the_dead_holder_in_a_crowd),
        T(test_a_tool_call_keeps_the_claim_everywhere),
        T(test_only_the_holders_machine_times_an_attempt),
        T(test_another_machine_copies_an_end_after_a_minute),
        T(test_an_end_that_left_the_outbox_is_not_lost_with_its_machine),
        T(test_a_take_over_gets_a_checkpoint_whose_record_is_missing),
        T(test_a_claim_counts_before_its_task_arrives),
        T(test_a_machine_that_is_cut_off_reports_and_displays),
        T(test_an_end_without_an_answer_is_reported_and_counts_once),
    };
    cmocka_set_test_filter(getenv("TEST"));
    return cmocka_run_group_tests(tests, NULL, NULL);
}
