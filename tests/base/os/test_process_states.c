/* test_process_states.c - which states in /proc/PID/stat mean that a process has ended. */
#include "base/os/other_process.h"
#include "support/lib_world.h"

static const struct stat_row {
    char state;
    unsigned threads;
    bool has_ended;
} * shown;

/* Some states last only microseconds, so the test supplies the file. */
__typeof__(st_file_head) wrap_st_file_head __asm__("__wrap_st_file_head");
ssize_t wrap_st_file_head(const char *path, char *out, size_t size)
{
    assert_string_equal(path, "/proc/7/stat");
    return snprintf(out, size, "7 (agent) %c 1 7 7 0 -1 0 0 0 0 0 0 0 0 0 20 0 %u 0 500 0 0\n",
                    shown->state, shown->threads);
}

static void test_a_process_stays_ended_while_it_is_reaped(void **state)
{
    static const struct stat_row rows[] = {
        {'R', 1, false}, /* running */
        {'T', 1, false}, /* stopped */
        {'Z', 2, false}, /* only the main thread has ended */
        {'Z', 1, true},  /* waiting for its parent */
        {'X', 1, true},  /* being reaped */
        {'X', 0, true},  /* almost gone */
    };
    (void)state;

    for (shown = rows; shown < rows + sizeof rows / sizeof *rows; shown++) {
        struct st_process_facts facts;
        assert_true(st_process_facts(7, &facts));
        assert_int_equal(facts.zombie, shown->has_ended);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_process_stays_ended_while_it_is_reaped),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
