/*
 * test_three_copies.c - keys and recurring tasks on three machines that share a ledger, and exchange
 * their logs only when the test says so. All of it runs the real library, on a simulated clock.
 *
 * In every order of adding, taking, finishing, exchanging and passing time:
 *   1. No task, and so no time of a rule, is handed out twice.
 *   2. A copy hands out no task of a key if it knows another that was handed out.
 *   3. After a full exchange, the copies are equal, and show one task for a key.
 *
 * STRATA_STEPS: the length of the histories that are all tried. STRATA_SEEDS: how many long ones.
 * STRATA_HOURS: how long the hourly rule runs; a year has 8760.
 */
#include "../../engine/strong/ledger/shared_engine.h"
#include "api/handle/handle.h"
#include "engine/causal/occurrence.h"
#include "support/lib_world.h"

#include <stdlib.h>
#include <unistd.h>

#define COPIES    3
#define STEPS_MAX 40
#define HOUR_MS   UINT64_C(3600000)
#define TERM_MS   (200 * HOUR_MS)
#define START_MS  UINT64_C(1798761600000) /* 2027-01-01 */
/* 2027-10-31, 01:00 UTC: Berlin's clocks show 02:00 for the second time. */
#define REPEATED_HOUR_S 1824944400
/* Histories use one workspace, each with its own key and channel, until there are so many. */
#define HISTORIES_IN_WORKSPACE 20

static const char *const names[COPIES] = {"a", "b", "c"};
static strata *copies[COPIES];

static uint64_t size_of(const char *variable, uint64_t usual)
{
    const char *text = getenv(variable);
    return text != NULL ? strtoull(text, NULL, 10) : usual;
}

/* --- the machines ----------------------------------------------------------------------------- */

static void start(size_t c)
{
    strata *s = copies[c] = world_open(names[c], names[c]);
    st_ledger_close(s->ledger);
    shared.machines[c].id = s->log.identity.replica;
    s->ledger = shared_open(&shared.machines[c], world_file(names[c], "strong/run"));
}

static int setup(void **state)
{
    int code = world_setup(state);
    world_fixed_ms = START_MS + 60000;
    shared_reset(st_env_posix());
    for (size_t c = 0; c < COPIES; c++) {
        world_init(names[c]);
        if (c > 0)
            world_merge(names[c], names[0]);
        start(c);
        world_set(copies[c], "machine", names[c], "up");
    }
    return code;
}

static int teardown(void **state)
{
    for (size_t c = 0; c < COPIES; c++)
        strata_close(copies[c]);
    world_fixed_ms = 0;
    return world_teardown(state);
}

/* Meanwhile, each service learns what the cluster has ordered. */
static void pass(uint64_t ms)
{
    for (size_t c = 0; c < COPIES; c++)
        while (!shared.machines[c].cut_off && shared_learn(copies[c]->ledger))
            continue;
    world_term_ms += ms;
    world_fixed_ms += ms;
}

static void exchange_all(void)
{
    world_merge("a", "b");
    world_merge("a", "c");
    world_merge("b", "a");
    world_merge("c", "a");
    pass(2000);
}

static int refuse_conflict(void *unused, const strata_pending *p)
{
    (void)unused;
    fail_msg("%s has a conflict in %s", p->entity, p->attribute);
    return 0;
}

static void expect_equal(void)
{
    exchange_all();
    world_same_digest("a", "b");
    world_same_digest("a", "c");
    ok(copies[0],
       strata_pending_each(copies[0], STRATA_PENDING_CONFLICT, 0, refuse_conflict, NULL));
}

static bool has_zones(void)
{
    return access("/usr/share/zoneinfo/Europe/Berlin", R_OK) == 0;
}

static void add(size_t c, const char *key, bool recurs, char id[STRATA_TASK_SIZE])
{
    const strata_field_value hourly[] = {{.name = "every", .text = "0 * * * *"},
                                         {.name = "tz", .text = "Europe/Berlin"}};
    const strata_field_value in_utc[] = {hourly[0], {.name = "tz", .text = "UTC"}};
    strata_task_new task = {.size = sizeof task, .title = "water", .key = key, .channel = key};
    task.priority = STRATA_PRIORITY_NONE;
    task.values = has_zones() ? hourly : in_utc;
    task.value_count = recurs ? 2 : 0;
    ok(copies[c], strata_task_add(copies[c], &task, 0, id, NULL));
}

static bool take(size_t c, const char *channel, uint64_t term_ms, strata_task_taken *out)
{
    strata_task_query query = {.size = sizeof query, .channel = channel, .agent = names[c]};
    int code = strata_task_next(copies[c], &query, 0, term_ms, 0, NULL, out);
    if (code != STRATA_TIMEOUT && !(code == STRATA_UNAVAILABLE && shared.machines[c].cut_off))
        ok(copies[c], code);
    return code == STRATA_OK;
}

static int finish(size_t c, const strata_task_taken *taken)
{
    strata_task_end end = {
        .size = sizeof end, .id = taken->id, .token = taken->token, .state = "done", .commit = ""};
    return strata_task_finish(copies[c], &end, NULL);
}

/* --- histories -------------------------------------------------------------------------------- */

/* A move is one of these, plus a copy. That copy receives from its next or its previous one. */
enum { ADD = 0, TAKE = 3, FINISH = 6, FROM_NEXT = 9, FROM_PREVIOUS = 12, NEXT_HOUR = 15, MOVES };

struct key_history {
    bool recurs;
    char key[16], ids[COPIES][STRATA_TASK_SIZE];
    unsigned knows[COPIES], started; /* sets of copies, for the tasks that they added */
    unsigned seen[COPIES][COPIES];
    strata_task_taken held[COPIES];
    char handed[STEPS_MAX + COPIES][STRATA_TASK_SIZE];
    size_t handed_count;
    char steps[4 * STEPS_MAX + 64];
};

static uint64_t histories, started_twice;

static bool has_news(const struct key_history *h, size_t to, size_t from)
{
    for (size_t c = 0; c < COPIES; c++)
        if (h->seen[from][c] > h->seen[to][c])
            return true;
    return false;
}

static size_t sender_of(int move)
{
    return (size_t)(move % COPIES + (move < FROM_PREVIOUS ? 1 : 2)) % COPIES;
}

static bool is_possible(const struct key_history *h, int move)
{
    size_t c = (size_t)move % COPIES;
    if (move == NEXT_HOUR)
        return h->recurs;
    if (move < TAKE)
        return h->knows[c] == 0;
    if (move < FINISH)
        return h->knows[c] != 0 && h->held[c].token == 0;
    if (move < FROM_NEXT)
        return h->held[c].token != 0;
    return has_news(h, c, sender_of(move));
}

static void take_and_check(struct key_history *h, size_t c)
{
    if (!take(c, h->key, TERM_MS, &h->held[c]))
        return;

    const char *id = h->held[c].id;
    for (size_t i = 0; i < h->handed_count; i++)
        if (strcmp(h->handed[i], id) == 0)
            fail_msg("%s was handed out twice:%s", id, h->steps);
    if (!h->recurs && (h->knows[c] & h->started) != 0)
        fail_msg("%s handed out %s, and knew its twin:%s", names[c], id, h->steps);

    strcpy(h->handed[h->handed_count++], id);
    for (size_t i = 0; i < COPIES; i++)
        h->started |= (unsigned)(strcmp(h->ids[i], id) == 0) << i;
}

static void receive(struct key_history *h, size_t to, size_t from)
{
    world_merge(names[to], names[from]);
    h->knows[to] |= h->knows[from];
    for (size_t c = 0; c < COPIES; c++)
        if (h->seen[from][c] > h->seen[to][c])
            h->seen[to][c] = h->seen[from][c];
}

static void make_move(struct key_history *h, int move)
{
    size_t c = (size_t)move % COPIES;
    snprintf(h->steps + strlen(h->steps), 4, " %d", move);
    if (move < FROM_NEXT)
        h->seen[c][c]++;

    if (move < TAKE) {
        add(c, h->key, false, h->ids[c]);
        h->knows[c] = 1U << c;
    } else if (move < FINISH) {
        take_and_check(h, c);
    } else if (move < FROM_NEXT) {
        ok(copies[c], finish(c, &h->held[c]));
        h->held[c].token = 0;
    } else if (move < NEXT_HOUR) {
        receive(h, c, sender_of(move));
    }
    pass(move == NEXT_HOUR ? HOUR_MS : 2000);
}

static void begin_history(struct key_history *h, bool recurs)
{
    if (++histories % HISTORIES_IN_WORKSPACE == 0) {
        assert_int_equal(teardown(NULL), 0);
        assert_int_equal(setup(NULL), 0);
    }

    *h = (struct key_history){.recurs = recurs};
    snprintf(h->key, sizeof h->key, "k%u", (unsigned)histories);
    if (!recurs)
        return;

    add(0, h->key, true, h->ids[0]);
    exchange_all();
    pass(HOUR_MS);
    h->knows[0] = h->knows[1] = h->knows[2] = 1;
}

static int count_task(void *count, const strata_task *t)
{
    assert_string_equal(t->state, "done");
    ++*(size_t *)count;
    return 0;
}

static int note_dispute(void *arg, const strata_task *t)
{
    struct key_history *h = arg;
    h->started += strcmp(t->key, h->key) == 0;
    return 0;
}

static void expect_one_task(struct key_history *h)
{
    for (size_t c = 0; c < COPIES; c++) {
        size_t count = 0;
        strata_task_query all = {.size = sizeof all, .view = STRATA_TASKS_ALL, .channel = h->key};
        ok(copies[c], strata_task_each(copies[c], &all, count_task, &count));
        assert_int_equal(count, h->knows[0] != 0);
    }

    h->started = 0;
    ok(copies[1], strata_task_disputes(copies[1], note_dispute, h));
    assert_int_equal(h->started, h->handed_count > 1 ? h->handed_count : 0);
    started_twice += h->handed_count > 1;
}

/* All copies learn everything while the claims stand. Then each asks for work, and all is finished. */
static void end_history(struct key_history *h)
{
    exchange_all();
    h->knows[0] = h->knows[1] = h->knows[2] = h->knows[0] | h->knows[1] | h->knows[2];
    for (int kind = TAKE; kind <= FINISH; kind += COPIES)
        for (int move = kind; move < kind + COPIES; move++)
            if (is_possible(h, move))
                make_move(h, move);
    assert_true(h->handed_count > 0 || h->knows[0] == 0);

    if (h->recurs) {
        strata_task_change end = strata_task_no_change();
        end.state = "cancelled";
        ok(copies[0], strata_task_update(copies[0], h->ids[0], &end, 0));
    }
    expect_equal();
    if (!h->recurs)
        expect_one_task(h);
}

/* Tries every history that begins with these moves. */
static void explore(bool recurs, int *moves, size_t count, size_t count_max)
{
    struct key_history h;
    begin_history(&h, recurs);
    for (size_t i = 0; i < count; i++)
        make_move(&h, moves[i]);

    bool possible[MOVES];
    for (int move = 0; move < MOVES; move++)
        possible[move] = count < count_max && is_possible(&h, move);
    end_history(&h);

    for (int move = 0; move < MOVES; move++) {
        moves[count] = move;
        if (possible[move])
            explore(recurs, moves, count + 1, count_max);
    }
}

static void test_all_short_histories(void **state)
{
    (void)state;
    int moves[STEPS_MAX] = {ADD, ADD + 1};
    size_t steps = size_of("STRATA_STEPS", 2);
    assert_true(steps + 2 < STEPS_MAX);

    /* One task alone is no news. So two copies have added the key already. */
    explore(false, moves, 2, 2 + steps);
    explore(true, moves, 0, steps);
    print_message("%u histories; work began twice in %u\n", (unsigned)histories,
                  (unsigned)started_twice);
}

static void test_long_random_histories(void **state)
{
    (void)state;
    for (uint64_t seed = 1; seed <= size_of("STRATA_SEEDS", 10); seed++) {
        struct key_history h;
        uint64_t random = seed * UINT64_C(0x9e3779b97f4a7c15);
        begin_history(&h, seed % 2 == 0);
        for (size_t steps = 0; steps < STEPS_MAX - 2 * COPIES;) {
            int move = (int)(world_random(&random) % MOVES);
            if (!is_possible(&h, move))
                continue;
            make_move(&h, move);
            steps++;
        }
        end_history(&h);
    }
}

/* --- an hourly rule, with mishaps ------------------------------------------------------------- */

struct rule_hour {
    unsigned handed;
    bool skipped;
};

static struct rule_hour *hour_at(struct rule_hour *hours, int64_t time_s)
{
    return &hours[((uint64_t)time_s * 1000 - START_MS) / HOUR_MS];
}

static int note_skips(void *hours, const strata_event *e)
{
    struct st_skips skips;
    assert_true(st_skips_decode((struct st_str){e->value, e->value_size}, &skips));
    for (int64_t time_s = skips.first_s; time_s <= skips.last_s; time_s += 3600)
        hour_at(hours, time_s)->skipped = true;
    return 0;
}

static int64_t time_of(const char *id)
{
    struct st_task_id parsed = {.number = 1, .suffix = st_str_of(strchr(id, '@') + 1)};
    struct st_series series;
    int64_t time_s;
    assert_true(st_occurrence_parse(parsed, &series, &time_s));
    return time_s;
}

struct rule_run {
    uint64_t random;
    struct rule_hour *hours;
    strata_task_taken held[COPIES];
    size_t usual; /* the machine that tends to ask first */
    unsigned partitions, restarts, done, skipped;
};

static bool one_in(struct rule_run *run, uint64_t n)
{
    return world_random(&run->random) % n == 0;
}

/* At most one machine is cut off, so the others have a quorum. */
static void cause_mishaps(struct rule_run *run)
{
    size_t c = world_random(&run->random) % COPIES;
    if (one_in(run, 12)) {
        bool cuts = one_in(run, 2);
        for (size_t i = 0; i < COPIES; i++)
            shared.machines[i].cut_off = cuts && i == c;
        run->partitions += cuts;
    }
    if (one_in(run, 20)) {
        strata_close(copies[c]);
        shared.machines[c].clock++;
        start(c);
        run->held[c].token = 0; /* its agent is gone, and the claim lapses */
        run->restarts++;
    }
    if (one_in(run, 10))
        run->usual = c;
    pass(2000);
}

/* The records of the others are often late. */
static void work_on(struct rule_run *run, size_t c)
{
    for (size_t from = 0; from < COPIES; from++)
        if (from != c && !shared.machines[c].cut_off && !shared.machines[from].cut_off &&
            one_in(run, 3))
            world_merge(names[c], names[from]);

    strata_task_taken *held = &run->held[c];
    if (held->token == 0 && take(c, "hourly", 2 * HOUR_MS, held))
        hour_at(run->hours, time_of(held->id))->handed++;

    /* Some work takes hours. If its claim has lapsed by then, the end may be refused. */
    if (held->token != 0 && !one_in(run, 15)) {
        int code = finish(c, held);
        if (code != STRATA_CONFLICT)
            ok(copies[c], code);
        held->token = 0;
    }
    pass(2000);
}

static void check_hour(struct rule_run *run, const char *rule, uint64_t hour)
{
    char room[ST_SUFFIX_SIZE_MAX], id[STRATA_TASK_SIZE];
    struct st_series series = {.number = strtoull(rule, NULL, 10), .tail = ST_STR("")};
    int64_t time_s = (int64_t)((START_MS + hour * HOUR_MS) / 1000);
    struct st_str suffix = st_occurrence_id(series, time_s, room).suffix;
    snprintf(id, sizeof id, "%.20s@%.*s", rule, (int)suffix.n, suffix.p);

    strata_task t;
    bool exists = strata_task_get(copies[0], id, &t) == STRATA_OK;
    if (has_zones() && time_s == REPEATED_HOUR_S) {
        assert_false(exists);
        return;
    }

    bool done = exists && strcmp(t.state, "done") == 0;
    bool dropped = exists && strncmp(t.reason, "skipped", strlen("skipped")) == 0;
    if (!done && !dropped && !run->hours[hour].skipped)
        fail_msg("%s is %s, without a recorded skip", id, exists ? t.state : "missing");

    /* Only the loss of its holder, which a term of two hours reveals, could hand a time out again.
     * By then a later time has replaced it. */
    if (run->hours[hour].handed > 1)
        fail_msg("%s was handed out %u times", id, run->hours[hour].handed);
    run->done += done;
    run->skipped += !done;
}

static void test_an_hourly_rule_with_restarts_and_partitions(void **state)
{
    (void)state;
    uint64_t count = size_of("STRATA_HOURS", 200), rest = 6;
    struct rule_run run = {.random = 7, .hours = calloc(count + rest + 2, sizeof *run.hours)};
    char rule[STRATA_TASK_SIZE];
    assert_non_null(run.hours);
    add(0, "hourly", true, rule);
    exchange_all();

    for (uint64_t hour = 1; hour <= count + rest; hour++) {
        pass(START_MS + hour * HOUR_MS + 30000 - world_fixed_ms);
        bool calm = hour > count;
        for (size_t c = 0; c < COPIES && calm; c++)
            shared.machines[c].cut_off = false;
        if (calm) {
            pass(2000);
            exchange_all();
        } else {
            cause_mishaps(&run);
        }

        for (size_t i = 0; i < COPIES; i++) {
            bool asks = i == 0 ? !one_in(&run, 20) : one_in(&run, 6);
            if (asks || calm)
                work_on(&run, (run.usual + i) % COPIES);
        }
    }

    expect_equal();
    char entity[STRATA_TASK_SIZE + 1];
    snprintf(entity, sizeof entity, "#%s", rule);
    ok(copies[0], strata_history(copies[0], entity, ST_SKIPS_ATTRIBUTE, 0, note_skips, run.hours));
    for (uint64_t hour = 1; hour <= count; hour++)
        check_hour(&run, rule, hour);

    print_message("%u done, %u skipped, %u partitions, %u restarts\n", run.done, run.skipped,
                  run.partitions, run.restarts);
    assert_true(run.done > count / 2);
    free(run.hours);
}

static void next_hour(void)
{
    pass(HOUR_MS);
    pass(0);
}

static void work_once(size_t c)
{
    strata_task_taken taken;
    assert_true(take(c, "hourly", TERM_MS, &taken));
    ok(copies[c], finish(c, &taken));
    pass(2000);
}

static void test_a_machine_that_lacks_records_skips_only_what_did_not_run(void **state)
{
    (void)state;
    char rule[STRATA_TASK_SIZE], entity[STRATA_TASK_SIZE + 1];
    add(0, "hourly", true, rule);
    exchange_all();

    strata_task_taken lost;
    next_hour();
    assert_true(take(0, "hourly", HOUR_MS / 2, &lost));
    next_hour(); /* no agent asks */
    next_hour();
    work_once(1);

    struct rule_hour hours[4] = {{.skipped = false}};
    snprintf(entity, sizeof entity, "#%s", rule);
    ok(copies[1], strata_history(copies[1], entity, ST_SKIPS_ATTRIBUTE, 0, note_skips, hours));
    assert_true(!hours[1].skipped && hours[2].skipped && !hours[3].skipped);
}

static void test_a_machine_that_lacks_records_waits_for_work_elsewhere(void **state)
{
    (void)state;
    char rule[STRATA_TASK_SIZE];
    strata_task_taken first, second;
    add(0, "hourly", true, rule);
    exchange_all();

    next_hour();
    assert_true(take(0, "hourly", TERM_MS, &first));
    next_hour();
    assert_false(take(1, "hourly", TERM_MS, &second));
}

static void test_an_end_after_the_term_outweighs_a_replacement(void **state)
{
    (void)state;
    char rule[STRATA_TASK_SIZE];
    strata_task_taken late;
    add(0, "hourly", true, rule);
    next_hour();
    assert_true(take(0, "hourly", HOUR_MS / 2, &late));
    exchange_all();

    shared.machines[0].cut_off = true;
    next_hour();
    work_once(1);
    ok(copies[0], finish(0, &late));
    shared.machines[0].cut_off = false;
    pass(2000);
    strata_task_taken none;
    assert_false(take(0, "another", TERM_MS, &none)); /* takes the end to the ledger */
    exchange_all();
    next_hour();
    work_once(2);

    strata_task t;
    expect_equal();
    ok(copies[0], strata_task_get(copies[0], late.id, &t));
    assert_string_equal(t.state, "done");
    assert_string_equal(t.reason, "");
}

static void test_a_rule_that_two_copies_add_is_one_rule(void **state)
{
    (void)state;
    char first[STRATA_TASK_SIZE], second[STRATA_TASK_SIZE];
    strata_task_taken taken;
    add(0, "hourly", true, first);
    pass(2000);
    add(1, "hourly", true, second);
    exchange_all();

    next_hour();
    assert_true(take(1, "hourly", TERM_MS, &taken));
    pass(2000);
    for (size_t c = 0; c < COPIES; c++)
        assert_false(take(c, "hourly", TERM_MS, &taken));
}

/* --- once in each period ---------------------------------------------------------------------- */

static void test_a_machine_with_a_wrong_clock_gets_no_period(void **state)
{
    (void)state;
    char key[STRATA_NAME_SIZE_MAX + 1];
    shared.machines[1].wall_error_ms = (int64_t)(24 * HOUR_MS);
    expect_code(copies[1],
                strata_op_period_key(copies[1], "brief", STRATA_ONCE_PER_DAY, "UTC", key),
                STRATA_UNAVAILABLE);
    ok(copies[0], strata_op_period_key(copies[0], "brief", STRATA_ONCE_PER_DAY, "UTC", key));
    assert_string_equal(key, "brief@2027-01-01");

    /* It is 00:01. Only a clock that is ahead may have left the period of the others. */
    shared.machines[1].wall_error_ms = 40000;
    expect_code(copies[1],
                strata_op_period_key(copies[1], "brief", STRATA_ONCE_PER_DAY, "UTC", key),
                STRATA_UNAVAILABLE);
    shared.machines[1].wall_error_ms = -40000;
    ok(copies[1], strata_op_period_key(copies[1], "brief", STRATA_ONCE_PER_DAY, "UTC", key));
    assert_string_equal(key, "brief@2027-01-01");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_all_short_histories, setup, teardown),
        cmocka_unit_test_setup_teardown(test_long_random_histories, setup, teardown),
        cmocka_unit_test_setup_teardown(test_an_hourly_rule_with_restarts_and_partitions, setup,
                                        teardown),
        cmocka_unit_test_setup_teardown(
            test_a_machine_that_lacks_records_skips_only_what_did_not_run, setup, teardown),
        cmocka_unit_test_setup_teardown(test_a_machine_that_lacks_records_waits_for_work_elsewhere,
                                        setup, teardown),
        cmocka_unit_test_setup_teardown(test_an_end_after_the_term_outweighs_a_replacement, setup,
                                        teardown),
        cmocka_unit_test_setup_teardown(test_a_rule_that_two_copies_add_is_one_rule, setup,
                                        teardown),
        cmocka_unit_test_setup_teardown(test_a_machine_with_a_wrong_clock_gets_no_period, setup,
                                        teardown),
    };
    if (getenv("TEST") != NULL)
        cmocka_set_test_filter(getenv("TEST"));
    return cmocka_run_group_tests(tests, NULL, NULL);
}
