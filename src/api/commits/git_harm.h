/*
 * git_harm.h - what the merge queue objects to in a task's commits: credentials, links out of the repository, and the
 * secrets that commit_scan.h finds.
 *
 * What the target branch has does not count. Strata pushes no commit with a finding, except a landing that an operator
 * has approved.
 */
#ifndef ST_GIT_HARM_H
#define ST_GIT_HARM_H

#include "base/git/git.h"

#define ST_GIT_HARM_STAYS                                                                          \
    "its commits have credentials or a link out of the repository, so they were not pushed, and "  \
    "only this machine can land them"

/* Appends "ID PATH (REASON)" and a NUL for each finding, without quoting a secret. The ID stands for the
 * content, and survives a rebase. `others` is an argument of rev-list for commits that are not the task's, or
 * NULL. False: g->fault says why it cannot tell. */
bool st_git_harm_list(struct st_git *g, const char *commit, const char *target, const char *others,
                      struct st_buf *out);
/* A question, for which the commits that remotes have do not count. */
bool st_git_is_harmless(struct st_git *g, const char *commit, const char *target);

#endif
