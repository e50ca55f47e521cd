/*
 * git_branch_names.h - the names of Strata's own branches, such as strata/task-7.
 *
 * Git cannot have those beside a branch named `strata`. They then begin with "strata-" instead.
 */
#ifndef ST_GIT_BRANCH_NAMES_H
#define ST_GIT_BRANCH_NAMES_H

#include "base/git/git_layout.h"

#define ST_GIT_OTHER_PREFIX "strata-"

/* Patterns for the references of one kind, such as "task-", as two arguments. */
#define ST_GIT_OWN_BRANCHES(kind) ("refs/heads/strata/" kind "*"), ("refs/heads/strata-" kind "*")

/* For a new branch of the work tree's repository, or of its `remote` unless that is NULL. */
const char *st_git_branch_prefix(const char *tree, const char *remote);
/* The branch that the task has, or would get. */
void st_git_task_branch(const char *tree, const char *task, char *out, size_t size);
/* Takes either prefix and the kind from a branch or its full reference. False: *name is unchanged. */
bool st_git_take_own_branch(struct st_str *name, const char *kind);

#endif
