/*
 * git_included.h - keeps the files that .worktreeinclude names out of a task's commits.
 *
 * They are copies of the person's, and often have secrets. Git ignores them only until a task changes
 * .gitignore. A hand-in pushes all of its history, so it does not help if a later commit removes one.
 */
#ifndef ST_GIT_INCLUDED_H
#define ST_GIT_INCLUDED_H

#include "base/git/git.h"

/* Appends an entry for ST_TREE_READY for each line with a secret in these files of `root`, since an agent may copy
 * a file and then change it. Each name ends with a NUL. */
void st_git_list_private_lines(const char *root, struct st_str names, struct st_buf *entries);
/* ST_CONFLICT, with the remedy in g->fault: the history of `commit` adds a file that was copied into
 * `tree`, or such a line. The history of `target` does not count. Any tree but one of `strata run` passes. */
enum st_code st_git_refuse_included(struct st_git *g, const char *tree, const char *commit,
                                    const char *target);

#endif
