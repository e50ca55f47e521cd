/* left_to_git.h - which files an update leaves alone, because a Git command is at work or has called it from a hook. */
#ifndef ST_LEFT_TO_GIT_H
#define ST_LEFT_TO_GIT_H

#include "api/files/git/activity.h"

/* `a` is NULL unless the update visits all files. `why` has the flags ST_VIEW_DIRTY, ST_VIEW_STALE and ST_VIEW_FORCE. */
bool st_entry_is_left_to_git(strata *s, struct st_git_activity *a, struct st_file_entry *e,
                             unsigned why);

#endif
