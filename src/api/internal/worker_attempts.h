/* worker_attempts.h - attempts that a worker gives back. */
#ifndef ST_WORKER_ATTEMPTS_H
#define ST_WORKER_ATTEMPTS_H

#include "strata.h"

/* Gives back the last attempt of a task, whose failure was not its own. The task is ready at once,
 * even if it had failed for good. Call it once for each such attempt. Does nothing to a task that is
 * done, cancelled or in review. */
[[nodiscard]] int st_task_refund(strata *s, const char *id, const char *reason);
/* For a worker whose command has ended, before it ends the task. If the task was put on hold, deferred
 * or made to wait meanwhile, or asks a person, this gives the claim back without using an attempt.
 * Then *why says so ("is on hold"; static), and the worker must not end the task. Else it is NULL. */
[[nodiscard]] int st_task_set_aside(strata *s, const char *id, uint64_t token, const char **why);

#endif
