/* job_limits.h - keeps an agent of `run` to its own task. Other callers pass. Each returns a code. */
#ifndef ST_ACTIONS_JOB_LIMITS_H
#define ST_ACTIONS_JOB_LIMITS_H

#include "actions/dispatch/action.h"

bool job_is_caller(const struct action_call *call);

/* For an action that gives its caller a task or a review. */
int job_refuse_taking(struct action_call *call);

enum job_step { JOB_STEP_OF_AUTHOR, JOB_STEP_OF_REVIEWER };
/* Runs a step on the task of `param_task`. An agent of `run` may take it only on its own task, and in its
 * own role. If the library refuses the step, the hint says how that agent ends. */
int job_run_step(struct action_call *call, enum job_step step,
                 int (*run)(struct action_call *call));

/* Before an agent of `run` submits its own task with this result; see partial_work.h. */
[[nodiscard]] int job_record_partial(struct action_call *call, struct st_str result);

/* strata_task_add(). A task from a run's agent inherits the channel of that agent's task, and the report marks it.
 * Under --hold-added, it waits for approval. */
[[nodiscard]] int job_add_task(struct action_call *call, const strata_task_new *task,
                               char id[STRATA_TASK_SIZE], bool *existed);

#endif
