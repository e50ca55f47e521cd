/* task_git_advice.h - the Git commands that come with a task, so that no agent has to invent them. */
#ifndef ST_TASK_GIT_ADVICE_H
#define ST_TASK_GIT_ADVICE_H

#include "api/tasks/tasks.h"

/* Within a read: the task's rule for landing. Without a target, `target` is "". */
enum st_code st_task_read_target(strata *s, const char *entity, strata_landing_rule *out);
/* Sets the commands of `d` that apply. Call it after st_task_ask_git(). May run git. */
void st_task_advise_git(strata *s, const char *entity, const strata_landing_rule *rule,
                        strata_task_details *d);

#endif
