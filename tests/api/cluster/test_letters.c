/* test_letters.c - copies exchange letters without a network, with small parcels and segments.
 * Environment: SEED; GRAPH_STEPS for each graph. */
#include "support/lib_world.h"

#include "api/cluster/exchange_internal.h"
#include "engine/store/archive/archive.h"

#include <stdlib.h>

enum { A, B, C, D, COPIES };
static const char *const names[COPIES] = {"a", "b", "c", "d"};

static struct copy {
    char state[ST_PATH_SIZE];
    struct st_office *office;
    struct st_contact *contacts[COPIES];
} copies[COPIES];

static struct st_buf letter;
static struct st_fault fault;

static void service_stop(int at)
{
    struct copy *c = &copies[at];
    if (c->office != NULL)
        st_office_free(c->office);
    for (int i = 0; i < COPIES; i++)
        st_contact_free(c->contacts[i]);
    memset(c, 0, sizeof *c);
}

static void service_start(int at)
{
    struct copy *c = &copies[at];
    service_stop(at);
    snprintf(c->state, sizeof c->state, "%s/.strata", world_path(names[at]));
    c->office = st_office_new(c->state, (struct st_opener){strata_open, strata_close});
    c->office->parcel_size = 1500;
    for (int i = 0; i < COPIES; i++)
        c->contacts[i] = st_contact_new();
}

static int setup(void **state)
{
    world_setup(state);
    letter = st_buf_new();
    for (int i = 0; i < COPIES; i++) {
        world_init(names[i]);
        if (i != A)
            world_merge(names[i], "a");
        service_start(i);
    }
    return 0;
}

static int teardown(void **state)
{
    for (int i = 0; i < COPIES; i++)
        service_stop(i);
    st_buf_release(&letter);
    return world_teardown(state);
}

static void count_at(int at, int times)
{
    strata *s = world_open(names[at], "ann");
    while (times-- > 0)
        ok(s, world_write(s, STRATA_COUNT, "written", NULL, "1", NULL));
    strata_close(s);
}

static void compose(int from, int to, enum st_urgency *urgency)
{
    st_buf_reset(&letter);
    if (st_letter_write(copies[from].office, copies[from].contacts[to], urgency, &letter, &fault) !=
        ST_OK)
        fail_msg("%s", fault.message);
}

static enum st_code try_read(int at, int from, struct st_str text)
{
    return st_letter_read(copies[at].office, copies[at].contacts[from], text, &fault);
}

static void must_read(int at, int from, const struct st_buf *text)
{
    if (try_read(at, from, st_buf_str(text)) != ST_OK)
        fail_msg("%s", fault.message);
}

/* Leaves the delivery in `letter`. False: it is empty. */
static bool ask(int to, int from)
{
    enum st_urgency urgency;
    compose(to, from, NULL);
    must_read(from, to, &letter);
    compose(from, to, &urgency);
    return urgency != ST_LETTER_EMPTY;
}

static bool pull(int to, int from)
{
    bool news = ask(to, from);
    must_read(to, from, &letter);
    return news;
}

static void settle(int x, int y)
{
    for (int round = 0, quiet = 0; quiet < 2; round++) {
        assert_true(round < 300);
        bool news = pull(x, y);
        quiet = pull(y, x) || news ? 0 : quiet + 1;
    }
}

static int show_damage(void *arg, const strata_finding *f)
{
    (void)arg;
    if (f->severity > 1)
        print_error("%s\n", f->what);
    return 0;
}

static void agree(int x, int y, int64_t written)
{
    char rebuilt[33], shown[33];
    settle(x, y);
    assert_true(st_contact_state(copies[x].contacts[y]).current);
    assert_int_equal(world_counted(names[x]), written);
    assert_int_equal(world_counted(names[y]), written);
    world_digest(names[x], shown);
    world_rebuilt_digest(names[y], rebuilt);
    assert_string_equal(shown, rebuilt);
    strata *s = world_open(names[y], NULL);
    ok(s, strata_doctor(s, false, show_damage, NULL));
    strata_close(s);
    service_start(y); /* its index was deleted */
}

static uint64_t number_from(const char *variable, uint64_t otherwise)
{
    const char *value = getenv(variable);
    return value != NULL ? strtoull(value, NULL, 10) : otherwise;
}

/* --- the usual way ---------------------------------------------------------------------------- */

static void test_records_are_passed_on_and_traffic_ends(void **state)
{
    (void)state;
    count_at(A, 1);
    settle(A, B);
    agree(B, C, 1);
    count_at(A, 1);
    pull(B, A);
    agree(B, C, 2);
}

static void test_each_parcel_counts_at_once(void **state)
{
    (void)state;
    for (int i = 0; i < 30; i++) {
        count_at(i % 2, 1);
        pull(1 - i % 2, i % 2);
    }
    int parcels = 0;
    for (int64_t before = 0; before < 30; parcels++) {
        pull(C, A);
        assert_true(world_counted("c") > before);
        before = world_counted("c");
    }
    assert_true(parcels > 4);
}

static void test_a_silent_copy_reports_its_arrivals_in_batches(void **state)
{
    (void)state;
    count_at(A, 1);
    settle(A, B);
    copies[B].office->parcel_size = ST_PARCEL_SIZE;
    int reports = 0;
    for (int i = 0; i < 140; i++) {
        count_at(A, 1);
        pull(B, A);
        reports += pull(A, B);
    }
    assert_int_equal(reports, 1);
}

static void test_long_records_travel(void **state)
{
    static char value[STRATA_VALUE_SIZE_MAX];
    strata *s = world_open("a", "ann");
    (void)state;
    for (size_t size = 100; size < sizeof value; size *= 5) {
        world_set(s, "e", "a", memset(value, 'x', size));
        settle(A, B);
    }
    strata_close(s);
    count_at(A, 1);
    agree(A, B, 1);
}

static void test_old_epochs_do_not_lengthen_letters(void **state)
{
    (void)state;
    for (int i = 0; i < 20; i++) {
        strata *s = world_open("a", NULL);
        assert_int_equal(st_log_renew(&s->log, "doubt"), ST_OK);
        strata_close(s);
        count_at(A, 1);
        if (i % 3 == 0)
            settle(A, B);
    }
    agree(A, B, 20);
    assert_true(letter.n < 400);
}

static void test_the_receiver_indexes(void **state)
{
    (void)state;
    world_run("rm -f b/.strata/index-*");
    count_at(A, 3);
    pull(B, A);
    world_run("ls b/.strata/index-*.db >/dev/null");
}

/* --- mishaps ---------------------------------------------------------------------------------- */

static void test_a_letter_is_cut_or_changed_at_every_byte(void **state)
{
    (void)state;
    count_at(A, 3);
    ask(B, A);
    size_t begin = (size_t)((char *)memchr(letter.p, '{', letter.n) - letter.p);
    size_t end = (size_t)((char *)memrchr(letter.p, '}', letter.n) - letter.p);
    for (size_t i = 0; i < letter.n; i++) {
        (void)try_read(B, A, (struct st_str){letter.p, i});
        letter.p[i] ^= 1;
        if (i >= begin && i <= end)
            assert_int_equal(try_read(B, A, st_buf_str(&letter)), ST_DAMAGED);
        letter.p[i] ^= 1;
    }
    world_same_digest("b", "d");
    agree(A, B, 3);
}

static void test_only_durable_records_leave(void **state)
{
    (void)state;
    world_power_watch("a");
    strata *s = world_open("a", "ann");
    strata_op op = {.kind = STRATA_COUNT, .entity = "unflushed", .delta = 1};
    ok(s, strata_write(s, &op, 1, STRATA_NO_FLUSH, NULL, NULL));
    strata_close(s);
    pull(B, A);
    service_stop(A);
    world_power_fail("a", true);
    world_same_digest("a", "b");
}

static void read_in_a_new_service(void)
{
    service_start(B);
    must_read(B, A, &letter);
}

static void test_the_receiver_dies_at_every_step(void **state)
{
    bool killed = true;
    int step = 0;
    (void)state;
    count_at(A, 7);
    settle(A, B);
    while (killed) {
        world_power_watch("b");
        count_at(A, 7);
        ask(B, A);
        service_stop(B);
        killed = world_killed(read_in_a_new_service, (uint64_t)++step, 0);
        if (step % 2 == 0 || !killed)
            world_power_fail("b", true);
        service_start(B);
        agree(A, B, 7 * step + 7);
    }
    assert_true(step > 3);
}

static void do_nothing(void)
{
}

static void test_a_full_disk(void **state)
{
    (void)state;
    count_at(A, 5);
    ask(B, A);
    world_at_full_disk = do_nothing;
    assert_int_equal(try_read(B, A, st_buf_str(&letter)), ST_NO_SPACE);
    world_same_digest("b", "d");
    agree(A, B, 5);
}

static void test_other_workspaces_and_versions(void **state)
{
    (void)state;
    count_at(A, 1);
    ask(B, A);
    world_run("rm -r d");
    world_init("d");
    assert_int_equal(try_read(D, A, st_buf_str(&letter)), ST_CONFLICT);
    assert_int_equal(try_read(B, A, ST_STR("strata-letter 2\n")), ST_VERSION);
    st_buf_add_text(&letter, "later 1 2 three\n");
    must_read(B, A, &letter);
    assert_int_equal(world_counted("b"), 1);
}

static void test_a_letter_of_version_0_4_is_understood(void **state)
{
    char *text = st_file_read("tests/compat/letter-v4.txt", SIZE_MAX, NULL);
    strata *s = world_open("b", NULL);
    (void)state;
    assert_non_null(text);
    assert_int_equal(
        st_log_set_workspace(&s->log, strtoull(text + strlen("strata-letter 1"), NULL, 16)), ST_OK);
    assert_int_equal(try_read(B, A, st_str_of(text)), ST_OK);
    world_shows(s, "api", "port", "9090");
    strata_close(s);
    free(text);
}

/* The links follow each of the 64 graphs in turn. Letters are lost, late and repeated, services
 * restart, and merge-state brings the same records. */
static void test_every_graph_of_four(void **state)
{
    static const int pairs[6][2] = {{A, B}, {B, C}, {C, D}, {A, C}, {B, D}, {A, D}};
    struct st_buf late[COPIES][COPIES] = {0};
    uint64_t random = number_from("SEED", 1), steps = number_from("GRAPH_STEPS", 6);
    int64_t written = 0;
    (void)state;
    for (unsigned graph = 0; graph < 64; graph++) {
        for (uint64_t step = 0; step < steps; step++) {
            uint64_t link = world_random(&random) % 6, side = world_random(&random) % 2;
            uint64_t fate = world_random(&random) % 8;
            int to = pairs[link][side], from = pairs[link][1 - side];
            count_at(from, 1);
            written++;
            if ((graph >> link & 1) == 0)
                continue;
            ask(to, from);
            if (fate == 0)
                world_merge(names[to], names[from]);
            if (fate == 1)
                service_start(to);
            if (fate < 6)
                must_read(to, from, &letter);
            if (fate % 2 == 0 && late[to][from].n > 0)
                must_read(to, from, &late[to][from]);
            free(late[to][from].p);
            late[to][from] = letter;
            letter = st_buf_new();
        }
        for (unsigned i = 0; i < 3 * 6; i++)
            if (graph >> i % 6 & 1)
                settle(pairs[i % 6][0], pairs[i % 6][1]);
        for (unsigned i = 0; i < 6; i++)
            if (graph >> i & 1)
                world_same_digest(names[pairs[i][0]], names[pairs[i][1]]);
    }
    for (int i = 0; i < COPIES * COPIES; i++)
        free(late[i / COPIES][i % COPIES].p);
    agree(A, D, written);
    world_dots_are_unique(names, COPIES);
}

/* --- restored copies -------------------------------------------------------------------------- */

/* `a` forgets 30 of its 70 records, and nothing on its disk shows that. `b` and `c` have them. */
static void roll_back(void)
{
    count_at(A, 40);
    service_stop(A);
    world_run("cp -r a saved");
    service_start(A);
    count_at(A, 30);
    settle(A, B);
    settle(B, C);
    service_stop(A);
    world_roll_back("saved", "a");
    service_start(A);
}

static void all_agree(int64_t written)
{
    agree(B, A, written);
    agree(A, C, written);
    world_dots_are_unique(names, COPIES);
}

static void test_a_rollback_gets_its_records_back(void **state)
{
    (void)state;
    roll_back();
    pull(A, B);
    count_at(A, 1);
    all_agree(71);
}

static void test_a_shorter_fork_is_repaired(void **state)
{
    (void)state;
    roll_back();
    count_at(A, 2);
    for (int i = 0; i < 3; i++) { /* two copies send their branch, and each part comes twice */
        pull(A, C);
        pull(A, B);
        must_read(A, B, &letter);
    }
    assert_true(st_contact_state(copies[B].contacts[A]).forked);
    all_agree(72);
}

static void test_a_longer_fork_is_repaired_after_a_reboot(void **state)
{
    (void)state;
    roll_back();
    count_at(A, 50);
    world_boot++;
    for (int i = 0; i < COPIES; i++)
        service_start(i);
    count_at(A, 1);
    all_agree(121);
}

static void test_a_fork_begins_while_a_parcel_travels(void **state)
{
    (void)state;
    roll_back();
    ask(A, B);
    count_at(A, 1);
    assert_int_equal(try_read(A, B, st_buf_str(&letter)), ST_CONFLICT);
    all_agree(71);
}

static void test_a_fork_that_has_spread_is_reported_and_kept_apart(void **state)
{
    (void)state;
    roll_back();
    count_at(A, 2);
    settle(A, D);
    agree(A, B, 72);
    settle(D, B);
    assert_true(st_contact_state(copies[B].contacts[D]).forked);
    assert_true(st_contact_state(copies[D].contacts[B]).forked);
    assert_int_equal(world_counted("d"), 42);
    agree(B, C, 72);
}

/* --- archives --------------------------------------------------------------------------------- */

static void archive_at(int at)
{
    struct st_archive_plan plan = {.until_ms = UINT64_MAX, .drop = true};
    struct st_archived done;
    strata *s = world_open(names[at], NULL);
    if (st_archive(&s->log, &plan, &done) != ST_OK)
        fail_msg("%s", s->log.fault.message);
    strata_close(s);
}

static void test_a_snapshot_travels_and_is_passed_on(void **state)
{
    (void)state;
    count_at(A, 5);
    settle(A, B);
    count_at(B, 5);
    count_at(A, 50);
    archive_at(A);
    count_at(A, 1);
    copies[A].office->parcel_size = 300;
    pull(B, A);
    pull(B, A);
    assert_true(st_contact_state(copies[B].contacts[A]).delivering);
    service_start(B);
    agree(A, B, 61);
    settle(B, C);
    world_run("ls c/.strata/snapshot/*.jsonl >/dev/null && rmdir c/.strata/arriving");
    agree(B, C, 61);
}

static void test_any_copy_archives_at_any_time(void **state)
{
    uint64_t random = number_from("SEED", 1);
    (void)state;
    for (int step = 0; step < 80; step++) {
        int x = (int)(world_random(&random) % 3),
            y = (x + 1 + (int)(world_random(&random) % 2)) % 3;
        count_at(x, 3);
        if (world_random(&random) % 4 == 0)
            settle(x, y);
        ask(y, x);
        if (step % 8 == 7)
            archive_at(step % 16 == 7 ? x : y);
        must_read(y, x, &letter);
    }
    settle(B, C);
    agree(A, B, 240);
    agree(A, C, 240);
}

int main(void)
{
#define CASE(name) cmocka_unit_test_setup_teardown(name, setup, teardown)
    const struct CMUnitTest tests[] = {
        CASE(test_records_are_passed_on_and_traffic_ends),
        CASE(test_each_parcel_counts_at_once),
        CASE(test_a_silent_copy_reports_its_arrivals_in_batches),
        CASE(test_long_records_travel),
        CASE(test_old_epochs_do_not_lengthen_letters),
        CASE(test_the_receiver_indexes),
        CASE(test_a_letter_is_cut_or_changed_at_every_byte),
        CASE(test_only_durable_records_leave),
        CASE(test_the_receiver_dies_at_every_step),
        CASE(test_a_full_disk),
        CASE(test_other_workspaces_and_versions),
        CASE(test_a_letter_of_version_0_4_is_understood),
        CASE(test_every_graph_of_four),
        CASE(test_a_rollback_gets_its_records_back),
        CASE(test_a_shorter_fork_is_repaired),
        CASE(test_a_longer_fork_is_repaired_after_a_reboot),
        CASE(test_a_fork_begins_while_a_parcel_travels),
        CASE(test_a_fork_that_has_spread_is_reported_and_kept_apart),
        CASE(test_a_snapshot_travels_and_is_passed_on),
        CASE(test_any_copy_archives_at_any_time),
    };
    if (getenv("TEST") != NULL)
        cmocka_set_test_filter(getenv("TEST"));
    return cmocka_run_group_tests(tests, NULL, NULL);
}
