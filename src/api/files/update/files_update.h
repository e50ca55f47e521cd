/* files_update.h - see files_update.c. */
#ifndef ST_FILES_UPDATE_H
#define ST_FILES_UPDATE_H

#include "api/files/list/worktree.h"

/* Whether any view shows claims or, if `claims` is false, heartbeats. */
bool st_files_show(const struct st_file_list *r, bool claims);

/* A flag beside the public ones: the update does not leave its work to a process that has the lock, but waits.
 * It also records a new folder that is not quiet yet. */
#define ST_FILES_AWAIT_LOCK (1U << 30)

/* strata_files_update() for a caller that has the lock. May move the entries. */
void st_files_update_locked(strata *s, unsigned flags);

#endif
