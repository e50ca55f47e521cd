/* test_sync_pace.c - when a sync service looks and pushes, alone and among others, on virtual time. */
#include "engine/sync/sync_pace.h"
#include "support/lib_world.h"

#include <sys/param.h>

#define SECOND_MS UINT64_C(1000)
#define MINUTE_MS (60 * SECOND_MS)
#define START_MS  (1000 * MINUTE_MS)
#define STEP_MS   100
/* Until other machines can see a push. */
#define PUSH_MS 1500

#define MACHINES_MAX 4
#define PUSHES_MAX   2048
#define SEEDS        10

static uint64_t look_interval_ms(uint64_t idle_ms, unsigned failures)
{
    struct st_sync_pace pace = {
        .active_ms = START_MS, .looked_ms = START_MS + idle_ms, .failures = failures};
    return st_sync_pace_due_ms(&pace) - pace.looked_ms;
}

static void test_it_looks_less_often_while_nothing_changes(void **state)
{
    (void)state;
    assert_int_equal(look_interval_ms(0, 0), 3 * SECOND_MS);
    assert_int_equal(look_interval_ms(9 * MINUTE_MS, 0), 3 * SECOND_MS);
    assert_int_equal(look_interval_ms(20 * MINUTE_MS, 0), 20 * SECOND_MS);
    assert_int_equal(look_interval_ms(600 * MINUTE_MS, 0), 30 * SECOND_MS);
}

static void test_it_waits_longer_after_each_failure(void **state)
{
    (void)state;
    assert_int_equal(look_interval_ms(0, 1), 6 * SECOND_MS);
    assert_int_equal(look_interval_ms(0, 2), 12 * SECOND_MS);
    assert_int_equal(look_interval_ms(0, 1000), 30 * SECOND_MS);
}

static void test_a_push_of_another_machine_ends_the_idle_time(void **state)
{
    (void)state;
    struct st_sync_pace pace = {.active_ms = 1, .looked_ms = START_MS};
    st_sync_pace_note_push(&pace, false, START_MS);
    assert_int_equal(st_sync_pace_due_ms(&pace), START_MS + 3 * SECOND_MS);
}

static void test_claims_that_use_up_all_pushes_delay_a_change_by_two_minutes(void **state)
{
    (void)state;
    struct st_sync_pace pace = {.changed_ms = START_MS};
    uint64_t now_ms = START_MS - MINUTE_MS;
    for (; st_sync_pace_send_ms(&pace) > now_ms || now_ms < START_MS; now_ms += SECOND_MS)
        st_sync_pace_note_push(&pace, false, now_ms);
    assert_int_equal(now_ms, START_MS + 2 * MINUTE_MS);
}

/* --- several machines ------------------------------------------------------------------------- */

struct machine {
    struct st_sync_pace pace;
    uint64_t edit_period_ms, next_edit_ms; /* a period of 0: it only reads */
    uint64_t busy_until_ms;
    size_t seen; /* pushes */
};

struct fleet {
    struct machine machines[MACHINES_MAX];
    size_t count;
    struct {
        size_t machine;
        uint64_t began_ms;
        uint64_t edited_ms; /* 0: it has no change */
    } pushes[PUSHES_MAX];
    size_t push_count;
    uint64_t now_ms, longest_delay_ms;
};

static void look(struct fleet *f, size_t index)
{
    struct machine *m = &f->machines[index];
    for (; m->seen < f->push_count && f->pushes[m->seen].began_ms + PUSH_MS <= f->now_ms;
         m->seen++) {
        bool is_own = f->pushes[m->seen].machine == index;
        uint64_t edited_ms = f->pushes[m->seen].edited_ms;
        st_sync_pace_note_push(&m->pace, is_own, f->now_ms);
        if (is_own || edited_ms == 0)
            continue;

        f->longest_delay_ms = MAX(f->longest_delay_ms, f->now_ms - edited_ms);
        if (m->pace.owed_ms == 0)
            m->pace.owed_ms = f->now_ms;
    }
    m->pace.looked_ms = f->now_ms;
}

static void send_waiting(struct fleet *f, size_t index)
{
    struct st_sync_pace *pace = &f->machines[index].pace;
    assert_true(f->push_count < PUSHES_MAX);
    f->pushes[f->push_count].machine = index;
    f->pushes[f->push_count].began_ms = f->now_ms;
    f->pushes[f->push_count++].edited_ms = pace->changed_ms;
    pace->changed_ms = pace->owed_ms = 0;
    f->machines[index].busy_until_ms = f->now_ms + PUSH_MS;
}

static void step(struct fleet *f, size_t index)
{
    struct machine *m = &f->machines[index];
    if (m->edit_period_ms != 0 && f->now_ms >= m->next_edit_ms) {
        m->next_edit_ms += m->edit_period_ms;
        m->pace.active_ms = f->now_ms;
        if (m->pace.changed_ms == 0)
            m->pace.changed_ms = f->now_ms;
    }
    if (f->now_ms < MAX(m->busy_until_ms, st_sync_pace_due_ms(&m->pace)))
        return;

    look(f, index);
    if (st_sync_pace_send_ms(&m->pace) <= f->now_ms)
        send_waiting(f, index);
}

/* An hour with the ledger on the remote. The machines begin to edit `apart_ms` after each other. */
static void run_hour(struct fleet *f, const uint64_t *periods_ms, size_t count, uint64_t apart_ms)
{
    *f = (struct fleet){.count = count};
    for (size_t i = 0; i < count; i++)
        f->machines[i] = (struct machine){.pace = {.seed = i * 7919, .active_ms = START_MS},
                                          .edit_period_ms = periods_ms[i],
                                          .next_edit_ms = START_MS + i * apart_ms};

    for (f->now_ms = START_MS; f->now_ms < START_MS + 60 * MINUTE_MS; f->now_ms += STEP_MS)
        for (size_t i = 0; i < count; i++)
            step(f, i);
}

static void test_an_isolated_edit_waits_only_for_the_next_look(void **state)
{
    (void)state;
    static struct fleet f;
    for (uint64_t seed = 0; seed < SEEDS; seed++) {
        uint64_t apart_ms = ST_CONFIRM_PAUSE_MS + 20 * SECOND_MS + seed * 7300;
        const uint64_t periods_ms[] = {2 * apart_ms, 2 * apart_ms};
        run_hour(&f, periods_ms, 2, apart_ms);
        assert_in_range(f.longest_delay_ms, 1, PUSH_MS + 3 * SECOND_MS);
    }
}

static void test_an_edit_that_meets_a_confirmation_waits_for_that_push_too(void **state)
{
    (void)state;
    static struct fleet f;
    for (uint64_t apart_ms = 20 * SECOND_MS; apart_ms < 50 * SECOND_MS; apart_ms += 700) {
        const uint64_t periods_ms[] = {2 * apart_ms, 2 * apart_ms};
        run_hour(&f, periods_ms, 2, apart_ms);
        assert_in_range(f.longest_delay_ms, 1, PUSH_MS + PUSH_MS + 3 * SECOND_MS);
    }
}

static void test_a_reader_confirms_a_series_of_edits_every_two_minutes(void **state)
{
    (void)state;
    static struct fleet f;
    const uint64_t periods_ms[] = {25 * SECOND_MS, 0};
    run_hour(&f, periods_ms, 2, 0);

    size_t confirmations = 0;
    for (size_t i = 0; i < f.push_count; i++)
        confirmations += f.pushes[i].machine == 1;
    assert_in_range(confirmations, 25, 30);
}

static void test_a_confirmation_goes_alone_after_a_pause(void **state)
{
    (void)state;
    struct st_sync_pace pace = {.owed_ms = START_MS};
    st_sync_pace_note_push(&pace, false, START_MS);
    assert_int_equal(st_sync_pace_send_ms(&pace), START_MS + 30 * SECOND_MS);

    st_sync_pace_note_push(&pace, false, START_MS + 10 * SECOND_MS);
    assert_int_equal(st_sync_pace_send_ms(&pace), START_MS + 40 * SECOND_MS);

    pace.changed_ms = START_MS + 12 * SECOND_MS;
    assert_int_equal(st_sync_pace_send_ms(&pace), pace.changed_ms);
}

static void test_busy_machines_share_six_pushes_a_minute(void **state)
{
    (void)state;
    static struct fleet f;
    for (size_t count = 1; count <= MACHINES_MAX; count++) {
        for (uint64_t seed = 0; seed < SEEDS; seed++) {
            const uint64_t periods_ms[] = {SECOND_MS, seed * SECOND_MS, 7 * SECOND_MS, SECOND_MS};
            run_hour(&f, periods_ms, count, seed * 1700);
            assert_in_range(f.push_count, 4 * 60, 6 * 60);
            assert_true(f.longest_delay_ms <= 2 * MINUTE_MS + 2 * PUSH_MS + 3 * SECOND_MS);
        }
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_it_looks_less_often_while_nothing_changes),
        cmocka_unit_test(test_it_waits_longer_after_each_failure),
        cmocka_unit_test(test_a_push_of_another_machine_ends_the_idle_time),
        cmocka_unit_test(test_claims_that_use_up_all_pushes_delay_a_change_by_two_minutes),
        cmocka_unit_test(test_an_isolated_edit_waits_only_for_the_next_look),
        cmocka_unit_test(test_an_edit_that_meets_a_confirmation_waits_for_that_push_too),
        cmocka_unit_test(test_a_reader_confirms_a_series_of_edits_every_two_minutes),
        cmocka_unit_test(test_a_confirmation_goes_alone_after_a_pause),
        cmocka_unit_test(test_busy_machines_share_six_pushes_a_minute),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
