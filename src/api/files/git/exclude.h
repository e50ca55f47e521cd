/* exclude.h - see exclude.c. */
#ifndef ST_EXCLUDE_H
#define ST_EXCLUDE_H

#include "api/files/list/worktree.h"

/* Adds the file to Git's ignored files, or removes it. Does nothing outside a clone. */
void st_git_ignore(strata *s, const char *path, bool ignored);
/* Does so for all texts that wait beside their files (disk/creating.h). False: that has failed. */
bool st_git_ignore_prepared_texts(strata *s);

/* Replaces the lines for what stays local. */
int st_git_ignore_staying(strata *s, struct st_str lines);
/* Appends the other lines of an info/exclude. Returns whether it has left any out. */
bool st_exclude_read_without_staying(const char *file, struct st_buf *out);

#endif
