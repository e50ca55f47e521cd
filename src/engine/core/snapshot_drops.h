/* snapshot_drops.h - the old versions of files that a snapshot leaves out, and the checkpoints in their place. */
#ifndef ST_SNAPSHOT_DROPS_H
#define ST_SNAPSHOT_DROPS_H

#include "engine/eventual/checkpoint.h"

/* A file up to one of its saves, or with a counter of 0, the bytes of a binary version. */
struct st_drop {
    struct st_str entity;
    struct st_run_id last; /* the edit that becomes the checkpoint */
    uint64_t edits;
    bool is_deleted;
    struct st_vector records; /* that have those edits, and their conflicts */
    struct st_buf streams[ST_STREAMS];
};

struct st_drops {
    struct st_drop *list; /* sorted by entity */
    size_t count, cap;
};

/* NULL: there is none. */
const struct st_drop *st_drops_of_entity(const struct st_drops *drops, struct st_str entity);
/* The drop that takes an operation; NULL: it stays. A header goes with its edits. `drops` may be NULL. */
const struct st_drop *st_drops_find(const struct st_drops *drops, const struct st_record *r,
                                    size_t index);

/* Whether it stores a part of a conflict, with lines of its file (api/files/versions/item_values.h). */
bool st_op_quotes_file(const struct st_op *op);
/* A replica that is away may have answered the conflict differently, so an outcome outlives its save. It loses
 * the lines that the checkpoint lacks. Other values come back unchanged. Lent by the work. */
struct st_str st_drop_trim_outcome(struct st_work *w, const struct st_drop *drop,
                                   struct st_str value);

typedef void st_piece_visit(void *arg, struct st_dot dot, struct st_op piece);
void st_drop_each_piece(struct st_work *w, const struct st_drop *drop, st_piece_visit *visit,
                        void *arg);

/* A received checkpoint counts only as the edits that the merged snapshot lacks. So a merge passes each
 * operation that it writes to this function, which counts in rows 'K'. Returns the operation to write. */
struct st_op st_drops_recount(struct st_work *w, struct st_writer writer, struct st_op op);

#endif
