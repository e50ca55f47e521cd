/*
 * git_stash.h - keeps the stashes of others out of a task's work.
 *
 * All worktrees share one stash. If an agent's `git stash` saves nothing, its `git stash pop` takes the
 * operator's, and Git does not record who popped it. So ST_TREE_STASHES lists the stashes of others
 * that were seen during an attempt, and a hand-in looks for their lines in the work.
 *
 * In each function, `g` runs in the task's worktree, whose top is `tree`.
 */
#ifndef ST_GIT_STASH_H
#define ST_GIT_STASH_H

#include "base/git/git.h"

/* Adds the current stashes of others to the list. *has_any: there are some. */
[[nodiscard]] enum st_code st_git_stashes_note(struct st_git *g, const char *tree, bool *has_any);
/* ST_CONFLICT: the commit has the edits of a listed stash. If that was popped, it is stored again. */
enum st_code st_git_refuse_stashed(struct st_git *g, const char *tree, const char *commit,
                                   const char *target);
/* After an attempt: stores again what it has popped, and drops the others from the list. Appends to
 * `vanished` a line with the id of each stash of the operator that is gone, and could not be stored again. */
[[nodiscard]] enum st_code st_git_stashes_settle(struct st_git *g, const char *tree,
                                                 const char *target, struct st_buf *vanished);

#endif
