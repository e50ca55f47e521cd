/* test_idle_polling.c - how often the code for macOS wakes while nothing happens.
 *
 * Sleeps are counted, and only move a fake clock. So the load of the machine changes no result. */
#include "support/file_tools.h"

#include "api/internal/sync_service.h"
#include "base/os/os_internal.h"
#include "base/os/process.h"

#include <unistd.h>

#define MINUTE_MS 60000

static struct {
    bool is_on;
    uint64_t now_ms;
    unsigned sleeps;
    int last_limit_ms;
    const char *edited; /* this file changes during the next sleep; NULL: none */
} fake;

uint64_t __real_st_clock_ms(enum st_clock_kind clock);
uint64_t __wrap_st_clock_ms(enum st_clock_kind clock);
/* NOLINTBEGIN(bugprone-reserved-identifier): the linker chooses these names */
int __real_poll(struct pollfd *fds, nfds_t count, int ms);
int __wrap_poll(struct pollfd *fds, nfds_t count, int ms);
/* NOLINTEND(bugprone-reserved-identifier) */

uint64_t __wrap_st_clock_ms(enum st_clock_kind clock)
{
    return fake.is_on && clock == ST_CLOCK_AWAKE ? fake.now_ms : __real_st_clock_ms(clock);
}

int __wrap_poll(struct pollfd *fds, nfds_t count, int ms)
{
    if (!fake.is_on)
        return __real_poll(fds, count, ms);

    fake.sleeps++;
    fake.last_limit_ms = ms;
    if (ms > 0)
        fake.now_ms += (uint64_t)ms;
    if (fake.edited != NULL)
        file_put_text(fake.edited, "a longer text\n");
    fake.edited = NULL;
    return 0;
}

static void start_counting(void)
{
    memset(&fake, 0, sizeof fake);
    fake.is_on = true;
}

static int teardown(void **state)
{
    fake.is_on = false;
    return world_teardown(state);
}

static strata *idle_workspace(void)
{
    world_init("a");
    strata *s = world_open("a", "ann");
    file_put_text(world_path("a/N.md"), "one\n");
    ok(s, strata_track(s, "N.md"));

    bool all;
    while (strata_files_wait(s, 0, &all) == STRATA_OK)
        files_update(s, 0);
    return s;
}

static void test_the_sync_service_wakes_once_a_second(void **state)
{
    (void)state;
    strata *s = idle_workspace();
    start_counting();
    assert_false(st_files_await_saves(s, MINUTE_MS));
    assert_int_equal(fake.sleeps, 60);
    strata_close(s);
}

/* One sleep passes until it sees the edit, and one while it waits for more. */
static void test_the_sync_service_sees_an_edit_at_its_next_look(void **state)
{
    (void)state;
    strata *s = idle_workspace();
    start_counting();
    fake.edited = world_path("a/N.md");
    assert_true(st_files_await_saves(s, MINUTE_MS));
    assert_int_equal(fake.sleeps, 2);
    strata_close(s);
}

static void test_other_waits_look_ten_times_a_second(void **state)
{
    (void)state;
    bool all;
    strata *s = idle_workspace();
    assert_false(st_files_await_saves(s, 0));

    start_counting();
    expect_code(s, strata_files_wait(s, MINUTE_MS, &all), STRATA_TIMEOUT);
    assert_int_equal(fake.sleeps, 600);
    strata_close(s);
}

static void test_a_watchdog_wakes_only_for_a_deadline(void **state)
{
    (void)state;
    start_counting();
    (void)st_os_wait_until(STDIN_FILENO, ST_CLOCK_AWAKE, ST_NO_DEADLINE);
    assert_int_equal(fake.last_limit_ms, -1);

    (void)st_os_wait_until(STDIN_FILENO, ST_CLOCK_AWAKE, MINUTE_MS);
    assert_int_equal(fake.last_limit_ms, 100);
}

/* The service waits so for each check of the remote. */
static void test_a_silent_child_causes_few_wakeups(void **state)
{
    (void)state;
    struct st_buf out = {0};
    struct st_process child = {.argv = (const char *[]){"cat", NULL},
                               .keep_input = true,
                               .take = st_process_take_output,
                               .arg = &out};
    assert_true(st_process_start(&child));

    start_counting();
    while (fake.now_ms < 300)
        st_process_step(&child, -1);
    fake.is_on = false;

    st_process_finish(&child);
    assert_int_equal(fake.sleeps, 3);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, world_setup, teardown)
    const struct CMUnitTest tests[] = {
        TEST(test_the_sync_service_wakes_once_a_second),
        TEST(test_the_sync_service_sees_an_edit_at_its_next_look),
        TEST(test_other_waits_look_ten_times_a_second),
        TEST(test_a_watchdog_wakes_only_for_a_deadline),
        TEST(test_a_silent_child_causes_few_wakeups),
    };
    return cmocka_run_group_tests_name("idle polling", tests, NULL, NULL);
}
