/*
 * land_stale.h - removes what earlier checks have built, without a new checkout.
 *
 * The first setup in a worktree is followed by a list of the files that Git does not have. While those are
 * unchanged, deleting all others restores that state, and so the setup need not run again.
 */
#ifndef ST_LAND_STALE_H
#define ST_LAND_STALE_H

#include "runner/worktrees/worktree_setup.h"

/* In the worktree's Git directory: the commit that was last prepared there. */
#define LAND_LAST_CHECKED "strata-checked"

/* Call it after the first setup, before any check. */
void land_stale_note_setup(const struct tree_preparation *p);
/* False: something that a check has written may be left. */
[[nodiscard]] bool land_stale_remove_builds(const struct tree_preparation *p);
/* Leaves only the files of the commit. False: only a new worktree can do that. */
[[nodiscard]] bool land_stale_remove_all(const struct tree_preparation *p, const char *commit);

#endif
