/*
 * retired_replicas.h - the copies that an old reference no longer waits for.
 *
 * ST_RETIRED_ENTITY has an attribute for the last commit of each. So all copies learn of the
 * decision, and it ends by itself if that copy publishes again.
 */
#ifndef ST_RETIRED_COPIES_H
#define ST_RETIRED_COPIES_H

#include "api/handle/handle.h"
#include "engine/sync/sync.h"

/* Call it once the remote's references are received. `copy`: a name or an id. */
[[nodiscard]] int st_lib_copy_retire(strata *s, const struct st_sync *y, const char *copy);
/* Fits st_sync.is_retired. */
bool st_lib_copy_is_retired(void *s, const char *commit);

#endif
