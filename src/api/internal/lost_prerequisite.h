/* lost_prerequisite.h - a task stays done if its commits are reset off the target, so its dependents are ready. */
#ifndef ST_LOST_PREREQUISITE_H
#define ST_LOST_PREREQUISITE_H

#include "strata.h"

/* Finds a landed task that `id` builds on, and of which the target of `id` has neither the commits nor the
 * change. "": none. It runs Git, but does not fetch. It ends all loans of the handle. */
int st_find_lost_prerequisite(strata *s, const char *id, char lost[STRATA_TASK_SIZE]);

#endif
