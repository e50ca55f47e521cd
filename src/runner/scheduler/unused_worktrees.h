/* unused_worktrees.h - finds and removes the trees that no task needs any more, as the leader orders. */
#ifndef ST_RUN_SPARE_TREES_H
#define ST_RUN_SPARE_TREES_H

#include "runner/worktrees/task_worktree.h"

/* All is borrowed. */
struct spare_trees {
    struct host *h;
    const struct task_trees *trees;
    const char *setup;          /* of the run; NULL: none */
    bool (*goes_on)(void *arg); /* with a check of the target; gets NULL */
    uint64_t began_ms;          /* the run, on the wall clock */
    unsigned jobs;              /* of the run */
};

/* Calls `found` for each tree, and for each lock whose tree is gone. */
void spare_trees_list(const struct task_trees *trees,
                      void (*found)(void *arg, const char *task, bool has_directory), void *arg);
/* Whether spare_tree_remove() may have anything to do. It starts no process. */
bool spare_tree_is_due(const struct spare_trees *spare, const char *task);
/* These two leave a tree alone that another process has locked. */
void spare_tree_remove(const struct spare_trees *spare, const char *task);
void spare_tree_remove_remains(strata *s, const struct task_trees *trees, const char *task);
/* Names the trees of finished tasks that have to stay, and the work that agents have left elsewhere.
 * Those of earlier runs share one line. */
void spare_trees_name_kept(struct spare_trees *spare);
/* Outside a run: removes the worktrees whose work has landed, and what remains of those that are gone. */
void spare_trees_remove_landed(struct host *h);

#endif
