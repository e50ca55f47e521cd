/* imports.h - records the changes of commits that the records lack (docs/internals/git-design.md). */
#ifndef ST_IMPORTS_H
#define ST_IMPORTS_H

#include "api/files/git/texts.h"

/* Settles the file's open changes: those that were made in this worktree, or else all others. One of another
 * branch stays open unless the records have it. Needs t->text, and keeps it up to date. */
[[nodiscard]] int st_changes_import(struct st_git_activity *a, struct st_tracked *t,
                                    bool made_here);

/* Whether the file has had the text `to` since it last had `from`. False after an error. */
bool st_change_was_saved(struct st_tracked *t, struct st_str from, struct st_str to);

#endif
