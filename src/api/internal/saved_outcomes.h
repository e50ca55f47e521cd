/* saved_outcomes.h - a `done` or `fail` that is saved, and waits for the Git remote with the ledger. */
#ifndef ST_SAVED_OUTCOMES_H
#define ST_SAVED_OUTCOMES_H

#include "strata.h"

/* Whether the task has a report, and no agent has claimed it since. It holds for every engine. */
bool st_task_is_reported(const strata_task *t);
/* Whether such a report waits for a Git remote. It reads the task, and keeps the handle's error.
 * `s` is NULL for a server's workspace. */
bool st_task_waits_for_remote(strata *s, const char *id);

#endif
