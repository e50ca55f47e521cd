/*
 * land_checkout.h - moves a target that is checked out, together with its work tree.
 *
 * That tree belongs to a person. Nothing in it is overwritten unless Git has the same bytes.
 */
#ifndef ST_LANDING_LAND_CHECKOUT_H
#define ST_LANDING_LAND_CHECKOUT_H

#include "runner/merge_queue/land_target.h"

/* Sets *tree to the work tree that has the target checked out, or to NULL. Returns LAND_MOVED if
 * nothing speaks against a move, such as a rebase of the target that is not finished. */
enum land_moved land_checkout_find(struct land_git *g, const struct land_target *target,
                                   const char **tree);
/* Removes the locks of Git that a move has left when it was killed. `tree` may be NULL. */
void land_checkout_clear_locks(struct land_git *g, const struct land_scratch *scratch,
                               const struct land_target *target, const char *tree);
enum land_moved land_checkout_move(struct land_git *g, const struct land_scratch *scratch,
                                   const struct land_target *target, const char *tree,
                                   const char *result);
/* After a move that found no checkout: brings along a tree that has switched to the target meanwhile. */
void land_checkout_catch_up(struct land_git *g, const struct land_target *target,
                            const char *result);

#endif
