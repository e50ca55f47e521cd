/*
 * adopted_hidden_edits.h - finds an edit of a task that a concurrent deletion of its line hides.
 *
 * A deletion writes the task's state, and an edit its title or data. So the two are never a conflict, and the task
 * leaves the file together with the edit. The replica that has made the edit lists the file instead.
 */
#ifndef ST_ADOPTED_HIDDEN_EDITS_H
#define ST_ADOPTED_HIDDEN_EDITS_H

#include "api/files/views/adopted_version.h"

/* Looks at the tasks that `shown` has, and that u->next->version lacks. Saves `text` if it finds such an edit. */
int st_adopted_report_hidden_edit(struct st_queue_update *u, const struct st_queue_file *shown,
                                  struct st_str text);

#endif
