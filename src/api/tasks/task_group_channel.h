/*
 * task_group_channel.h - keeps subtasks in the channel of their group.
 *
 * The index lists ready tasks by their own channel. So a subtask stores its group's channel: it gets that when it
 * is added, and moves when the group does. A subtask that is in another channel stays there.
 */
#ifndef ST_TASK_GROUP_CHANNEL_H
#define ST_TASK_GROUP_CHANNEL_H

#include "api/tasks/tasks.h"

/* Both are for use within a read. */

/* `out` gets "" if the task is no group, or has no channel. */
enum st_code st_group_channel(strata *s, const char *entity, char out[ST_NAME_SIZE_MAX + 1]);
/* Appends the entities of the subtasks that move with this group, at any depth, each with a NUL. */
enum st_code st_group_followers(strata *s, const char *group, struct st_buf *out, size_t *count);

#endif
