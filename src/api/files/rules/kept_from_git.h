/* kept_from_git.h - see kept_from_git.c. */
#ifndef ST_KEPT_FROM_GIT_H
#define ST_KEPT_FROM_GIT_H

#include "api/files/rules/candidates.h"

/* Whether Git's ignored files may be out of date. Runs no Git, and needs no lock. */
bool st_kept_from_git_is_due(strata *s);
/* Makes them due, because a rule has changed. */
void st_kept_from_git_look_again(strata *s);
/* The same if a scan has skipped a name that they lack. */
void st_kept_from_git_note(strata *s, const struct st_path_candidates *judged);
/* Under the lock, and outside a read: renews them if they are due. A failure is a notice. */
void st_kept_from_git_follow(strata *s);

#endif
