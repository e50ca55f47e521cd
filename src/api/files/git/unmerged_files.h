/* unmerged_files.h - the files and commits that a worktree has only because it is on an unmerged branch. */
#ifndef ST_UNMERGED_FILES_H
#define ST_UNMERGED_FILES_H

#include "api/files/git/texts.h"

/* Whether a job has found this text in its checkout, as a file that neither the records nor the remote's default
 * branch have. The first such file may cost a request to the remote. */
bool st_git_is_of_unmerged_branch(struct st_git_activity *a, struct st_tracked *t,
                                  struct st_str bytes);
/* Whether the usual branch or its upstream has this commit of HEAD. For a job, that is the remote's default branch.
 * If the job has not fetched that, this may cost the same request. */
int st_git_usual_branch_has(strata *s, struct st_str commit, bool *out);

#endif
