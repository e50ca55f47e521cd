/*
 * log_receive.h - receives the logs of another copy of the workspace, from its state directory.
 *
 * The steps, under the receive lock: append the new records, byte for byte, to local files of
 * the same names; flush them; append a record with a "seen" operation to this copy's own log,
 * and flush it. Only from that record on do the new records count, both for readers (the index
 * follows the own log) and as the context of later writes.
 *
 * Only whole, verified, contiguous runs are copied. If a record's context names missing records,
 * it waits: it is on disk, but not yet named. If a record needs a newer Strata, the call fails
 * with ST_VERSION and names nothing, as the index could not get past that record.
 *
 * A replica takes on the format number of new records before it names them. So no earlier release on this
 * machine reads them.
 *
 * Two records with one dot cannot be merged (a copy continued the same epoch, or a person edited
 * a log). The other copy's run then stops before the fork, which is reported.
 */
#ifndef ST_LOG_RECEIVE_H
#define ST_LOG_RECEIVE_H

#include "engine/store/log/fork_repair.h"

struct st_received {
    uint64_t records; /* new here and named now */
    uint64_t writers; /* epochs they came from */
    uint64_t waiting; /* on disk, waiting for records that are not here */
    uint64_t forks;   /* writers whose logs differ here and there */
    char fork[64];    /* one of them, <replica>-<epoch> */
    bool own_found;   /* the other copy showed that this state was restored; a new epoch began */
    struct st_fork_repaired mended; /* our own log had forked from its published form */
    bool joined;                    /* this replica was empty, and has joined the workspace */
};

/* ST_CONFLICT: another workspace, and `adopt` is false. */
[[nodiscard]] enum st_code st_receive(struct st_log *log, const char *other_state_dir, bool adopt,
                                      struct st_received *out);

/*
 * Receives published records from a directory that has only `log`, laid out like a state
 * directory. A writer's log may be partial: it begins with a segment, or within one at a record
 * that the local log has. Our own log must be complete if it is longer than the local one, or
 * differs. Published records are valid for all copies, so a local log that has forked from them
 * is repaired.
 */
[[nodiscard]] enum st_code st_receive_published(struct st_log *log, const char *dir,
                                                uint64_t workspace, struct st_received *out);

/* Receives a parcel (parcel.h), and names all that is new in it. The logs may have changed since
 * it was packed. ST_DAMAGED, ST_CONFLICT (a fork): nothing was named. */
[[nodiscard]] enum st_code st_receive_parcel(struct st_log *log, struct st_str parcel,
                                             struct st_received *out);

#endif
