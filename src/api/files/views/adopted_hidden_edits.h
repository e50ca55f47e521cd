/*
 * adopted_hidden_edits.h - finds an edit of a task that a concurrent deletion of its line hides.
 *
 * A deletion writes the task's state, and an edit its title or data. The two are never a conflict, and the task
 * leaves the file together with the edit. So the first replica that can tell lists the file: the one that has made the
 * edit, or the one where an older version is saved without the line.
 */
#ifndef ST_ADOPTED_HIDDEN_EDITS_H
#define ST_ADOPTED_HIDDEN_EDITS_H

#include "api/files/views/adopted_version.h"

/* Looks at the tasks that u->latest has, and that u->next->version lacks. Saves the former if it finds such an edit. */
int st_adopted_report_hidden_edits(struct st_queue_update *u);

#endif
