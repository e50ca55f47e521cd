/*
 * task_worktree_live.h - the live files of a task's worktree: the shared files that it syncs, because Git lacks them.
 *
 * They have the lines of all authors, so they are never part of the task's commits. The agent's Git ignores
 * them, and task_tree_commit() takes out those that were added all the same.
 */
#ifndef ST_TASK_TREE_LIVE_H
#define ST_TASK_TREE_LIVE_H

#include "runner/worktrees/task_worktree.h"

/* What agents have done to the live files of this worktree. */
struct live_changes {
    bool has_edits, has_deletions;
};

/* Writes the files. Returns the Git setting that hides them, for tree_git_variable(), or NULL.
 * See host_format(). */
const char *task_tree_lend_live_files(struct own_tree *t);
/* Records and receives their edits. The report names the changes. */
struct live_changes task_tree_sync_live_files(struct own_tree *t);
/* Appends a line for each of them, unless the work since `start` has taken it out of Git. */
void task_tree_list_live_files(struct own_tree *t, const char *start, struct st_buf *lines);
/* Removes those that the target branch has by now, because Git refuses to merge over them. */
void task_tree_drop_committed_live_files(struct own_tree *t);

#endif
