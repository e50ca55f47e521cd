/*
 * new_folders.h - lets a new folder wait until it is complete.
 *
 * `tar` and `cp -r` may write a .gitignore or .git after the files that it keeps local. So a new folder gets its
 * entry only when nothing in it has changed for a while. Hooks and other commands record too, so they also leave
 * it alone. But somebody has to come back for it, so a folder waits only while a service watches the worktree.
 *
 * <home>/new-folders exists while any folder waits. For each, it has "SINCE_MS PATH" and a NUL.
 */
#ifndef ST_NEW_FOLDERS_H
#define ST_NEW_FOLDERS_H

#include "api/files/rules/candidates.h"
#include "api/internal/sync_service.h"

/* Whether a service watches this worktree. */
bool st_files_has_service(const strata *s);
/* Under the lock, with the judged names of a scan. Each folder that has to wait loses its scope, and the next scan
 * finds it again. */
void st_new_folders_defer(strata *s, struct st_path_candidates *found, bool may_wait);
/* Whether this path below the top is in a folder that waits. */
bool st_new_folders_contain(strata *s, const char *path);

#endif
