/*
 * snapshot_world.h - copies in memory that write, archive and merge.
 *
 * A copy computes its state from its snapshot and the later records. The checks compare that with
 * the state of all its records, and with the plain specification. A failure prints the steps, and exits.
 */
#ifndef SNAPSHOT_WORLD_H
#define SNAPSHOT_WORLD_H

#include "engine/core/snapshot.h"

#define COPIES      4
#define RECORDS_MAX 400
#define OPS_MAX     3

struct copy {
    uint16_t order[RECORDS_MAX]; /* its records, as it applied them */
    size_t count, cut;           /* the snapshot covers the first `cut` */
    uint64_t has[COPIES];
    size_t snapshot_at, snapshot_size;
    bool merged; /* it has received a snapshot */
};

/* To go back to an earlier world, assign it. */
struct world {
    struct copy copies[COPIES];
    size_t record_count, text_size, story_size;
};

extern struct world world;
extern uint64_t world_merges; /* of snapshots, so far */

/* Copies the operations, and their strings. */
void world_write(size_t copy, const char *agent, const struct st_op *ops, size_t count);
const struct st_record *world_record(size_t copy, size_t index);
/* Cuts before the last `young` records. */
void world_archive(size_t copy, size_t young);
void world_receive(size_t to, size_t from);
void world_check(size_t copy);

#endif
