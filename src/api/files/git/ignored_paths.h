/* ignored_paths.h - see ignored_paths.c. */
#ifndef ST_IGNORED_PATHS_H
#define ST_IGNORED_PATHS_H

#include "api/files/list/worktree.h"

/* Whether there is a repository, without which Git matches no ignore rules. */
bool st_git_can_ignore(const strata *s);
/* Of `paths`, appends to `out` those that Git ignores below `folder`. They are relative to that
 * folder, and each ends with a NUL; that of a directory with a slash and a NUL. */
int st_git_ignored_below(strata *s, const char *folder, struct st_str paths, struct st_buf *out);
/* The same for a worktree whose only .gitignore has this text. */
int st_git_ignored_by(strata *s, struct st_str rules, const char *folder, struct st_str paths,
                      struct st_buf *out);
/* Appends the rule that ignores each of these paths below the top, with a NUL. Git names none behind a link, so there
 * the path's folder stands for it. */
int st_git_deciding_rules(strata *s, struct st_str paths, struct st_buf *out);
/* As st_git_ignored_below(), by the rules of the repositories around an absolute DIR/ of a client. */
int st_git_ignored_around(strata *s, const char *folder, struct st_str paths, struct st_buf *out);

#endif
