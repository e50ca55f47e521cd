/* fresh_fix.h - the task that offers to fix a failed fresh check (leader_fresh_check.c). */
#ifndef ST_FRESH_FIX_H
#define ST_FRESH_FIX_H

#include "runner/worktrees/task_worktree.h"

/* The branch to fix, as a part of t->data. Empty: this is no such task. */
struct st_str fresh_fix_target(const strata_task *t);
int fresh_fix_cancel(struct host *h, const char *task, const char *target);
/* For any task whose worktree is entered. If it is a fix, and the tip of its branch has no verdict, this checks the
 * tip. A pass cancels the task. False: no agent may start; see the tree's error. */
bool fresh_fix_confirm(struct own_tree *t, bool *is_cancelled);

#endif
