/* test_git_peers.c - what batches prove about the presence and the clocks of other machines. */
#include "base/util/alloc.h"
#include "engine/strong/ledger/git_ledger.h"
#include "engine/strong/ledger/git_peers.h"
#include "support/lib_world.h"

#define MINUTE 60000ull
#define NOON   (30000000 * MINUTE)

static void test_a_machine_is_gone_only_after_a_whole_silence(void **state)
{
    (void)state;
    struct st_git_peers peers = {.complete_ms = MINUTE};
    st_git_peers_note(&peers, (struct st_git_peer){.machine = 1, .seen_ms = 3 * MINUTE});
    assert_false(st_git_peers_is_gone(&peers, 1, 8 * MINUTE - 1));
    assert_true(st_git_peers_is_gone(&peers, 1, 8 * MINUTE));
    assert_false(st_git_peers_is_gone(&peers, 999, 6 * MINUTE - 1));
    assert_true(st_git_peers_is_gone(&peers, 999, 6 * MINUTE));

    for (uint64_t machine = 2; machine < 2 + ST_GIT_PEERS_MAX; machine++)
        st_git_peers_note(&peers, (struct st_git_peer){.machine = machine, .seen_ms = 4 * MINUTE});
    assert_false(st_git_peers_is_gone(&peers, 1, 8 * MINUTE - 1));
}

static void test_skew_needs_evidence_from_most_machines(void **state)
{
    (void)state;
    const uint64_t now = 100 * MINUTE;
    struct st_git_peers peers = {0};
    st_git_peers_note(&peers, (struct st_git_peer){1, NOON, .seen_ms = now});
    assert_int_equal(st_git_peers_skew(&peers, now, NOON + 999 * MINUTE), 0);

    st_git_peers_note(&peers, (struct st_git_peer){2, NOON, now - 10 * MINUTE, now});
    assert_int_equal(st_git_peers_skew(&peers, now, NOON + 11 * MINUTE), 0);
    assert_true(st_git_peers_skew(&peers, now, NOON + 12 * MINUTE) > 0);
    assert_int_equal(st_git_peers_skew(&peers, now + 61 * MINUTE, NOON + 999 * MINUTE), 0);

    st_git_peers_note(&peers, (struct st_git_peer){3, NOON + 12 * MINUTE, now - MINUTE, now});
    assert_int_equal(st_git_peers_skew(&peers, now, NOON + 12 * MINUTE), 0);
}

static void test_one_batch_of_unknown_age_is_no_evidence(void **state)
{
    (void)state;
    const uint64_t now = 200 * MINUTE;
    struct st_git_peers peers = {0};
    st_git_peers_note(&peers, (struct st_git_peer){1, NOON, .seen_ms = now});
    assert_int_equal(st_git_peers_skew(&peers, now, NOON - MINUTE), 0);
    st_git_peers_note(&peers, (struct st_git_peer){1, NOON, now - 61 * MINUTE, now});
    assert_int_equal(st_git_peers_skew(&peers, now, NOON - MINUTE), 0);

    st_git_peers_note(&peers, (struct st_git_peer){2, NOON, .seen_ms = now});
    assert_true(st_git_peers_skew(&peers, now, NOON - MINUTE) < 0);

    for (uint64_t machine = 3; machine < 5; machine++)
        st_git_peers_note(&peers, (struct st_git_peer){machine, NOON - 9 * MINUTE, .seen_ms = now});
    assert_int_equal(st_git_peers_skew(&peers, now, NOON - MINUTE), 0);
}

static void test_a_job_is_gone_twenty_minutes_after_its_last_push(void **state)
{
    (void)state;
    static struct st_git_jobs jobs;
    st_git_jobs_note(&jobs, (struct st_git_peer){.machine = 1, .wall_ms = NOON - 5 * MINUTE}, 1);
    st_git_jobs_note(&jobs, (struct st_git_peer){.machine = 1, .wall_ms = NOON}, 1);
    assert_false(st_git_jobs_is_gone(&jobs, 1, NOON + 20 * MINUTE - 1));
    assert_true(st_git_jobs_is_gone(&jobs, 1, NOON + 21 * MINUTE));

    /* The list drops it, but not its time. */
    for (uint64_t machine = 2; machine < 2 + ST_GIT_JOBS_MAX; machine++)
        st_git_jobs_note(
            &jobs, (struct st_git_peer){.machine = machine, .wall_ms = NOON + 10 * MINUTE}, 1);
    assert_false(st_git_jobs_is_gone(&jobs, 1, NOON + 20 * MINUTE - 1));
    assert_true(st_git_jobs_is_gone(&jobs, 1, NOON + 21 * MINUTE));
    assert_false(st_git_jobs_is_gone(&jobs, 2, NOON + 21 * MINUTE));
}

static void test_a_snapshot_renews_only_the_jobs_that_have_pushed(void **state)
{
    (void)state;
    static struct st_git_jobs reader, archiver;
    st_git_jobs_note(&reader, (struct st_git_peer){.machine = 1, .wall_ms = NOON}, 7);
    st_git_jobs_note(&reader, (struct st_git_peer){.machine = 2, .wall_ms = NOON}, 8);
    archiver = reader;
    st_git_jobs_note(&archiver, (struct st_git_peer){.machine = 2, .wall_ms = NOON + MINUTE}, 9);

    struct st_buf text = {.alloc = st_alloc_libc()};
    st_git_jobs_format(&archiver, &text);
    st_git_jobs_adopt(&reader, ST_STR("no list"), MINUTE);
    st_git_jobs_adopt(&reader, st_buf_str(&text), MINUTE);
    st_buf_release(&text);
    assert_int_equal(st_git_jobs_find(&reader, 1).seen_s, 1);
    assert_int_equal(st_git_jobs_find(&reader, 2).seen_s, 61);
    assert_int_equal(st_git_jobs_find(&reader, 2).position, 9);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_machine_is_gone_only_after_a_whole_silence),
        cmocka_unit_test(test_skew_needs_evidence_from_most_machines),
        cmocka_unit_test(test_one_batch_of_unknown_age_is_no_evidence),
        cmocka_unit_test(test_a_job_is_gone_twenty_minutes_after_its_last_push),
        cmocka_unit_test(test_a_snapshot_renews_only_the_jobs_that_have_pushed),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
