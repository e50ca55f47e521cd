/*
 * request_ids.h - the server's memory of requests, so that a repeat gets the first answer.
 *
 * A write and its answer cannot be stored in one step, because the answer follows from the write. So
 * the id is on the disk before the action runs, and no write exists without it:
 *
 *     (unknown) -> NOTED <-> RUNNING -> ANSWERED
 *
 * Only NOTED waits for the disk. So after a restart of the server, a NOTED request has written nothing,
 * but after a restart of the machine, it may have. The table is `requests.db` in the state directory.
 * One server at a time uses it, and any of its threads may call these functions.
 */
#ifndef SERVE_REQUEST_IDS_H
#define SERVE_REQUEST_IDS_H

#include "core/base.h"
#include "store/system/threads.h"

/* Far more than a client goes on repeating. */
#define REQUEST_ID_KEPT_MS (3600 * 1000)

struct request_ids {
    const char *state_dir;
    struct st_monitor monitor;
    struct sqlite3 *db; /* NULL until a request has an id */
    uint64_t boot, pruned_ms;
    struct request_id *in_progress;
};

/* It must stay in its place from request_id_begin() to request_id_end(). */
struct request_id {
    const char *secret_hash, *id; /* borrowed */
    uint64_t fingerprint;         /* of all that the request asks for */
    struct request_id *next;
};

enum request_id_finding {
    /* After these two, the caller has the id until it calls request_id_end(). */
    REQUEST_IS_NEW,
    REQUEST_WAS_INTERRUPTED, /* it may have written, and has no answer */

    REQUEST_IS_ANSWERED,
    REQUEST_IS_IN_PROGRESS, /* on another thread, even after a short wait */
    REQUEST_IS_ANOTHER,     /* the id is that of another request */
    REQUEST_IDS_FAIL,       /* the table cannot be read or written */
};

/* Borrows the path for good. */
void request_ids_init(struct request_ids *ids, const char *state_dir);
/* Removes what is older than REQUEST_ID_KEPT_MS. Answers may hold users' texts, so it overwrites them.
 * It acts once a minute at most, so call it often. */
void request_ids_prune(struct request_ids *ids);

/* For REQUEST_IS_ANSWERED, it sets *status, and appends the answer to `body`. */
enum request_id_finding request_id_begin(struct request_ids *ids, struct request_id *request,
                                         unsigned *status, struct st_buf *body);
/* Before and after each try. False: that is not stored, so the try must not run. */
bool request_id_mark(struct request_ids *ids, const struct request_id *request, bool may_write);
/* If this fails, a repeat finds the request interrupted. */
void request_id_answer(struct request_ids *ids, const struct request_id *request, unsigned status,
                       struct st_str body);
void request_id_end(struct request_ids *ids, struct request_id *request);

#endif
