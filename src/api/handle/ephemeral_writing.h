/* ephemeral_writing.h - how an ephemeral clone writes: to the remote, and only then to its own copy. */
#ifndef ST_EPHEMERAL_WRITING_H
#define ST_EPHEMERAL_WRITING_H

#include "api/handle/handle.h"
#include "engine/store/log/lanes.h"

/* Call it before the append lock is taken for a write. In an ephemeral clone, it sets *lock_fd, which the
 * caller closes after the write, and fetches if `fetches` is set. It leaves the arena alone. */
int st_ephemeral_begin_write(strata *s, bool fetches, int *lock_fd);

/* Records that are checked, and wait to share one push. No read shows them until then. All zero: none. */
struct st_drafts {
    bool is_open; /* an append adds a draft; otherwise it pushes the drafts, and then its record */
    bool was_refused;      /* so there are no further drafts, and each record has its own push */
    struct st_vector view; /* of those that wait */
    struct st_buf lines;
    uint64_t count, pushed_count;
    struct st_dot first;     /* of the first one that was pushed */
    struct st_fault failure; /* of a push; it also applies to all later drafts */
};
void st_drafts_release(struct st_drafts *drafts);
/* Returns when the remote has the first `count` drafts. If it has to push, it pushes all. */
[[nodiscard]] int st_drafts_push(strata *s, struct st_drafts *drafts, uint64_t count);
/* writing.c: st_lib_append() without a check of the caller. A draft gets no dot. */
[[nodiscard]] int st_lib_append_or_draft(strata *s, struct st_record *r, unsigned flags,
                                         struct st_drafts *drafts);

/* Like st_log_append(), but it releases the append lock until the remote has answered. `drafts` may be NULL. */
[[nodiscard]] enum st_code st_ephemeral_append(strata *s, struct st_record *r,
                                               struct st_drafts *drafts);
/* The name of the job that wrote the record, or else of its replica. Lent. */
const char *st_lib_author_name(strata *s, const struct st_record *r);

/* STRATA_DENIED in an ephemeral clone. `what` completes "an ephemeral clone cannot". */
int st_lib_need_lasting(strata *s, const char *what);

#endif
