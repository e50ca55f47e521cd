/* own_changes.h - see own_changes.c. */
#ifndef ST_OWN_CHANGES_H
#define ST_OWN_CHANGES_H

#include "api/files/list/worktree.h"

/* Under the lock of the work tree; both record edits first. */

/* Whether the file differs from the committed text only by lines that the state has. */
bool st_views_explain(strata *s, const char *path, struct st_str committed);
/* Whether the state has the text of this tracked file. */
bool st_document_is_recorded(strata *s, struct st_file_entry *e);

#endif
