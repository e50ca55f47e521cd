/* land_picks.h - whether a rebase may skip the commits that Git takes for picked; see git/git_work.h. */
#ifndef ST_LANDING_LAND_PICKS_H
#define ST_LANDING_LAND_PICKS_H

#include "landing/land_merge.h"

/* Whether the task has such commits, and the base has got the very change of each, and not lost it since.
 * It changes the scratch tree. */
bool land_picks_are_proven(struct land_git *g, const struct land_scratch *scratch,
                           const struct land_merge *m);

#endif
