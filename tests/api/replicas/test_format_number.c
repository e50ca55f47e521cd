/* test_format_number.c - when the format number rises, and who follows. upgrade.bats has the real 0.12.0. */
#include "support/lib_world.h"

#include "api/handle/handle.h"
#include "api/internal/workspace_format.h"
#include "engine/store/log/log_receive.h"

#define EARLIER (ST_FORMAT_NUMBER - 1)
#define DAY_MS  (INT64_C(24) * 60 * 60 * 1000)

static unsigned format_of(const char *name)
{
    strata *s = world_open(name, NULL);
    unsigned number = st_format_number(s);
    strata_close(s);
    return number;
}

static void set_port(const char *name, const char *value)
{
    strata *s = world_open(name, "ann");
    world_set(s, "api", "port", value);
    strata_close(s);
}

/* Its record names no version, as those of 0.1.0 do. */
static void set_port_with_old_program(const char *name, const char *value)
{
    strata *s = world_open(name, "otto");
    s->version_announced = s->log.identity.epoch;
    world_set(s, "api", "port", value);
    strata_close(s);
}

static void lower_format(const char *name)
{
    world_run("sed -i 's/\"format\":6/\"format\":5/' %s/.strata/identity", name);
}

/* `desk` is the coordinator, and has the new program. `pi` has an earlier one. */
static void two_in_earlier_format(void)
{
    world_init("desk");
    world_init("pi");
    world_merge("pi", "desk");
    world_merge("desk", "pi");
    lower_format("desk");
    lower_format("pi");
    set_port_with_old_program("pi", "1");
    world_merge("desk", "pi");
}

static void waits_for(const char *name, const char *laggard)
{
    struct st_format_status status;
    strata *s = world_open(name, NULL);
    ok(s, st_format_status_get(s, &status));
    assert_int_equal(status.laggard_count, laggard != NULL);
    if (laggard != NULL)
        assert_string_equal(status.laggards[0].name, laggard);
    strata_close(s);
}

static void raise_now(const char *name)
{
    bool has_raised;
    strata *s = world_open(name, NULL);
    ok(s, st_format_raise_now(s, &has_raised));
    assert_true(has_raised);
    strata_close(s);
}

static void test_a_new_workspace_has_it_and_so_has_each_replica_that_joins(void **state)
{
    (void)state;
    world_init("desk");
    world_init("pi");
    world_merge("pi", "desk");
    assert_int_equal(format_of("desk"), ST_FORMAT_NUMBER);
    assert_int_equal(format_of("pi"), ST_FORMAT_NUMBER);
    assert_int_equal(world_records("pi", NULL), 0);
}

static void test_a_replica_that_is_alone_raises_it_when_it_is_opened(void **state)
{
    (void)state;
    world_init("desk");
    set_port_with_old_program("desk", "1");
    lower_format("desk");
    assert_int_equal(format_of("desk"), ST_FORMAT_NUMBER);
}

static void test_until_then_no_record_names_it(void **state)
{
    (void)state;
    two_in_earlier_format();
    set_port("desk", "2");
    assert_int_equal(format_of("desk"), EARLIER);
    waits_for("desk", "pi");
    world_run("! grep -rq '\"format\":6' desk/.strata/log desk/.strata/identity");
}

static void test_it_rises_when_the_last_machine_has_the_new_program(void **state)
{
    (void)state;
    two_in_earlier_format();
    world_merge("pi", "desk");
    assert_int_equal(format_of("pi"), EARLIER); /* it cannot see which keys are running */
    world_merge("desk", "pi");
    assert_int_equal(format_of("desk"), ST_FORMAT_NUMBER);
    waits_for("desk", NULL);
    world_merge("pi", "desk");
    assert_int_equal(format_of("pi"), ST_FORMAT_NUMBER);
    world_merge("desk", "pi");
    world_same_digest("desk", "pi");
}

/* An earlier release on the coordinator would go on granting locks. */
static void test_only_the_coordinator_raises_it(void **state)
{
    (void)state;
    bool has_raised;
    two_in_earlier_format();
    world_clock_ms = 31 * DAY_MS;
    world_merge("pi", "desk");
    strata *s = world_open("pi", NULL);
    expect_code(s, st_format_raise_now(s, &has_raised), STRATA_UNAVAILABLE);
    assert_int_equal(st_format_number(s), EARLIER);
    strata_close(s);
    world_clock_ms = 0;
}

static void test_a_new_replica_takes_on_the_earlier_format(void **state)
{
    (void)state;
    two_in_earlier_format();
    world_init("new");
    world_merge("new", "desk");
    assert_int_equal(format_of("new"), EARLIER);
    waits_for("new", "pi");
}

static void test_a_machine_counts_for_30_days(void **state)
{
    (void)state;
    two_in_earlier_format();
    world_clock_ms = 29 * DAY_MS;
    world_merge("desk", "pi");
    assert_int_equal(format_of("desk"), EARLIER);

    /* Without contact, this replica does not know whether `pi` has been active. */
    world_clock_ms = 31 * DAY_MS;
    assert_int_equal(format_of("desk"), EARLIER);
    world_merge("desk", "pi");
    assert_int_equal(format_of("desk"), ST_FORMAT_NUMBER);
    world_clock_ms = 0;
}

/* A parcel or a remote's ref has records and snapshots, but no identity. */
static void receive_without_identity(const char *to, const char *from)
{
    struct st_received ignored;
    strata *s = world_open(to, NULL);
    assert_int_equal(
        st_receive_published(&s->log, world_file(from, "."), s->log.identity.workspace, &ignored),
        ST_OK);
    assert_true(ignored.records > 0);
    strata_close(s);
}

static void test_a_replica_follows_a_record(void **state)
{
    (void)state;
    two_in_earlier_format();
    raise_now("desk");
    receive_without_identity("pi", "desk");
    assert_int_equal(format_of("pi"), ST_FORMAT_NUMBER);
}

static void test_a_replica_follows_a_snapshot(void **state)
{
    (void)state;
    two_in_earlier_format();
    raise_now("desk");
    strata *s = world_open("desk", NULL);
    strata_archive_options all = {.size = sizeof all};
    ok(s, strata_archive(s, &all, &(strata_archived){0}));
    strata_close(s);

    world_run("! grep -rq '\"format\":6' desk/.strata/log");
    receive_without_identity("pi", "desk");
    assert_int_equal(format_of("pi"), ST_FORMAT_NUMBER);
}

/* --- the formats 1 to 4 ----------------------------------------------------------------------- */

static void give_first_format(const char *name)
{
    world_run("sed -i 's/\"format\":.,\"snapshots\":0/\"format\":1/' %s/.strata/identity", name);
}

static void test_an_old_format_rises_before_a_write_without_waiting_for_machines(void **state)
{
    (void)state;
    two_in_earlier_format();
    give_first_format("desk");
    give_first_format("pi");
    set_port("desk", "2");
    set_port("pi", "3");
    assert_int_equal(format_of("desk"), ST_FORMAT_OLDEST_WRITTEN);
    assert_int_equal(format_of("pi"), ST_FORMAT_OLDEST_WRITTEN);
    world_run("grep -rq '\"format\":5' pi/.strata/log");
}

static void test_an_old_format_can_be_read_but_not_written_while_a_key_runs(void **state)
{
    (void)state;
    world_init("desk");
    set_port("desk", "1");
    strata *earlier = world_open("desk", "otto");
    strata_op_answer running;
    strata_op_request request = {.size = sizeof request, .key = "deploy", .term_ms = 60000};
    ok(earlier, strata_op_begin(earlier, &request, &running));
    give_first_format("desk");

    strata *s = world_open("desk", "ann");
    world_shows(s, "api", "port", "1");
    strata_op op = {STRATA_SET, "api", "port", "2", .value_size = STRATA_NUL};
    expect_code(s, strata_write(s, &op, 1, 0, NULL, NULL), STRATA_READ_ONLY);
    assert_non_null(strstr(strata_last_error(s)->message, "the key deploy is running"));
    request.key = "other";
    expect_code(s, strata_op_begin(s, &request, &(strata_op_answer){0}), STRATA_READ_ONLY);
    assert_int_equal(st_format_number(s), 4);
    strata_close(s);

    ok(earlier, strata_op_report(earlier, "deploy", running.token, "", 0, running.executor));
    strata_close(earlier);
    set_port("desk", "2");
    assert_int_equal(format_of("desk"), ST_FORMAT_NUMBER);
}

/* --- mishaps ---------------------------------------------------------------------------------- */

static void upgrade_desk(void)
{
    world_merge("desk", "pi");
}

static void test_a_kill_or_a_power_failure_at_any_step_loses_nothing(void **state)
{
    (void)state;
    bool killed = true;
    for (uint64_t strike = 1; killed; strike++) {
        world_run("rm -rf desk pi");
        two_in_earlier_format();
        set_port("desk", "2");
        world_merge("pi", "desk");
        world_power_watch("desk");
        killed = world_killed(upgrade_desk, strike, 0);
        assert_true(killed || strike > 10);
        if (strike % 2 == 0)
            world_power_fail("desk", strike % 4 == 0);

        upgrade_desk();
        world_merge("pi", "desk");
        world_merge("desk", "pi");
        assert_int_equal(format_of("desk"), ST_FORMAT_NUMBER);
        assert_int_equal(format_of("pi"), ST_FORMAT_NUMBER);
        world_same_digest("desk", "pi");

        strata *s = world_open("pi", NULL);
        world_shows(s, "api", "port", "2");
        strata_close(s);
    }
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, world_setup, world_teardown)
    const struct CMUnitTest tests[] = {
        TEST(test_a_new_workspace_has_it_and_so_has_each_replica_that_joins),
        TEST(test_a_replica_that_is_alone_raises_it_when_it_is_opened),
        TEST(test_until_then_no_record_names_it),
        TEST(test_it_rises_when_the_last_machine_has_the_new_program),
        TEST(test_only_the_coordinator_raises_it),
        TEST(test_a_new_replica_takes_on_the_earlier_format),
        TEST(test_a_machine_counts_for_30_days),
        TEST(test_a_replica_follows_a_record),
        TEST(test_a_replica_follows_a_snapshot),
        TEST(test_an_old_format_rises_before_a_write_without_waiting_for_machines),
        TEST(test_an_old_format_can_be_read_but_not_written_while_a_key_runs),
        TEST(test_a_kill_or_a_power_failure_at_any_step_loses_nothing),
    };
    return cmocka_run_group_tests_name("format number", tests, NULL, NULL);
}
