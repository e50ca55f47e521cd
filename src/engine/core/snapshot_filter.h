/*
 * snapshot_filter.h - takes the epochs of an ephemeral clone out of its snapshot, so that they do not travel.
 *
 * They have only named what the clone received, and no other record names them. So the state stays the same.
 */
#ifndef ST_SNAPSHOT_FILTER_H
#define ST_SNAPSHOT_FILTER_H

#include "engine/core/snapshot.h"

struct st_snapshot_filter {
    const struct st_snapshot_head *head; /* of the whole snapshot; borrowed */
    uint64_t line_count;                 /* of the output so far */
};

/* Appends what the parser's last line becomes, ready for st_record_seal(). False: it is left out. */
bool st_snapshot_filter_line(struct st_snapshot_filter *filter,
                             const struct st_snapshot_parser *parser, struct st_str line,
                             struct st_buf *out);

#endif
