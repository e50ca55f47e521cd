/* grant_step.h - one grant or release, for the files of this folder. */
#ifndef ST_GRANT_STEP_H
#define ST_GRANT_STEP_H

#include "api/coordination/ledger_access.h"
#include "api/files/list/file_list.h"

/* How long a step waits for the lock of the worktree, or for the records of another machine. A caller's longer
 * wait is for the grant itself. */
#define ST_GRANT_WAIT_MS 10000

struct st_grant_step {
    strata *caller; /* has the open ledger, and gets the warnings */
    strata *s;      /* for the files and the records */
    bool is_turn;   /* it is a lock or a key */
    /* Which grants share their files: "lock NAME", "key KEY", "claim" or "reservation". A task builds on other
     * tasks, and patterns overlap, so those two have no name. */
    char grant[sizeof "lock " + ST_NAME_SIZE_MAX];
};

/* A file system's clock is coarse, so a change just before that time counts too. */
static inline bool st_stamp_changed_since(const struct st_file_stamp *stamp, uint64_t since_ms)
{
    return stamp->ctime_ns + ST_STAMP_GRAIN_NS >= (int64_t)(since_ms * ST_NS_PER_MS);
}

#endif
