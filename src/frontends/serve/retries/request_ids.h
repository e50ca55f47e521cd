/*
 * request_ids.h - the server's memory of requests, so that a repeat gets the first answer.
 *
 * A request's row is on the disk before its action runs. It has the tag that each of the action's writes
 * carries (api/internal/service_request.h). The answer follows from the writes, so it joins the row last.
 * The table is `requests.db` in the state directory.
 *
 * One server at a time uses it, and any of its threads may call these functions.
 */
#ifndef SERVE_REQUEST_IDS_H
#define SERVE_REQUEST_IDS_H

#include "api/internal/service_request.h"
#include "api/internal/service_request_seal.h"
#include "base/os/threads.h"
#include "base/pure/buffer.h"

/* Room for a UUID, or a hash in hex. Bytes. */
#define REQUEST_ID_SIZE_MAX 128

/* Whether a caller may use this as an Idempotency-Key. */
static inline bool request_id_is_valid(const char *id)
{
    size_t size = 0;
    while (id[size] > ' ' && id[size] <= '~')
        size++;
    return id[size] == '\0' && size > 0 && size <= REQUEST_ID_SIZE_MAX;
}

struct request_ids {
    const char *state_dir;
    struct st_monitor monitor;
    struct sqlite3 *db; /* NULL until a request has an id */
    uint64_t pruned_ms, sealed_ms;
    struct request_id *in_progress;
};

/* It must stay in its place from request_id_begin() to request_id_end(). */
struct request_id {
    const char *secret_hash, *id; /* borrowed */
    uint64_t fingerprint;         /* of all that the request asks for */
    uint64_t tag;
    struct st_write_ends since; /* its writes come after these */
    struct request_id *next;
};

enum request_id_finding {
    /* After these two, the caller has the id until it calls request_id_end(). */
    REQUEST_IS_NEW,
    REQUEST_WAS_INTERRUPTED, /* it has no answer; `tag` and `since` are set */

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
/* Before each try: stores `tag` and `since`, and waits for the disk. False: the try must not run. */
[[nodiscard]] bool request_id_note(struct request_ids *ids, const struct request_id *request);
/* If this fails, a repeat finds the request interrupted. */
void request_id_answer(struct request_ids *ids, const struct request_id *request, unsigned status,
                       struct st_str body);
void request_id_end(struct request_ids *ids, struct request_id *request);

#endif
