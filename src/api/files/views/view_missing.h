/* view_missing.h - see view_missing.c. */
#ifndef ST_VIEW_MISSING_H
#define ST_VIEW_MISSING_H

#include "api/files/list/worktree.h"

/* Makes one pending case of the removals that an edit holds back. */
int st_view_missing_ask(strata *s, const struct st_file_entry *e, const struct st_edits *edits);

#define ST_MISSING_KEY "missing"

/* Where the renderings of the missing lines are kept. */
struct st_pathname st_view_missing_directory(const strata *s);

#endif
