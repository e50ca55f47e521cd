/*
 * task_tree.h - the work tree of one task.
 *
 * The trees of a workspace are in one directory of the user's, outside the repository: clients refuse
 * to edit below .git, and a build must not find other tasks' files. Task 7 has there
 *
 *     7          its tree, on the branch strata/task-7
 *     7.ready    exists once the set-up has ended, and lists the files that it left
 *     7.lock     held by the one process that uses the tree
 *
 * No agent has seen a tree that is not ready, so such a tree can be made again. A ready one is removed
 * only if it is clean, and its commit has landed.
 *
 * A function that returns false leaves the reason in caller.error.
 */
#ifndef ST_CLI_TASK_TREE_H
#define ST_CLI_TASK_TREE_H

#include "cli/work/tree_call.h"

struct task_trees {
    char root[STRATA_PATH_SIZE]; /* the person's work tree */
    struct st_pathname dir;
};

/* False: the user has no home directory. */
bool task_trees_find(struct cli *c, struct task_trees *trees);

struct own_tree {
    strata *s;
    const struct task_trees *trees;
    const char *task, *target; /* borrowed */
    struct tree_caller caller;
    /* Set by task_tree_lock(). */
    bool is_locked;
    int lock_fd;
    struct st_pathname path;
    char branch[STRATA_TASK_SIZE + 16];
    char start[STRATA_NAME_SIZE_MAX + 16]; /* the target's reference */
    bool is_from_target;                   /* it was just made, and has no earlier work */
};

/* --- task_tree.c ------------------------------------------------------------------------------ */

bool task_tree_lock(struct own_tree *t, bool waits);
bool task_tree_is_ready(const struct own_tree *t);
/* Makes the tree from the target, or from `commit` if that is not "". `setup` may be NULL. */
bool task_tree_make(struct own_tree *t, const char *commit, const char *setup);
/* Removes it if the task is finished, and nothing would be lost. Returns whether it is gone. */
bool task_tree_remove_if_landed(struct own_tree *t);
/* Git removes a tree's directory first, and its own entry second. This finishes the second step. */
void task_tree_forget_if_gone(struct own_tree *t);
void task_tree_release(struct own_tree *t);
/* Sets t->start, and fetches it if it is a remote's. */
bool task_tree_find_target(struct own_tree *t, bool fetches);
struct st_pathname task_tree_file(const struct own_tree *t, const char *ending);

/* --- task_tree_work.c ------------------------------------------------------------------------- */

/* Before a further attempt: brings in what has landed meanwhile. If that conflicts, the merge stays
 * open for the agent, and `conflicts` gets the files, one on each line. */
bool task_tree_update(struct own_tree *t, struct st_buf *conflicts);
/* Commits what the agent has left. `linear`: the commits must be fit for a rebase.
 * *changed: the tree differs from the target that it builds on. */
bool task_tree_commit(struct own_tree *t, const char *message, bool linear, bool *changed);
/* False also if Git fails. What the set-up or Strata has written does not count. */
bool task_tree_is_clean(struct own_tree *t);

/* --- task_tree_nested.c ----------------------------------------------------------------------- */

/* For a repository in the tree that is not committed yet. Returns false. */
bool task_tree_refuse_nested(struct own_tree *t, const char *path);
/* Whether others can get each repository that `git diff --raw -z` names. */
bool task_tree_check_links(struct own_tree *t, struct st_str raw_diff);
/* The same for all repositories that are committed in the tree. False also if Git fails. */
bool task_tree_holds_no_repository(struct own_tree *t);

/* --- task_tree_include.c ---------------------------------------------------------------------- */

/* Copies the ignored files that .worktreeinclude names from the person's tree. */
bool task_tree_include(struct own_tree *t);

#endif
