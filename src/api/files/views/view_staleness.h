/* view_staleness.h - see view_staleness.c. */
#ifndef ST_VIEW_STALENESS_H
#define ST_VIEW_STALENESS_H

#include "api/files/list/worktree.h"

/* Whether records up to `tail` can have changed what an entry shows since it was last looked at. */
bool st_files_moved(strata *s, const struct st_file_entry *e, const struct st_tail *tail);

#endif
