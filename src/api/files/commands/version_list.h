/* version_list.h - see version_list.c. */
#ifndef ST_VERSION_LIST_H
#define ST_VERSION_LIST_H

#include "api/files/list/worktree.h"

/* The path below the top for a typed file or folder. */
int st_files_find_place(strata *s, const char *given, char where[ST_PATH_SIZE]);
/* `where` has no slash at its end if it names a folder that is gone. */
bool st_path_is_at_or_below(const char *path, const char *where);

#endif
