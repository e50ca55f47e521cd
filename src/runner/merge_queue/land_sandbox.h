/*
 * land_sandbox.h - the lander's part of the rule --confine; see runner/worktrees/sandbox.h.
 *
 * The scratch tree shares the person's repository. So a confined check gets a tree of its own beside it.
 */
#ifndef ST_LAND_CONFINED_H
#define ST_LAND_CONFINED_H

#include "runner/merge_queue/land_target.h"
#include "runner/worktrees/worktree_call.h"

struct lander;

/* See land_format(). */
const char *land_confined_tree(struct lander *l);
/* Checks the commit out there. Unless the tree `is_fresh`, ignored files stay. False: see l->git.trouble. */
bool land_confined_show(struct lander *l, struct tree_caller *caller, const char *commit,
                        bool is_fresh);
/* If a confined tree has pinned the commit, the person's repository gets it, and the pin. After a
 * failure, the commit is simply missing. */
void land_confined_fetch(struct land_git *g, const struct land_target *target, const char *commit);

#endif
