/* head_files.h - see head_files.c. */
#ifndef ST_HEAD_FILES_H
#define ST_HEAD_FILES_H

#include "api/files/list/worktree.h"

/* Lends the content of a file in HEAD until the next call. STRATA_NOT_FOUND: HEAD lacks it. One process
 * reads all files, until st_git_head_close() or st_files_end(). */
int st_git_head_file(strata *s, const char *path, struct st_str *out);
/* As st_git_has_unchanged(), but Git compares all files once for that time. */
bool st_git_is_as_in_head(strata *s, const char *path);
void st_git_head_close(strata *s);

#endif
