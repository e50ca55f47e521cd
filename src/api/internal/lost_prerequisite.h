/* lost_prerequisite.h - a task stays done if its commits are reset off the target, so its dependents are ready. */
#ifndef ST_LOST_PREREQUISITE_H
#define ST_LOST_PREREQUISITE_H

#include "base/util/hash_map.h"
#include "strata.h"

struct st_lost_prerequisite {
    char task[STRATA_TASK_SIZE]; /* "": none */
    bool is_certain; /* otherwise, a rebase or a squash may only have altered its change */
};

/* Finds a landed task that `id` builds on, and whose change was taken off the target of `id`. With `seen`,
 * it also looks at indirect prerequisites, and skips those of earlier calls. It runs Git, but does not
 * fetch. It ends all loans of the handle. */
int st_find_lost_prerequisite(strata *s, const char *id, struct st_map *seen,
                              struct st_lost_prerequisite *lost);

#endif
