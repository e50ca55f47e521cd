/* adopted_tasks.h - see adopted_tasks.c. */
#ifndef ST_ADOPTED_TASKS_H
#define ST_ADOPTED_TASKS_H

#include "api/files/list/worktree.h"
#include "engine/markdown/queue_file.h"

/* Adds the new tasks, with the numbers that their lines ask for where those are free, and makes
 * them known in the file. If it refuses them, it writes nothing. */
[[nodiscard]] int st_adopted_add_tasks(strata *s, const char *path, const struct st_new_tasks *new,
                                       struct st_arena *arena);

#endif
