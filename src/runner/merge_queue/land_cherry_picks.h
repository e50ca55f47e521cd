/* land_cherry_picks.h - copies of a task's commits on the target, and commits that only resemble them. */
#ifndef ST_LANDING_LAND_PICKS_H
#define ST_LANDING_LAND_PICKS_H

#include "runner/merge_queue/land_merge.h"

/* Whether a rebase would skip commits (see api/commits/git_work.h), and the base has got the very change of each,
 * and not lost it since. It changes the scratch tree. */
bool land_picks_are_proven(struct land_git *g, const struct land_scratch *scratch,
                           const struct land_merge *m);
/* Whether the base has a commit with the author, the time and the subject of one of the task's. */
bool land_picks_exist(struct land_git *g, const struct land_merge *m);

#endif
