/*
 * lanes.h - makes the write of an ephemeral clone into the next segment of a lane (engine/core/ephemeral.h).
 *
 * Nothing here changes a log. The caller has a remote order the parcel, and then receives it.
 */
#ifndef ST_LANES_H
#define ST_LANES_H

#include "engine/core/ephemeral.h"
#include "engine/store/log/log.h"

static inline bool st_log_is_ephemeral(const struct st_log *log)
{
    return st_replica_is_ephemeral(log->identity.replica);
}

/* Reads only the identity, so it also works for a state that cannot be opened. */
bool st_state_is_ephemeral(const struct st_env *env, const struct st_alloc *alloc, const char *dir);

/* Fills *out with all that the clone has, without its own epochs. */
enum st_code st_lane_view(struct st_log *log, struct st_vector *out);

/* What is known of the lanes when a write is about to be pushed. All vectors are borrowed. */
struct st_lane_choice {
    const struct st_vector *view; /* of the write's author */
    const struct st_vector *here; /* what the clone has by now */
    const struct st_vector *sent; /* what the remote's last batch names */
    uint64_t generation;
    uint32_t random;
};
/* A lane that the write can continue without having seen more than its view, or else a new one. Pure. */
struct st_writer st_lane_choose(const struct st_lane_choice *choice);

/* Checks the record, and appends it to *drafts as a line. It gets its dot and its time when it is packed. So it
 * must make no new task. */
enum st_code st_lane_draft(struct st_log *log, const struct st_record *r, struct st_buf *drafts);

struct st_lane_write {
    struct st_writer lane;
    const struct st_vector *view;
    struct st_str drafts;
    uint64_t machine; /* tells the write from an equal one of another clone */
};
/* Replaces *parcel. Packs *r, and fills it in as st_log_append() does. If there are drafts, it packs those
 * instead, and *r gets the dot and the checksum of the last one. */
enum st_code st_lane_pack(struct st_log *log, const struct st_lane_write *write,
                          struct st_record *r, struct st_buf *parcel);

/* The checksum of a record, also if the snapshot ends with it. 0: it is not known. */
enum st_code st_lane_checksum(struct st_log *log, struct st_dot dot, uint64_t *out);

/* A job that resumes the clone may give it another name. */
[[nodiscard]] enum st_code st_lane_rename_clone(struct st_log *log, const char *name);

#endif
