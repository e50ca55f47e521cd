/*
 * git_included.h - keeps the files that .worktreeinclude names out of a task's commits.
 *
 * They are copies of the person's, and often have secrets. Git ignores them only until a task changes
 * .gitignore. A hand-in pushes all of its history, so it does not help if a later commit removes one.
 */
#ifndef ST_GIT_INCLUDED_H
#define ST_GIT_INCLUDED_H

#include "base/git/git.h"

/* ST_CONFLICT, with the remedy in g->fault: the history of `commit` adds a file that was copied into
 * `tree`. The history of `target` does not count. Any tree but one of `strata run` passes. */
enum st_code st_git_refuse_included(struct st_git *g, const char *tree, const char *commit,
                                    const char *target);

#endif
