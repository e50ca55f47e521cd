/*
 * task_unclear_dependencies.h - records dependencies that fit no task or several (engine/markdown/queue_names.h).
 *
 * One record adds the links to the tasks that fit, and removes the link to "#missing:NAME". So the task
 * is never ready in between. Replicas may do that concurrently; the task then waits for all they found.
 */
#ifndef ST_TASK_UNCLEAR_H
#define ST_TASK_UNCLEAR_H

#include "api/tasks/tasks.h"
#include "engine/markdown/queue_names.h"

/* Within a read: st_queue_fits(), lent by the handle's arena. */
enum st_code st_task_fits(strata *s, struct st_str name, struct st_str *fits);

#define ST_UNCLEAR_OPS 2
/* The operations that begin an unclear dependency. They borrow `entity` and the arena. False: out of
 * memory. */
bool st_unclear_ops(struct st_arena *arena, const char *entity, struct st_str name,
                    struct st_op ops[ST_UNCLEAR_OPS]);
void st_unclear_report(strata *s, const char *entity, struct st_str name);
/* Records and reports one. */
[[nodiscard]] int st_unclear_add(strata *s, const char *entity, struct st_str name);
/* Ends the wait for a missing name, "141" or "missing:141". *dropped: the task had such a wait. */
[[nodiscard]] int st_unclear_drop(strata *s, const char *entity, const char *name, bool *dropped);

/* An author may move a line in two edits. So this makes each dependency on a deleted line a missing one. */
[[nodiscard]] int st_unclear_follow_deleted(strata *s);

/* Within a read: whether st_unclear_follow() may have work. */
bool st_unclear_is_due(strata *s);
/* Links the tasks that fit by now, and removes the entries of tasks that no longer wait. */
int st_unclear_follow(strata *s);

#endif
