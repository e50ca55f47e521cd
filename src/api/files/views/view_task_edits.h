/* view_task_edits.h - see view_task_edits.c. */
#ifndef ST_VIEW_TASK_EDITS_H
#define ST_VIEW_TASK_EDITS_H

#include "api/files/list/worktree.h"

/* Whether the same edit would get this error again. */
bool st_files_is_refusal(int code);
/* Records an edit of a view: its operations, then its wishes. A line that is refused is reported and
 * left out, so the next rendering restores it. *refused counts operations and wishes. */
[[nodiscard]] int st_files_record(strata *s, const char *path, struct st_file_ops *ops,
                                  size_t *refused);

/* Applies the task changes that an edit asks for. Reports and counts refusals (another agent's
 * claim, a cycle). After an error, some changes are missing, and the call can be repeated. */
int st_files_wishes(strata *s, const char *path, const struct st_file_ops *ops, size_t *refused);
/* Adds the tasks of new lines, as st_task_import_as() does. Under --hold-added, those of an agent wait for approval. */
[[nodiscard]] int st_files_import(strata *s, strata_task_item *items, size_t count, void *entities,
                                  strata_task_imported *out);

#endif
