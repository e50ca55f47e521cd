/* test_assertion.c - a failed assertion says where and what, and ends the process. */
#include "base/pure/buffer.h"
#include "support/lib_world.h"

#include <signal.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

static const int line_of_assertion = __LINE__ + 3;
static void expect_ready(int ready)
{
    ST_ASSERT(ready % 2 == 1);
}

/* The process has only the definitions that the library brings, as a user's program has. */
static void test_a_failed_assertion_names_file_line_and_condition(void **state)
{
    int ends[2], status;
    char said[512] = "", wanted[128];
    (void)state;
    world_init("a");
    assert_int_equal(pipe(ends), 0);

    pid_t child = fork();
    if (child == 0) {
        (void)signal(SIGILL, SIG_DFL); /* cmocka would catch it */
        (void)setrlimit(RLIMIT_CORE, &(struct rlimit){0, 0});
        (void)dup2(ends[1], STDERR_FILENO);
        expect_ready(1);
        expect_ready(2);
        _exit(0);
    }

    close(ends[1]);
    assert_true(read(ends[0], said, sizeof said - 1) > 0);
    close(ends[0]);
    assert_int_equal(waitpid(child, &status, 0), child);
    assert_true(WIFSIGNALED(status));

    snprintf(wanted, sizeof wanted, "test_assertion.c:%d: assertion failed: ready %% 2 == 1\n",
             line_of_assertion);
    assert_non_null(strstr(said, wanted));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_a_failed_assertion_names_file_line_and_condition,
                                        world_setup, world_teardown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
