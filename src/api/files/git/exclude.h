/* exclude.h - see exclude.c. */
#ifndef ST_EXCLUDE_H
#define ST_EXCLUDE_H

#include "api/files/list/worktree.h"

/* Adds the file to Git's ignored files, or removes it. Does nothing outside a clone. */
void st_git_ignore(strata *s, const char *path, bool ignored);
/* Does so for all texts that wait beside their files (disk/creating.h). False: that has failed. */
bool st_git_ignore_prepared_texts(strata *s);

#endif
