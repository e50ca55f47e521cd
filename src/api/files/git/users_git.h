/*
 * users_git.h - while a Git command of the user is at work in a worktree, Strata writes and stages nothing there.
 *
 * A rebase stops if a file changes between two of its steps, and the tool pre-commit blames its checks for such a change.
 */
#ifndef ST_USERS_GIT_H
#define ST_USERS_GIT_H

#include "api/files/list/worktree.h"

/* A command that has run for five minutes probably waits for the user, and no longer counts. */
bool st_users_git_is_running(strata *s);
/* Most commands end within moments, so an update waits for those. */
bool st_users_git_has_just_begun(strata *s);
/* Whether one is running, or has made an update of this handle leave files out. */
bool st_users_git_has_interfered(strata *s);
/* Says which command the files wait for, once for each command. */
void st_users_git_tell(strata *s);

#endif
