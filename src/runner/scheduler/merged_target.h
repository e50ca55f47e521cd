/* merged_target.h - notices a target branch that was the feature branch of an earlier day. Agents would start from its
 * old code, and nobody would look for their work there. */
#ifndef ST_RUN_MERGED_TARGET_H
#define ST_RUN_MERGED_TARGET_H

#include "runner/host/host.h"

/* Each value of this setting of Git is a target branch that stays in use after a merge. */
#define MERGED_TARGET_KEEP "strata.keepTarget"

/* For a rule without --from: "cart is merged into main, and no longer checked out"; see host_format(). NULL: it is in
 * use. It may fetch, and ends all loans of the handle. */
const char *merged_target_find(struct host *h, const char *target);

#endif
