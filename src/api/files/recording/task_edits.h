/* task_edits.h - see task_edits.c. */
#ifndef ST_TASK_EDITS_H
#define ST_TASK_EDITS_H

#include "api/files/versions/tracked.h"

/* Whether this is the worktree of a task, and the file is code. */
bool st_tracked_has_to_land(const struct st_tracked *t);

/* Strata writes the lines of all authors into each tree's tracked files. So a further tree notes when it
 * first has an edit of its own. Until then, it only mirrors the others. A task's also notes each edited file. */
void st_files_note_own_edit(const struct st_tracked *t);

#endif
