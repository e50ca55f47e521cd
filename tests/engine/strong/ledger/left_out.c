/* left_out.c - linked with --wrap=_cmocka_run_group_tests, it leaves out the tests that on_engine.py names. */
#include "support/lib_world.h"

#include <stdlib.h>

__typeof__(_cmocka_run_group_tests)
    real_cmocka_run_group_tests __asm__("__real__cmocka_run_group_tests");
__typeof__(_cmocka_run_group_tests)
    wrap_cmocka_run_group_tests __asm__("__wrap__cmocka_run_group_tests");

int wrap_cmocka_run_group_tests(const char *group, const struct CMUnitTest *const tests,
                                const size_t count, CMFixtureFunction setup,
                                CMFixtureFunction teardown)
{
    const char *left_out = getenv("STRATA_TESTS_LEFT_OUT");
    struct CMUnitTest *wanted = calloc(count, sizeof *wanted);
    size_t n = 0;
    for (size_t i = 0; wanted != NULL && i < count; i++) {
        char line[256];
        snprintf(line, sizeof line, "\n%s\n", tests[i].name);
        if (left_out == NULL || strstr(left_out, line) == NULL)
            wanted[n++] = tests[i];
    }
    int failed = n > 0 ? real_cmocka_run_group_tests(group, wanted, n, setup, teardown) : 1;
    free(wanted);
    return failed;
}
