/*
 * redact_internal.h - a *sweep* applies all orders to all that this copy stores.
 *
 * The orders are facts (engine/store/log/redaction.h), so they are durable before anything changes, and
 * travel like any record. Each step of a sweep can be repeated. A sweep first removes the file
 * <state>/redacted, and writes it last. So after a kill, the next one begins again.
 */
#ifndef ST_REDACT_INTERNAL_H
#define ST_REDACT_INTERNAL_H

#include "api/storage/redact.h"
#include "base/util/hash_map.h"
#include "engine/store/log/redaction.h"

/* An attribute beside the orders. Its members are "<replica>:<checksum of the patterns>". */
#define ST_REDACTIONS_DONE "done"
/* Another. Its members are "saves:<key>" (redaction.h), and void the saves up to their own time. */
#define ST_REDACTIONS_SAVES "saves"
/* Another. Its members are words that begin with ST_VOID_PARTS (redact_erasure.c). */
#define ST_REDACTIONS_PARTS "parts"
#define ST_VOID_PARTS       "parts:"

/* Something that the versions of several files may have in common. */
struct st_file_trait {
    bool is_of_erased, is_of_kept;
    /* Of binary content: */
    const char *pointer;
    struct st_hlc latest, void_until;
};

struct st_erasures {
    struct st_buf paths; /* a NUL after each */
    size_t order_count;
    struct st_map names; /* of the traits; the values are indexes, from 1 */
    struct st_file_trait *traits;
    size_t cap;
    struct st_file_trait spare; /* stands in for a trait when memory runs out */
    struct st_map kept_files;   /* the other paths; the scope is a trait of theirs */
    struct st_arena arena;
};

struct st_sweep {
    strata *s;
    bool write;             /* false: only count */
    bool has_ordered;       /* this call has given an order */
    bool keeps_new_value;   /* the value of that order is in a key, or in a text of 0.1.0 */
    struct st_buf patterns; /* of all orders, the oldest first */
    struct st_redactions set;
    struct st_erasures erasures;
    struct st_buf done; /* the members of ST_REDACTIONS_DONE, a line each */
    uint64_t done_ms;   /* when this copy had carried out all orders; 0: it has not */
    strata_redacted found;
    const strata_redaction *how; /* wants to hear of the places; NULL: no one does */
    uint64_t told;               /* markers that it has heard of since the last st_sweep_count() */
    size_t keys;                 /* of the ledger that keep a value */
    struct st_buf work_files;    /* of work trees that keep a value; a NUL after each path */
    struct st_fault staged;      /* why Git's index may keep a value; ST_OK: none does */
};

/* redact.c */
bool st_sweep_is_done_by(const struct st_sweep *w, const char *replica_id);

/* redact_erasure.c */
void st_erasures_release(struct st_erasures *x);
int st_erasures_survey(struct st_sweep *w);
/* Adds a file to the survey that may have no records. */
void st_erasures_note_name(struct st_sweep *w, struct st_str path);
void st_erasures_read_parts(struct st_sweep *w, struct st_str words);
/* Makes the next member of ST_REDACTIONS_PARTS that the survey calls for. False: there is none. */
bool st_erasures_next_parts(struct st_sweep *w, struct st_buf *words);
/* Whose text a file in views/aside is. */
enum st_aside_owner { ST_OWNER_KEPT, ST_OWNER_ERASED, ST_OWNER_UNKNOWN };
enum st_aside_owner st_erasures_owner_of(struct st_sweep *w, const char *aside);
/* Applies all orders to lines of records. Counts the markers and the erased operations. */
size_t st_sweep_lines(struct st_sweep *w, char *p, size_t n);
/* Blanks each damaged record from its first operation on an erased file. */
size_t st_sweep_torn_lines(struct st_sweep *w, char *p, size_t n);
/* Counts the surveyed files that have a value in binary content, or `with_copies`, erased content.
 * Names them unless `how` is NULL. */
size_t st_sweep_kept_files(struct st_sweep *w, bool with_copies, const strata_redaction *how);

/* redact_orders.c: the order stays empty if earlier ones cover it. */
int st_order_of_value(struct st_sweep *w, struct st_str value, struct st_buf *order);
/* This order is the path below the top. */
int st_order_of_path(struct st_sweep *w, const char *given, struct st_buf *order);

/* redact_places.c */
/* From now on, how->place hears of each place. NULL ends that. */
void st_sweep_listen(struct st_sweep *w, const strata_redaction *how);
/* Counts the markers of a file or log in *total. Tells of those that no record or entry has named. */
void st_sweep_count(struct st_sweep *w, uint64_t *total, const char *kind, const char *name,
                    size_t count);

/* redact_logs.c: records, snapshots, archives, the ledger, and the indexes. */
int st_sweep_logs(struct st_sweep *w);
/* Only the first three. */
int st_sweep_records(struct st_sweep *w);
/* Whether a sweep would change the ledger. */
int st_sweep_ledger_due(struct st_sweep *w, bool *due);

/* redact_files.c */
typedef int st_sweep_action(struct st_sweep *w, const char *path, void *arg);
/* Acts on each regular file below a directory, which may be missing. */
int st_sweep_each_file(struct st_sweep *w, const char *dir, st_sweep_action *act, void *arg);
/* Reads a file from an offset on. A missing file is empty. */
int st_sweep_read(struct st_sweep *w, const char *path, uint64_t offset, struct st_buf *out);
/* Counts the values in a text, also those with the backslashes of Markdown, as in a view. Overwrites the text. */
size_t st_sweep_count_shown(struct st_sweep *w, char *p, size_t n);
/* Records the edits in all work trees, and writes their views and tracked files again. */
int st_sweep_work_trees(struct st_sweep *w);
/* Removes the texts of erased files from views/aside. */
int st_sweep_erased_aside(struct st_sweep *w);
/* Kept output, quarantine, and the saved texts of files. */
int st_sweep_saved_files(struct st_sweep *w);

/* redact_staged.c: the staged texts of the current worktree's views and tracked files. A failure must not keep the
 * value everywhere else, so it only sets w->staged. */
void st_sweep_staged(struct st_sweep *w);

/* redact_progress.c */
/* Sets *progress to the present ends of the logs. *due: the last sweep had other orders or did not
 * end, or a value has been written since. */
int st_sweep_look(struct st_sweep *w, struct st_buf *progress, bool *due);
bool st_sweep_has_progress(const struct st_sweep *w);
[[nodiscard]] int st_sweep_save_progress(struct st_sweep *w, const struct st_buf *progress);

/* redact_leftovers.c */
int st_sweep_leftovers(struct st_sweep *w, const strata_redaction *how);
/* Whether an object in the Git repository has a value. ST_TIMEOUT, ...: that is not known. */
enum st_code st_sweep_search_git(struct st_sweep *w, bool *found);

#endif
