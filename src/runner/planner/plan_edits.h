/* plan_edits.h - tells the user if agents would not get a plan as it stands on disk. A failure is not reported,
 * since nothing depends on these hints. */
#ifndef ST_PLAN_EDITS_H
#define ST_PLAN_EDITS_H

#include "runner/host/host.h"

/* Warns of each plan whose file has changed since its tasks were made. If they are all done or cancelled, only
 * further lines count. */
void plan_warn_of_edits(struct host *h);
/* Warns if design documents beside this plan are not committed, so that no worktree has them. */
void plan_warn_of_uncommitted_design(struct host *h, const char *file);

#endif
