/* test_process_groups.c - a group can be stopped from its start, and its zombies do not keep it alive. */
#include "base/os/other_process.h"
#include "base/os/process.h"
#include "support/lib_world.h"

#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

/* With the group 0, it leads a new one. */
static pid_t start_member(pid_t group)
{
    pid_t child = fork();
    if (child == 0) {
        pause();
        _exit(0);
    }

    assert_int_equal(setpgid(child, group), 0);
    return child;
}

static void make_zombie(pid_t child)
{
    siginfo_t end;
    assert_int_equal(kill(child, SIGKILL), 0);
    assert_int_equal(waitid(P_PID, (id_t)child, &end, WEXITED | WNOWAIT), 0);
}

static void test_a_group_ends_with_its_last_living_member(void **state)
{
    (void)state;
#ifndef __linux__
    skip();
#endif
    if (st_process_place() == 0)
        skip();

    pid_t leader = start_member(0);
    pid_t member = start_member(leader);
    make_zombie(leader);
    struct st_process command = {.id = leader};
    assert_true(st_process_group_lives(&command));

    make_zombie(member);
    assert_int_equal(kill(-leader, 0), 0);
    assert_false(st_process_group_lives(&command));

    assert_int_equal(waitpid(leader, NULL, 0), leader);
    assert_int_equal(waitpid(member, NULL, 0), member);
}

static void swallow(int number)
{
    (void)number;
}

static void test_a_stop_right_after_the_start_arrives(void **state)
{
    (void)state;
    (void)signal(SIGTERM, swallow);
    for (int i = 0; i < 50; i++) {
        struct st_process p = {.kind = ST_PROCESS_DETACHED,
                               .argv = (const char *[]){"sleep", "20", NULL}};
        assert_true(st_process_start(&p));
        st_process_stop(&p, false);
        st_process_finish(&p);
        assert_int_equal(p.signal, SIGTERM);
    }
    (void)signal(SIGTERM, SIG_DFL);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_group_ends_with_its_last_living_member),
        cmocka_unit_test(test_a_stop_right_after_the_start_arrives),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
