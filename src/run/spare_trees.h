/* spare_trees.h - finds and removes the trees that no task needs any more, as the leader orders. */
#ifndef ST_RUN_SPARE_TREES_H
#define ST_RUN_SPARE_TREES_H

#include "trees/task_tree.h"

/* Calls `found` for each tree, and for each lock whose tree is gone. */
void spare_trees_list(const struct task_trees *trees,
                      void (*found)(void *arg, const char *task, bool has_directory), void *arg);
/* These two leave a tree alone that another process has locked. */
void spare_tree_remove(strata *s, const struct task_trees *trees, const char *task);
void spare_tree_remove_remains(strata *s, const struct task_trees *trees, const char *task);
/* Warns of each task that is done, although its tree has had to stay. */
void spare_trees_name_kept(struct host *h, const struct task_trees *trees);

#endif
