/* grant_step.h - one grant or release, for the files of this folder. */
#ifndef ST_GRANT_STEP_H
#define ST_GRANT_STEP_H

#include "api/coordination/ledger_access.h"
#include "api/files/list/file_list.h"

/* How long a step waits for the lock of the worktree, or for the records of another machine. A caller's longer
 * wait is for the grant itself. */
#define ST_GRANT_WAIT_MS 10000

/* What the earlier grants of a lock or key have shown; see needed_files.h. */
struct st_grant_history {
    struct st_buf note;
    struct st_str streaks; /* lent by the note */
    bool has_counted_grant;
    struct st_dot record; /* has the last change of a file that it depends on; counter 0: none */
    uint64_t home,
        home_token; /* the replica whose local file names the lock, and since when; or 0 */
};

struct st_grant_step {
    strata *caller; /* has the open ledger, and gets the warnings */
    strata *s;      /* for the files and the records */
    bool is_turn;   /* it is a lock or a key */
    /* Which grants share their files: "lock NAME", "key KEY", "claim" or "reservation". A task builds on other
     * tasks, and patterns overlap, so those two have no name. A lock that is named after a shared file has
     * that file's path here, however its caller has spelled it. */
    char grant[sizeof "lock " + ST_NAME_SIZE_MAX];
    struct st_vector records;  /* that the releases have named */
    strata_error update_error; /* why the files could not be written after the grant */

    /* The rest is only for a lock or key. Its paths are below the top, or "". */
    char series[sizeof "lock " + ST_NAME_SIZE_MAX]; /* the grants that have one history; or "" */
    char named[ST_PATH_SIZE], input[ST_PATH_SIZE];
    char namesake[ST_PATH_SIZE]; /* what the name means from the top, if `named` is another file */
    bool names_shared_file;
    struct st_grant_history history;
    bool has_old_input;

    /* Of a release. */
    bool has_run; /* the holder has had the grant in this replica, and was free to start */
    bool
        is_withheld; /* the remote is public, so neither records nor the names of files may leave */
    uint64_t token, held_ms;
    struct st_buf changed; /* the files that have changed during the grant, each with a NUL */
};

static inline bool st_grant_is_lock(const struct st_grant_step *step)
{
    return st_text_starts(st_str_of(step->grant), "lock ");
}

/* A file system's clock is coarse, so a change just before that time counts too. */
static inline bool st_stamp_changed_since(const struct st_file_stamp *stamp, uint64_t since_ms)
{
    return stamp->ctime_ns + ST_STAMP_GRAIN_NS >= (int64_t)(since_ms * ST_NS_PER_MS);
}

#endif
