/* run_sharing.h - what a run needs to know of shared files. api/files/update/inherited_files.c has the rules. */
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
/* For a task's worktree, after an update: appends the path of each live file, with a NUL. */
void st_files_list_live(strata *s, struct st_buf *paths);

/* Two files of ignore patterns, beside the lists of a task's worktree. The runner writes the first. */
#define ST_IGNORED_BY_USER  "ignored-by-user"
#define ST_IGNORED_BY_AGENT "ignored-by-agent"
/* If the first exists, this writes the second: the same patterns, and the live files. */
void st_git_ignore_live_files(strata *s);

#endif
