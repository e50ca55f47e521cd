/* task_deleted_lines.h - deleting a task's line from a queue never cancels work that an agent has claimed. */
#ifndef ST_TASK_DELETED_LINES_H
#define ST_TASK_DELETED_LINES_H

#include "api/tasks/tasks.h"

/* The reason of such a cancellation. That of the subtasks of such a group ends with it. */
#define ST_LINE_DELETED "its line was deleted"

bool st_reason_is_deleted_line(struct st_str reason);
/* Within a read: whether that record has cancelled the task for such a reason. It ends the loan of s->read. */
bool st_line_was_deleted_by(strata *s, const char *entity, struct st_dot record);
/* Replaces a task by its group, in a read of its own. False: it has none. */
bool st_task_go_to_group(strata *s, char entity[ST_NUMBERED_SIZE + 1]);
/* After st_task_held(): the claim on the task or, for a group, on one of its subtasks. NULL: none. */
const struct st_held_one *st_task_holder_within(strata *s, const char *entity);
/* Takes back each such cancellation that was made without knowledge of a claim. */
int st_deleted_lines_follow_claims(strata *s);

#endif
