/*
 * hook_marks.h - when Git has written files, as Strata's hooks have marked it (api/internal/front_git.h).
 *
 * Every earlier or later change of a file is a writer's. Only where the marks cannot tell does the replay infer the author.
 */
#ifndef ST_GIT_HOOK_MARKS_H
#define ST_GIT_HOOK_MARKS_H

#include "api/files/git/activity.h"

#define ST_GIT_WRITE_UNKNOWN INT64_MAX

/* Whether the hooks that mark Git's writes have ever run here. */
bool st_git_has_marks(const struct st_git_activity *a);
/* The latest time at which Git may have written a file with this change time, which is 0 for a missing one.
 * 0: Git has not written it since the last update. */
int64_t st_git_last_write_ns(struct st_git_activity *a, const char *path, int64_t changed_ns);
/* The latest time at which a missing file can have been removed. */
int64_t st_path_removed_by_ns(const strata *s, const char *path);

#endif
