/*
 * view_holds.h - views that are on hold in a directory with `--all`: for a new secret, or since their
 * update is refused. A view whose file is unreadable (text_encoding.h) is on hold in any directory.
 */
#ifndef ST_VIEW_HOLDS_H
#define ST_VIEW_HOLDS_H

#include "api/files/list/worktree.h"

/* Refuses the text of a view's file if it has a new secret, and puts the view on hold. */
int st_view_screen(strata *s, struct st_file_entry *e, struct st_str text);
/* The gate for the operations that an edit of the view at `path` has become. Refuses them likewise. */
int st_view_screen_ops(strata *s, const char *path, const struct st_file_ops *ops);

/* Git refuses to pop a stash over a changed file. So in a shared folder, this refuses an update while a stash has the
 * view's latest version, and the file is as Git has left it. */
int st_view_check_stash(strata *s, struct st_file_entry *e, bool is_missing);
#define ST_REASON_STASHED                                                                          \
    "it is in Git's stash; run `git stash pop`, or `strata view render` to write it anew"

/* Takes the result of an update. A view whose update is refused neither shows nor records any change, so the
 * operator and the other replicas must learn of it. */
void st_view_note_outcome(strata *s, struct st_file_entry *e, int code, bool is_unreadable);

#endif
