/*
 * test_turn_rule.c - three Gateways share one job, in a seeded simulation with drift, sleep, kills and outages.
 *
 * A scheduler gives its Gateway a turn when the job is due there, and one for all that it has missed. The checks use
 * only the times of the runs, and know nothing of the rule. Their exceptions are the limits in the guide for OpenClaw.
 */
#include "engine/strong/rules/turn_rule.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

#define GATEWAYS 3
#define SEEDS    400
#define NOBODY   (-1)

/* Times are in steps of ten seconds. */
#define INTERVAL   180
#define STAGGER    30 /* together with the error of a clock */
#define DRIFT      3  /* of an `every` job, in each interval */
#define RUN_TIME   12
#define SILENCE    30 /* until a machine counts as gone */
#define STORY_TIME (100 * INTERVAL)
#define RUNS_MAX   1000

struct run {
    int gateway, began, occurrence;
    bool is_delivered;
    bool is_recorded; /* the ledger has its start and its end, and has never taken it for dead */
    bool
        is_near_catch_up; /* its Gateway's previous turn was late, or this late one is just before the next */
    bool had_ledger, had_old_news;
};

/* The latest run in the ledger, or what a Gateway has heard of it. */
struct entry {
    int token, gateway;
    enum st_turn_run state;
    int ended;
};

struct gateway {
    int offset, period, due;
    int down_until, cut_off_until, heard_at;
    int up_since, connected_since;
    struct entry known;
    int counted, previous_turn;

    bool has_turn, is_late, was_late;
    struct run *run;
    int run_token, run_ends;
};

struct story {
    unsigned seed;
    uint64_t random;
    bool is_cron, may_wait;
    int now, outage_until, last_start;
    struct entry ledger;
    struct gateway gateways[GATEWAYS];
    struct run runs[RUNS_MAX];
    int run_count;
};

static int below(struct story *s, int n)
{
    s->random = s->random * 6364136223846793005u + 1442695040888963407u;
    return (int)(s->random >> 33) % n;
}

static bool is_up(const struct story *s, const struct gateway *g)
{
    return s->now >= g->down_until;
}

static bool has_ledger(const struct story *s, const struct gateway *g)
{
    return is_up(s, g) && s->now >= g->cut_off_until && s->now >= s->outage_until;
}

/* The latest one that has been due for that Gateway. */
static int occurrence_at(const struct story *s, const struct gateway *g)
{
    return (s->now - g->offset) / INTERVAL;
}

/* --- the world -------------------------------------------------------------------------------- */

static void abandon(struct story *s, int gateway)
{
    if (s->ledger.state == ST_TURN_RUN_ACTIVE && s->ledger.gateway == gateway)
        s->ledger.state = ST_TURN_RUN_ABANDONED;
}

/* A kill ends the run. Sleep only pauses it. */
static void play_mishaps(struct story *s, struct gateway *g)
{
    int odds = g->run != NULL ? 10 * RUN_TIME : 12 * INTERVAL;
    if (is_up(s, g) && below(s, odds) == 0) {
        bool is_kill = below(s, 2) == 0;
        g->down_until = s->now + 1 + below(s, 6 * INTERVAL);
        if (is_kill && g->run != NULL) {
            g->due = s->now;
            g->run = NULL;
        }
    }
    if (below(s, 40 * INTERVAL) == 0)
        g->cut_off_until = s->now + below(s, 4 * INTERVAL);
    if (below(s, 90 * INTERVAL) == 0)
        s->outage_until = s->now + below(s, 6 * INTERVAL);
}

static void talk_to_ledger(struct story *s, int id)
{
    struct gateway *g = &s->gateways[id];
    if (!is_up(s, g))
        g->up_since = s->now;
    if (!has_ledger(s, g)) {
        g->connected_since = s->now;
        if (s->now > g->heard_at + SILENCE)
            abandon(s, id);
        return;
    }

    if (g->run == NULL)
        abandon(s, id);
    g->heard_at = s->now;
    g->known = s->ledger;
}

static void schedule(struct story *s, struct gateway *g)
{
    bool has_just_woken = g->up_since + 1 == s->now;
    if (g->has_turn && has_just_woken)
        g->is_late = true;
    if (g->has_turn || g->run != NULL || s->now < g->due)
        return;

    g->has_turn = true;
    g->was_late = g->is_late;
    g->is_late = s->now > g->due;
    g->due = s->is_cron ? (occurrence_at(s, g) + 1) * INTERVAL + g->offset : s->now + g->period;
}

static void begin_run(struct story *s, int id, bool is_claimed)
{
    struct gateway *g = &s->gateways[id];
    assert_true(s->run_count < RUNS_MAX);
    g->run = &s->runs[s->run_count++];
    *g->run =
        (struct run){.gateway = id,
                     .began = s->now,
                     .occurrence = occurrence_at(s, g),
                     .is_near_catch_up = g->was_late || (g->is_late && g->due - s->now <= STAGGER),
                     .had_ledger = has_ledger(s, g),
                     .had_old_news = g->known.token != s->ledger.token || g->known.token == 0};
    g->run_ends = s->now + 1 + below(s, RUN_TIME);
    s->last_start = s->now;

    if (is_claimed)
        s->ledger = g->known = (struct entry){s->ledger.token + 1, id, ST_TURN_RUN_ACTIVE, 0};
    g->run_token = is_claimed ? s->ledger.token : 0;
}

static bool has_come_due_since(const struct story *s, int ended)
{
    return s->is_cron ? ended / INTERVAL < s->now / INTERVAL : ended + INTERVAL <= s->now;
}

static void take_turn(struct story *s, int id)
{
    struct gateway *g = &s->gateways[id];
    const struct st_turn_facts facts = {
        .catches_up = s->is_cron && g->previous_turn / INTERVAL + 2 <= s->now / INTERVAL,
        .has_ledger = has_ledger(s, g),
        .may_wait = s->may_wait,
        .latest = g->known.state,
        .is_own = g->known.gateway == id,
        .is_counted = g->known.token == g->counted,
        .is_outdated = has_come_due_since(s, g->known.ended),
    };
    enum st_turn_verdict verdict = st_turn_decide(facts);
    if (verdict != ST_TURN_WAIT)
        g->previous_turn = s->now;

    g->has_turn = verdict == ST_TURN_WAIT;
    bool is_skipped_for_old_run = verdict == ST_TURN_SKIP && has_ledger(s, g) &&
                                  s->ledger.state != ST_TURN_RUN_ACTIVE &&
                                  s->now - s->ledger.ended > INTERVAL;
    if (is_skipped_for_old_run)
        fail_msg("seed %u: the turn at %d is skipped for an earlier occurrence", s->seed, s->now);

    if (st_turn_counts_run(facts))
        g->counted = g->known.token;
    if (verdict == ST_TURN_CLAIM || verdict == ST_TURN_RUN)
        begin_run(s, id, verdict == ST_TURN_CLAIM);
}

static void end_run(struct story *s, struct gateway *g)
{
    bool still_holds = s->ledger.token == g->run_token && s->ledger.state == ST_TURN_RUN_ACTIVE;
    g->run->is_delivered = true;
    g->run->is_recorded = still_holds && has_ledger(s, g);
    if (g->run->is_recorded) {
        s->ledger.state = ST_TURN_RUN_FINISHED;
        s->ledger.ended = s->now;
        g->known = s->ledger;
    }
    g->run = NULL;
}

/* --- the checks ------------------------------------------------------------------------------- */

/* A Gateway can run the job if it has the ledger, or if it ran the job last. It may skip one turn after a death. */
static void check_job_goes_on(const struct story *s, int id)
{
    const struct gateway *g = &s->gateways[id];
    int patience = 2 * (INTERVAL + DRIFT) + SILENCE + RUN_TIME;
    int able_since = s->ledger.gateway == id ? g->up_since : g->connected_since;
    if (s->now - able_since > patience && s->now - s->last_start > patience)
        fail_msg("seed %u: no run since %d, although %d could run it", s->seed, s->last_start, id);
}

/* An `every` job has no fixed times, and a turn that waits shortens the gap to the next one. */
static bool are_same_occurrence(const struct story *s, const struct run *a, const struct run *b)
{
    return s->is_cron ? a->occurrence == b->occurrence : b->began - a->began < INTERVAL / 2;
}

static bool is_within_limits(const struct run *first, const struct run *second)
{
    if (!first->had_ledger && !second->had_ledger)
        return first->had_old_news || second->had_old_news;
    return !first->is_recorded || !second->had_ledger || second->is_near_catch_up;
}

/* Returns how many runs were repeats. */
static int check_no_second_turn(const struct story *s)
{
    int repeats = 0;
    for (const struct run *second = s->runs; second < s->runs + s->run_count; second++) {
        bool is_repeat = false;
        for (const struct run *first = s->runs; first < second; first++) {
            if (first->gateway == second->gateway || !first->is_delivered ||
                !are_same_occurrence(s, first, second))
                continue;
            if (!is_within_limits(first, second))
                fail_msg("seed %u: the run at %d repeats that at %d", s->seed, second->began,
                         first->began);
            is_repeat = true;
        }
        repeats += is_repeat;
    }
    return repeats;
}

static void play(struct story *s, unsigned seed, bool has_mishaps)
{
    *s = (struct story){.seed = seed,
                        .random = seed,
                        .is_cron = seed % 2 == 0,
                        .may_wait = seed % 4 < 2,
                        .ledger.gateway = NOBODY};
    for (struct gateway *g = s->gateways; g < s->gateways + GATEWAYS; g++) {
        g->offset = g->due = below(s, s->is_cron ? STAGGER : INTERVAL);
        g->period = INTERVAL - DRIFT + below(s, 2 * DRIFT + 1);
        g->known = s->ledger;
        g->up_since = -2;
    }

    for (; s->now < STORY_TIME; s->now++) {
        int first = below(s, GATEWAYS);
        for (int i = 0; i < GATEWAYS; i++) {
            int id = (first + i) % GATEWAYS;
            struct gateway *g = &s->gateways[id];
            if (has_mishaps)
                play_mishaps(s, g);
            talk_to_ledger(s, id);
            if (!is_up(s, g))
                continue;

            if (g->run != NULL && s->now >= g->run_ends)
                end_run(s, g);
            schedule(s, g);
            if (g->has_turn)
                take_turn(s, id);
            check_job_goes_on(s, id);
        }
    }
}

static void test_without_mishaps_each_occurrence_runs_once(void **state)
{
    (void)state;
    static struct story s;
    for (unsigned seed = 0; seed < SEEDS; seed++) {
        play(&s, seed, false);
        assert_int_equal(check_no_second_turn(&s), 0);
        assert_in_range(s.run_count, s.is_cron ? 100 : 97, s.is_cron ? 100 : 102);
    }
}

static void test_mishaps_repeat_a_job_only_within_the_limits(void **state)
{
    (void)state;
    static struct story s;
    int runs = 0, repeats = 0;
    for (unsigned seed = 0; seed < SEEDS; seed++) {
        play(&s, seed, true);
        repeats += check_no_second_turn(&s);
        runs += s.run_count;
    }
    print_message("%d runs, of which %d are repeats within the limits\n", runs, repeats);
    assert_true(repeats > 0 && repeats < runs / 10);
}

static void test_a_job_of_one_gateway_is_never_skipped(void **state)
{
    (void)state;
    for (int bits = 0; bits < 32; bits++) {
        struct st_turn_facts facts = {.has_ledger = bits & 1,
                                      .may_wait = bits & 2,
                                      .is_counted = bits & 4,
                                      .latest = (enum st_turn_run)(bits >> 3)};
        facts.is_own = facts.latest != ST_TURN_RUN_NONE;
        enum st_turn_verdict verdict = st_turn_decide(facts);
        assert_true(verdict == ST_TURN_CLAIM || verdict == ST_TURN_RUN);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_without_mishaps_each_occurrence_runs_once),
        cmocka_unit_test(test_mishaps_repeat_a_job_only_within_the_limits),
        cmocka_unit_test(test_a_job_of_one_gateway_is_never_skipped),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
