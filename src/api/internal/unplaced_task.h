/* unplaced_task.h - where each project has its rules in a channel, a task without a channel has none. */
#ifndef ST_UNPLACED_TASK_H
#define ST_UNPLACED_TASK_H

#include "base/pure/buffer.h"
#include "strata.h"

/* If the task has no channel, no rule and no exemption, this appends the channels that have a target
 * branch, as in "api, web". It ends all loans of the handle. */
int st_task_lacks_channel(strata *s, const char *id, struct st_buf *channels);

/* If the rule of `adder` has guards, a sandbox or pull requests, and task `id` gets around one of them, *option
 * names that, as in "--guard". Otherwise it is NULL. It ends all loans of the handle. */
int st_task_lacks_restraint(strata *s, const char *id, const char *adder, const char **option);

#endif
