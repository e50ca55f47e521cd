/* adopted_task_notes.h - see adopted_task_notes.c. */
#ifndef ST_ADOPTED_TASK_NOTES_H
#define ST_ADOPTED_TASK_NOTES_H

#include "api/files/views/adopted_version.h"

/* `text` is the next version of the queue. */
[[nodiscard]] int st_adopted_merge_task_notes(struct st_queue_update *u, struct st_str text);

#endif
