/* ephemeral_writing.h - how an ephemeral clone writes: to the remote, and only then to its own copy. */
#ifndef ST_EPHEMERAL_WRITING_H
#define ST_EPHEMERAL_WRITING_H

#include "api/handle/handle.h"
#include "engine/store/log/lanes.h"

/* Call it before the append lock is taken for a write. In an ephemeral clone, it sets *lock_fd, which the
 * caller closes after the write, and fetches if `fetches` is set. It leaves the arena alone. */
int st_ephemeral_begin_write(strata *s, bool fetches, int *lock_fd);
/* Like st_log_append(), but it releases the append lock until the remote has answered. */
enum st_code st_ephemeral_append(strata *s, struct st_record *r);
/* The name of the job that wrote the record, or else of its replica. Lent. */
const char *st_lib_author_name(strata *s, const struct st_record *r);

/* STRATA_DENIED in an ephemeral clone. `what` completes "an ephemeral clone cannot". */
int st_lib_need_lasting(strata *s, const char *what);

#endif
