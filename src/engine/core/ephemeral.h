/*
 * ephemeral.h - the ids that all ephemeral clones share. docs/internals/ephemeral-design.md explains them.
 *
 * The clones are one replica. Its *lanes* are the writers that travel; each clone's own epochs stay there.
 */
#ifndef ST_EPHEMERAL_H
#define ST_EPHEMERAL_H

#include "engine/core/logical_clocks.h"

#define ST_EPHEMERAL_REPLICA UINT64_C(0xe9e3e7a100000001)
#define ST_EPHEMERAL_NAME    "ephemeral"

/* How wrong a wall clock may be when it decides that a job has died. */
#define ST_EPHEMERAL_MARGIN_MS (15ull * 60 * 1000)

/* A lane's epoch has this ordinal, 16 bits for the ledger's generation, and 32 random ones. */
#define ST_LANE_ORDINAL UINT64_C(0xffff)

static inline bool st_replica_is_ephemeral(uint64_t replica)
{
    return replica == ST_EPHEMERAL_REPLICA;
}

/* A machine's number has the high half of its replica's id. */
static inline bool st_machine_is_ephemeral(uint64_t machine)
{
    return machine >> 32 == ST_EPHEMERAL_REPLICA >> 32;
}

static inline bool st_writer_is_lane(struct st_writer w)
{
    return st_replica_is_ephemeral(w.replica) && st_epoch_ordinal(w.epoch) == ST_LANE_ORDINAL;
}

/* Whether it is an epoch of one clone. */
static inline bool st_writer_stays_local(struct st_writer w)
{
    return st_replica_is_ephemeral(w.replica) && !st_writer_is_lane(w);
}

#endif
