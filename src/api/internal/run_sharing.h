/* run_sharing.h - what a run needs to know of shared files. api/files/inherited_files.c has the rules. */
#ifndef ST_RUN_SHARING_H
#define ST_RUN_SHARING_H

#include "base/pure/buffer.h"
#include "strata.h"

/* Whether this file of the worktree is code: by its name, or by its first line or mode on disk. */
bool st_file_is_code(strata *s, const char *path);
/* Whether this worktree tracks the file, and has shared or received a text of it. */
bool st_file_is_shared(strata *s, const char *path);
/* Whether the main worktree has ever tracked a file. */
bool st_files_are_tracked(const strata *s);
/* For a task's worktree: appends a line with the file's path for each edit that was recorded there. */
void st_files_own_edits(strata *s, struct st_buf *lines);

#endif
