/*
 * worktree_pool.h - reuses the worktrees of landed tasks, under the rule --reuse-trees.
 *
 * Build caches and virtual environments record absolute paths, so a reused worktree keeps its path. Beside the
 * files of task_worktree.h, there are
 *
 *     7            a symbolic link to pool-3. While it exists, task 7 owns everything named pool-3
 *     pool-3       the worktree. The task's files, apart from 7.lock, are named after it: pool-3.confined
 *     idle/pool-3  what a landed task has left for the next one: the files, Git's index, and a few notes
 *     pool-3.warm  the same, while it is being packed or unpacked
 *
 * An idle entry holds no work, and Git does not know it, so anyone may delete it. It appears and disappears by
 * one rename. So a killed process leaves at worst a worktree that is not ready, and that one is created afresh.
 * Each task gets a new Git directory, and so inherits no reflog, stash, setting or hook.
 */
#ifndef ST_WORKTREE_POOL_H
#define ST_WORKTREE_POOL_H

#include "runner/worktrees/task_worktree.h"

#define POOL_WARM ".warm"
#define POOL_IDLE "idle"

/* Gives the locked task a path in the pool, if the rule asks for that and the task has no worktree yet. */
void tree_pool_join(struct own_tree *t);
/* Claims the idle entry for a new, empty worktree, and sets t->is_reused. If so, call tree_pool_check_out(). */
void tree_pool_unpack(struct own_tree *t);
/* Leaves the files of HEAD, and what Git ignores. False: the worktree has to be created afresh. */
bool tree_pool_check_out(struct own_tree *t);
/* Whether the reused worktree has a copy of a file that is no longer included. */
bool tree_pool_has_lost_included(const struct own_tree *t, struct st_str included);
/* The folders that the setup has created there, as the keys of a new object. */
json_t *tree_pool_former_folders(const struct own_tree *t);
/* Appends what Git ignores in it, as entries of ST_TREE_READY. */
bool tree_pool_list_ignored(struct own_tree *t, struct st_buf *entries);
/* For a clean worktree whose work has landed. Returns whether it can be reused. Then it is no longer ready. */
bool tree_pool_begin_packing(struct own_tree *t);
/* Makes it an idle entry. If that fails, the caller removes what is left. */
void tree_pool_pack(struct own_tree *t);

/* Whether this entry of the worktrees' directory is the idle folder, or belongs to a task through its link. */
bool tree_pool_has_entry(const struct task_trees *trees, const char *name);
/* Deletes the idle entries beyond `count_max`, the oldest first. If no rule asks for reuse, it deletes all. */
void tree_pool_trim(strata *s, const struct task_trees *trees, size_t count_max);

#endif
