/* change_copies.h - recognises a change after a rebase or a cherry-pick has given it other blobs. */
#ifndef ST_CHANGE_COPIES_H
#define ST_CHANGE_COPIES_H

#include "api/files/git/activity.h"

/* A checksum of the path, and of the lines that the change adds and removes. */
uint64_t st_change_patch_key(struct st_git_activity *a, const struct st_commit_change *c);
/* Whether the two are one change, or one is a copy of the other. */
bool st_changes_are_copies(struct st_git_activity *a, const struct st_commit_change *one,
                           const struct st_commit_change *other);
/* A copy on top of its own original repeats a change that was undone. So this gives it a commit key of its own. */
void st_changes_rekey_repeats(struct st_git_activity *a);

#endif
