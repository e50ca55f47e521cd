/* test_remote_stage.c - a task that comes from a server has the stage that it has there. The server's
 * action runs in this process. */
#include "support/lib_world.h"

#include "actions/remote/local_or_remote.h"
#include "actions/remote/remote_step.h"

static strata *ann;

static int setup(void **state)
{
    int code = world_setup(state);
    world_init("w");
    ann = world_open("w", "ann");
    return code;
}

static int teardown(void **state)
{
    strata_close(ann);
    return world_teardown(state);
}

static void set_state(const char *id, const char *word)
{
    strata_task_change change = strata_task_no_change();
    change.state = word;
    ok(ann, strata_task_update(ann, id, &change, STRATA_NO_FLUSH));
}

static void add(strata_task_new task)
{
    char id[STRATA_TASK_SIZE];
    task.size = sizeof task;
    task.title = "t";
    ok(ann, strata_task_add(ann, &task, STRATA_NO_FLUSH, id, NULL));
}

int wrap_step_run(struct remote_request *step) __asm__("__wrap_step_run");
int wrap_step_run(struct remote_request *step)
{
    return step_run_at(ann, "ann", step);
}

static enum strata_stage remote_stage(const char *id)
{
    strata_task t;
    assert_int_equal(reach_task_get(NULL, id, &t), STRATA_OK);
    return strata_task_stage(&t);
}

static void test_a_worker_tells_a_hold_from_the_stage_of_that_word(void **state)
{
    (void)state;
    add((strata_task_new){0});
    assert_int_equal(remote_stage("1"), STRATA_STAGE_READY);

    set_state("1", "deferred");
    assert_int_equal(remote_stage("1"), STRATA_STAGE_HELD);
    set_state("1", "done");
    assert_int_equal(remote_stage("1"), STRATA_STAGE_DONE);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_a_worker_tells_a_hold_from_the_stage_of_that_word,
                                        setup, teardown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
