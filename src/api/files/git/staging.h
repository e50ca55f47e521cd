/* staging.h - see staging.c. */
#ifndef ST_STAGING_H
#define ST_STAGING_H

#include "api/files/list/worktree.h"

/* If records travel with commits, adds the files with `is_new` to Git's index, and removes the
 * deleted ones. Clears that flag, and `cuts_unshown`. */
void st_git_stage_new_files(strata *s);

/* Ends the conflicts that an autostash has left between shared deletions and shared edits. */
void st_git_settle_autostash(strata *s);

#endif
