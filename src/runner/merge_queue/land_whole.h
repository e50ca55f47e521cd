/*
 * land_whole.h - whether a result has all of a task's work, and no work of others that was reverted.
 *
 * A merge sees only the commits that the target lacks. Both questions are about the others, and both come
 * down to land_merge_confirm(): does this commit have that change?
 */
#ifndef ST_LANDING_LAND_WHOLE_H
#define ST_LANDING_LAND_WHOLE_H

#include "runner/merge_queue/land_merge.h"

/* Whether the agent has put parts of the work on the target, and each ends with the files that it began with. */
bool land_parts_change_nothing(struct land_git *g, const struct land_merge *m);

/* Both return LAND_MERGED if all is well, else LAND_MERGE_REMOVED or LAND_MERGE_TROUBLE. */

/* For the parts of the work that have reached the target earlier. `result` is to be the target's tip. */
enum land_merged land_require_whole_work(struct land_git *g, struct land_merge *m,
                                         const char *result);
/* For commits of the target that the agent has amended. */
enum land_merged land_refuse_reverted_work(struct land_git *g, const struct land_scratch *scratch,
                                           const struct land_merge *m);

#endif
