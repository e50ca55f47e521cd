/* task_attempts.h - which rounds of work on a task use one of its attempts. */
#ifndef ST_TASK_ATTEMPTS_H
#define ST_TASK_ATTEMPTS_H

#include "api/tasks/tasks.h"

/* Whether a holder that gives this claim back uses an attempt: a rule limits the attempts, the task
 * would be ready again at once, and the holder has saved no new checkpoint. */
bool st_release_uses_attempt(strata *s, const char *entity, uint64_t token);
/* Ends such a claim. A notice says what that means for the task. */
[[nodiscard]] int st_release_as_attempt(strata *s, const char *entity, uint64_t token,
                                        const char *holder);

#endif
