/* git_ticks.h - resolves the conflicts that arise when agents tick neighbouring checkboxes of a plan. Git's merge
 * drivers would need a setting in each clone, and an attribute for each plan. */
#ifndef ST_GIT_TICKS_H
#define ST_GIT_TICKS_H

#include "base/git/git.h"

/* `tree` is the merge of the two commits, with conflicts in `files`, each with a NUL behind it. If in each of those one
 * commit has only ticked boxes, replaces `tree` with one that has both changes. Otherwise, and after any
 * failure, returns false. */
bool st_git_merge_ticks(struct st_git *g, const char *ours, const char *theirs, struct st_str files,
                        char tree[ST_OBJECT_ID_SIZE]);

#endif
