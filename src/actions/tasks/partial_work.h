/*
 * partial_work.h - keeps other tasks from being built on a task that its agent has only partly finished.
 *
 * Such a task counts as done. Its *rest* is the tasks that the attempt has added, or else a new task that asks an
 * operator. What waits for the task, or for a group around it, gets a dependency on the rest too.
 *
 * Dependents may come later, so the attribute "rest" of ST_REMARKS_ENTITY has a member "REST TASK OTHER..." for each
 * task of a rest. The others are the groups, and the tasks that TASK is itself a rest of.
 *
 * Each `int` is a code of strata.h. All functions end the loans of the handle, and can be repeated.
 */
#ifndef ST_ACTIONS_PARTIAL_WORK_H
#define ST_ACTIONS_PARTIAL_WORK_H

#include "base/pure/buffer.h"
#include "strata.h"

/* An agent's message from the paragraph on that begins with "Partial:", as its prompt asks. Empty: it has none. */
struct st_str partial_work_find(struct st_str message);
/* Does nothing unless the message says so. Call it before the task is submitted. `began_ms` is when the attempt
 * began, on the wall clock. */
[[nodiscard]] int partial_work_record(strata *s, const char *task, uint64_t began_ms,
                                      struct st_str message);
/* Points the task out in the report, if the message says so. Call it after each attempt. */
void partial_work_remark(strata *s, const char *task, struct st_str message);
/* Gives the dependents that lack it their dependency on each rest that is neither done nor cancelled.
 * *has_open: there is such a rest. */
int partial_work_link(strata *s, bool *has_open);
/* Whether a finished task of the query has such a rest. After an error, it may. */
bool partial_work_remains(strata *s, strata_task_query query);

#endif
