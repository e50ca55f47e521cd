/* tracked_authors.h - names the Git user of a worktree that has not saved a file yet. */
#ifndef ST_TRACKED_AUTHORS_H
#define ST_TRACKED_AUTHORS_H

#include "strata.h"

/* Under the worktree's lock. A replica that joins may only receive files, but its tasks and facts have an author. */
int st_files_name_git_user(strata *s);

#endif
