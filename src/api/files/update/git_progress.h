/* git_progress.h - ends the activity of Git (git/activity.h) that a process has dealt with under the lock. */
#ifndef ST_GIT_PROGRESS_H
#define ST_GIT_PROGRESS_H

#include "api/files/list/worktree.h"

/* Before the last records are flushed: writes the receipts, and repairs the index. */
void st_git_progress_record(strata *s);
/* Closes the activity. If the records and the list are saved, stores the new position first. */
void st_git_progress_store(strata *s, bool is_saved);

#endif
