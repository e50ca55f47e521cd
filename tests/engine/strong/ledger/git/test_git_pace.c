/* test_git_pace.c - machines that race for one ref on virtual time, with the pauses of git_pace.h. */
#include "engine/strong/ledger/git_ledger.h"
#include "engine/strong/ledger/git_pace.h"
#include "engine/strong/ledger/git_peers.h"
#include "support/lib_world.h"

#include <sys/param.h>

#define MACHINES_MAX 10
#define SEEDS        20
#define STEP_MS      10
#define START_MS     1000000ull
#define MINUTE_MS    60000ull

enum stage { PAUSES, FETCHES, PUSHES, SIGNALS };

struct machine {
    uint64_t request_ms; /* of each fetch and each push; the remote acts in the middle of it */
    uint64_t entries;    /* that it has yet to get ordered */
    bool renews;         /* so it never pauses */

    enum stage stage;
    uint64_t asked_ms, began_ms, acts_ms, ends_ms, heard_ms;
    uint64_t tip, signals; /* as of its last fetch */
    bool has_won;
    struct st_git_pace pace;
    struct st_git_peers peers;

    uint64_t pushed_tip; /* its last win */
    uint64_t wins, paused_ms, longest_ms;
};

struct world {
    uint64_t random, now_ms;
    uint64_t tip, pushes;
    uint64_t signals, signal_turn_ms;
    const struct machine *signaller;
    size_t count;
    struct machine machines[MACHINES_MAX];
};

static uint64_t draw(struct world *w)
{
    w->random = w->random * 6364136223846793005ull + 1442695040888963407ull;
    return w->random >> 24;
}

static void begin_request(struct world *w, struct machine *m, enum stage stage)
{
    uint64_t ms = m->request_ms + draw(w) % (m->request_ms / 10 + 1);
    m->stage = stage;
    m->acts_ms = w->now_ms + ms / 2;
    m->ends_ms = w->now_ms + ms;
    w->pushes += stage != FETCHES;
}

static void serve_fetch(struct world *w, struct machine *m)
{
    for (size_t i = 0; i < w->count; i++)
        if (w->machines[i].pushed_tip > m->tip)
            st_git_peers_note(&m->peers, (struct st_git_peer){.machine = i + 1,
                                                              .absent_ms = m->heard_ms,
                                                              .seen_ms = w->now_ms});
    if (w->signals > m->signals && w->signaller != m)
        st_git_pace_hear_signal(&m->pace, w->signal_turn_ms, w->now_ms);
    m->tip = w->tip;
    m->signals = w->signals;
    m->heard_ms = m->began_ms;
}

static void serve(struct world *w, struct machine *m)
{
    m->acts_ms = UINT64_MAX;
    m->has_won = m->stage == PUSHES && m->tip == w->tip;
    if (m->has_won) {
        w->tip++;
        m->tip = m->pushed_tip = w->tip;
    } else if (m->stage == FETCHES) {
        serve_fetch(w, m);
    } else if (m->stage == SIGNALS) {
        w->signals++;
        w->signal_turn_ms = m->pace.turn_ms;
        w->signaller = m;
    }
}

static void end_push(struct world *w, struct machine *m)
{
    uint64_t rivals = st_git_peers_count_since(&m->peers, w->now_ms - ST_GIT_RIVALRY_MS);
    st_git_pace_note(&m->pace,
                     (struct st_git_race){m->has_won, m->began_ms, w->now_ms, rivals, draw(w)});
    m->stage = PAUSES;
    if (m->has_won) {
        m->wins++;
        m->entries--;
        m->asked_ms = w->now_ms;
    } else if (st_git_pace_needs_signal(&m->pace, w->now_ms, m->asked_ms + ST_GIT_RACES_MS)) {
        m->pace.signalled_ms = w->now_ms;
        begin_request(w, m, SIGNALS);
    }
}

/* As in the engine, a handle that has just won skips the fetch. Two entries are one command. */
static void begin_turn(struct world *w, struct machine *m)
{
    uint64_t limit_ms = m->asked_ms + ST_GIT_RACES_MS;
    if (!m->renews && st_git_pace_pauses(&m->pace, w->now_ms, m->asked_ms, limit_ms)) {
        m->paused_ms += STEP_MS;
        return;
    }

    bool is_current = m->has_won && m->wins % 2 == 1 && w->now_ms - m->asked_ms < 1000;
    m->began_ms = w->now_ms;
    begin_request(w, m, is_current ? PUSHES : FETCHES);
}

static void step(struct world *w, struct machine *m)
{
    m->longest_ms = MAX(m->longest_ms, w->now_ms - m->asked_ms);
    if (m->stage == PAUSES)
        begin_turn(w, m);
    else if (w->now_ms >= m->acts_ms)
        serve(w, m);
    else if (w->now_ms < m->ends_ms)
        return;
    else if (m->stage == FETCHES)
        begin_request(w, m, PUSHES);
    else if (m->stage == PUSHES)
        end_push(w, m);
    else
        m->stage = PAUSES;
}

static void add(struct world *w, size_t count, struct machine m)
{
    w->now_ms = MAX(w->now_ms, START_MS);
    m.asked_ms = w->now_ms;
    for (size_t i = 0; i < count; i++)
        w->machines[w->count++] = m;
}

static void run(struct world *w, uint64_t ms)
{
    for (uint64_t end_ms = w->now_ms + ms; w->now_ms < end_ms; w->now_ms += STEP_MS)
        for (size_t i = 0; i < w->count; i++)
            if (w->machines[i].entries > 0)
                step(w, &w->machines[i]);
}

static struct machine busy(uint64_t request_ms)
{
    return (struct machine){.request_ms = request_ms, .entries = UINT64_MAX};
}

static void test_a_lone_machine_never_pauses(void **state)
{
    (void)state;
    struct world w = {0};
    add(&w, 1, busy(1000));
    run(&w, 10 * MINUTE_MS);
    assert_int_equal(w.machines[0].paused_ms, 0);
    assert_int_equal(w.signals, 0);
}

static void test_six_machines_share_the_ref(void **state)
{
    (void)state;
    for (uint64_t seed = 0; seed < SEEDS; seed++) {
        struct world w = {.random = seed};
        add(&w, 6, busy(1000));
        run(&w, 3 * MINUTE_MS);

        uint64_t wins_min = UINT64_MAX, wins_max = 0;
        for (size_t i = 0; i < w.count; i++) {
            assert_in_range(w.machines[i].longest_ms, 0, ST_GIT_RACES_MS / 2);
            wins_min = MIN(wins_min, w.machines[i].wins);
            wins_max = MAX(wins_max, w.machines[i].wins);
        }
        assert_in_range(wins_max, 12, 2 * wins_min);
        assert_in_range(w.pushes, w.tip, 5 * w.tip / 2);
    }
}

static void test_ten_jobs_that_start_together_all_finish(void **state)
{
    (void)state;
    for (uint64_t seed = 0; seed < SEEDS; seed++) {
        struct world w = {.random = seed};
        add(&w, 10, (struct machine){.request_ms = 1000, .entries = 2});
        run(&w, MINUTE_MS);
        assert_int_equal(w.tip, 20);
    }
}

/* The busy machine has never heard of the other one, and never loses a race to it. */
static void test_a_slow_newcomer_gets_past_a_busy_machine(void **state)
{
    (void)state;
    for (uint64_t seed = 0; seed < SEEDS; seed++) {
        struct world w = {.random = seed};
        add(&w, 1, busy(seed % 2 == 0 ? 1000 : 50));
        run(&w, MINUTE_MS);
        add(&w, 1, (struct machine){.request_ms = 2000, .entries = 4});
        run(&w, 2 * MINUTE_MS);
        assert_int_equal(w.machines[1].wins, 4);
        assert_in_range(w.machines[1].longest_ms, 0, 24000);

        /* When the newcomer has gone, the pauses end. */
        run(&w, ST_GIT_RIVALRY_MS + ST_GIT_PAUSE_MS_MAX);
        uint64_t paused_ms = w.machines[0].paused_ms;
        run(&w, MINUTE_MS);
        assert_int_equal(w.machines[0].paused_ms, paused_ms);
    }
}

static void test_a_renewal_gets_through_within_its_round(void **state)
{
    (void)state;
    for (uint64_t seed = 0; seed < SEEDS; seed++) {
        struct world w = {.random = seed};
        add(&w, 6, busy(1000));
        run(&w, MINUTE_MS);
        add(&w, 1, (struct machine){.request_ms = 1000, .entries = 1, .renews = true});
        run(&w, ST_GIT_ROUND_MS / 2);
        assert_int_equal(w.machines[6].wins, 1);
    }
}

static void test_a_pause_leaves_a_request_its_time(void **state)
{
    (void)state;
    static const struct {
        uint64_t waited_ms, allowed_ms;
        bool pauses;
    } rows[] = {
        {0, 120000, true},                             /* a request without a limit, */
        {14999, 120000, true}, {15000, 120000, false}, /* until the pause is over */
        {9999, 20000, true},                           /* --wait 10s, */
        {10000, 20000, false},                         /* for half of its time */
        {0, 8000, false},                              /* there is time for four turns only */
    };
    const struct st_git_pace pace = {.turn_ms = 2000, .next_ms = START_MS + 15000};
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++)
        assert_int_equal(st_git_pace_pauses(&pace, START_MS + rows[i].waited_ms, START_MS,
                                            START_MS + rows[i].allowed_ms),
                         rows[i].pauses);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_lone_machine_never_pauses),
        cmocka_unit_test(test_six_machines_share_the_ref),
        cmocka_unit_test(test_ten_jobs_that_start_together_all_finish),
        cmocka_unit_test(test_a_slow_newcomer_gets_past_a_busy_machine),
        cmocka_unit_test(test_a_renewal_gets_through_within_its_round),
        cmocka_unit_test(test_a_pause_leaves_a_request_its_time),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
