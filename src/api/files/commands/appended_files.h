/* appended_files.h - notes the files that have got lines from strata_append(). */
#ifndef ST_APPENDED_FILES_H
#define ST_APPENDED_FILES_H

#include "api/files/list/worktree.h"

/* `path` is relative to the work tree. A failure costs at most a conflict later, and is ignored. */
void st_appended_note(strata *s, const char *path);

#endif
