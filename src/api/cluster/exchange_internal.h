/* exchange_internal.h - shared by the files that implement service_exchange.h. A function that
 * returns a code sets the error of the office's handle. */
#ifndef ST_EXCHANGE_INTERNAL_H
#define ST_EXCHANGE_INTERNAL_H

#include "api/cluster/exchange_message.h"
#include "api/handle/handle.h"
#include "api/internal/service_exchange.h"
#include "engine/store/log/log_receive.h"

struct st_notes {
    struct st_note *list; /* sorted by text */
    size_t count, cap;
    uint64_t number; /* of the newest */
};

struct st_office {
    const char *state_dir;
    struct st_opener opener;
    strata *s;   /* NULL: closed */
    uint64_t id; /* random */
    size_t parcel_size;
    struct st_log_ends ends; /* only durable records */
    struct st_dot tail;      /* as of these ends */
    struct st_dot reported;  /* the tail at the last look */
    struct st_notes notes;
    bool notes_stale;
    uint64_t notes_after_ms, watch_after_ms; /* when to renew them; boot clock */
    uint64_t redact_after_ms;
};

struct st_contact {
    bool known;                /* last.ends is complete */
    struct st_letter last;     /* its texts are gone */
    struct st_letter_mark got; /* of its last delivery */
    struct st_contact_state state;
    uint64_t noted_records, noted_ms; /* of its last confirmation on disk; boot clock */
};

/* --- exchange_state.c ------------------------------------------------------------------------ */

/* Opens the state if necessary, and updates o->ends. */
enum st_code st_office_begin(struct st_office *o, struct st_fault *fault);
/* If `code` is an error, passes it on and closes the state. */
enum st_code st_office_end(struct st_office *o, int code, struct st_fault *fault);
/* Receives what is staged in a directory; with `stage` NULL, the parcel. */
[[nodiscard]] int st_office_receive(struct st_office *o, const char *stage, struct st_str parcel);

/* --- exchange_notes.c ------------------------------------------------------------------------- */

void st_notes_scan(struct st_office *o);
/* Appends the notes that are newer than this number. Returns the number of the last. */
uint64_t st_notes_since(const struct st_notes *notes, uint64_t number, struct st_buf *out);
void st_notes_store(strata *s, struct st_str text);

/* --- exchange_files.c ------------------------------------------------------------------------- */

/* Both put the part that follows their mark into the letter, which borrows `bytes`. If the snapshot
 * cannot help, the log's last fault is the result. */
int st_transfer_branch(struct st_office *o, struct st_writer w, const struct st_letter *theirs,
                       struct st_letter *l, struct st_buf *bytes);
int st_transfer_snapshot(struct st_office *o, const struct st_letter *theirs, struct st_letter *l,
                         struct st_buf *bytes);
/* Stores the letter's part, and moves *got. After the last part, receives the files. */
[[nodiscard]] int st_transfer_store(struct st_office *o, const struct st_letter *l,
                                    struct st_transfer_mark *got);

#endif
