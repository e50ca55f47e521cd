/*
 * commit_receipts.h - which changes of commits the records have.
 *
 * Texts alone cannot always tell: a commit may have a merge that only one replica ever showed, or an edit that was
 * undone since. So the replica that makes or imports a commit writes a *receipt* for each of its changes.
 *
 * The set "changes COMMIT_KEY" in ST_LAYOUT_ENTITY has the receipts of one commit. Each member is the keys of some
 * changes, with a space behind each. All keys have 16 hex digits. An import has three: that of
 * struct st_commit_change, that of its patch, and that of its path with the blob that it starts from.
 * The set "branch KEY", with the third key, has a member if the change was committed off the usual branch.
 */
#ifndef ST_RECEIPTS_H
#define ST_RECEIPTS_H

#include "api/files/git/activity.h"

/* Sets each open change that has a receipt to ST_CHANGE_COVERED. */
int st_commit_receipts_read(struct st_git_activity *a);
/* Writes those of the covered changes that need one. */
[[nodiscard]] int st_commit_receipts_write(struct st_git_activity *a);

/* Whether a replica has committed a change of the same text on another branch. This one may be its squash. */
bool st_change_starts_like_branch(strata *s, const struct st_commit_change *c);

/* Collects the addition of a member to a set in ST_LAYOUT_ENTITY. False: out of memory. */
bool st_layout_member_add(struct st_file_ops *ops, const char *set, struct st_str value);

#endif
