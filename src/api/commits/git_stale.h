/*
 * git_stale.h - work whose files are older than the commit on which it stands.
 *
 * `git reset --soft main` gives a work tree the target's history, but leaves its files as they were. So
 * the next commit undoes all that has happened on the target meanwhile: it removes what has landed, and
 * brings back what a person has taken off.
 *
 * The reflog has the reset, but not its kind. So the files decide: whether the commit takes back every
 * line that the reset has skipped.
 *
 * The same happens to one file if an agent resolves a conflict by keeping both sides, and its own side has
 * lines that have left the target meanwhile. Only its message tells a revert from another removal, so both
 * count.
 */
#ifndef ST_GIT_STALE_H
#define ST_GIT_STALE_H

#include "api/commits/git_work.h"

struct st_git_stale {
    /* The commit undoes the target's change between these two. "": it undoes none. */
    char from[ST_OBJECT_ID_SIZE], to[ST_OBJECT_ID_SIZE];
    /* A resolved conflict keeps what this commit has reverted, or had before it was taken off. "": none. */
    char withdrawn[ST_OBJECT_ID_SIZE];
    bool is_mended; /* a commit below it did so, and a later one has put that right */
};

/* For the work tree of `g`. `may_redo`: work that was made there may come back. It asks questions, so
 * *out counts only after st_git_answered(). */
void st_git_stale_find(struct st_git *g, const struct st_git_work_query *query, bool may_redo,
                       struct st_git_stale *out);

#endif
