/* git_import.h - what the writers of Strata's own refs share. */
#ifndef ST_GIT_IMPORT_H
#define ST_GIT_IMPORT_H

#include "base/git/git.h"

/* Appends the lines `author` and `committer` of a script for `git fast-import`, with this name and the
 * user's address. Unlike Git's other commands, that one does not look them up. */
void st_git_add_people(struct st_git *g, uint64_t replica, const char *name, struct st_buf *script);

#endif
