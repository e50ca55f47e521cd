/*
 * probe.h - whether a remote has anything new, from one Git command and without the lock of a sync.
 */
#ifndef ST_SYNC_PROBE_H
#define ST_SYNC_PROBE_H

#include "engine/sync/sync.h"

/* All zero at first. It lasts from one probe to the next. */
struct st_probe {
    /* From st_probe_aim(). */
    char address[ST_REMOTE_SIZE], remote[ST_REMOTE_SIZE], space[ST_REMOTE_SIZE];
    bool uses_no_ssh;

    /* From st_probe_run(). */
    bool needs_ls_remote, has_met_protocol_0, was_login_refused; /* these choose how to list */
    struct st_sync_listing listing;
    char ledger_tip[ST_OBJECT_ID_SIZE]; /* "": the remote has no ledger */
    bool has_news; /* a ref of another replica is not received, or ours is not as we published it */

    /* The refs that have moved since the probe before. Each took one push at least. */
    unsigned own_pushes, other_pushes;
    bool has_ledger_moved;
    bool has_new_heartbeat; /* of another replica; for the first probe, any is new */
};

/* Takes the remote that st_sync_remote() has selected. */
void st_probe_aim(struct st_probe *probe, const struct st_sync *y);
/* After a failure, a sync says what is wrong. */
bool st_probe_run(struct st_probe *probe, struct st_log *log, const char *git_dir,
                  uint64_t network_ms);
void st_probe_release(struct st_probe *probe);

#endif
