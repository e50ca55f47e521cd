/*
 * land_warm.h - remembers the tasks that have passed their check only among the files of earlier checks.
 *
 * A run repeats that check in a fresh worktree at its end. It may be killed first, and `strata land` does not do it.
 * So the tasks stay in the notes "warm" of their target branch (land_scratch.h) until some run has a verdict.
 */
#ifndef ST_LANDING_LAND_WARM_H
#define ST_LANDING_LAND_WARM_H

#include "runner/merge_queue/land_scratch.h"

#include <jansson.h>

/* Each of the three sets g->trouble if it returns false. */
[[nodiscard]] bool land_warm_note(struct land_git *g, const struct land_scratch *scratch,
                                  const char *task);
/* Gives the object a key for each such task, in the order of their checks. Its value is the path of the notes. */
bool land_warm_read(struct land_git *g, json_t *tasks);
[[nodiscard]] bool land_warm_settle(struct land_git *g, const char *path, const char *task);

#endif
