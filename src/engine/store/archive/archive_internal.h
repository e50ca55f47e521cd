/* archive_internal.h - the steps of archive.h, which archiving and receiving share. */
#ifndef ST_ARCHIVE_INTERNAL_H
#define ST_ARCHIVE_INTERNAL_H

#include "engine/core/snapshot_drops.h"
#include "engine/store/archive/archive.h"
#include "engine/store/archive/archive_files.h"
#include "engine/store/archive/gzip.h"
#include "engine/store/log/log_internal.h"

/* One replacement of the snapshot. */
struct st_archiving {
    struct st_log *log;
    struct st_snapshot old;
    const struct st_snapshot *other; /* the received one, or NULL */
    struct st_drops *drops;          /* NULL: none */
    struct st_record_order order;
    struct st_index *shared;
    struct st_index *cut;  /* has the records up to the cut */
    struct st_index *next; /* begins with the new snapshot */
    uint64_t packed;       /* the archives have the events up to this cursor */
};

/* Another process may have raised the format. Reading the tail notices the new epoch. */
static inline enum st_code st_identity_refresh(struct st_log *log)
{
    return st_log_tail(log, &(struct st_tail){0});
}

/* archive.c */
enum st_code st_archiving_begin(struct st_archiving *n);
void st_archiving_end(struct st_archiving *n);
/* Moves the cut on, to the first record after until_ms. */
enum st_code st_archiving_cut(struct st_archiving *n, uint64_t until_ms);
/* Locks out earlier releases, and removes what an interrupted run left. */
enum st_code st_archiving_prepare(struct st_archiving *n);
enum st_code st_archiving_pack(struct st_archiving *n);

/* archive_edit.c: as st_archive_edit(), for one file. */
[[nodiscard]] enum st_code st_archive_edit_file(struct st_log *log, const char *path,
                                                st_lines_edit *edit, void *arg);

/* archive_drops.c */
/* Erases the dropped versions from the archives. It comes before the snapshot, since only the old snapshot lets
 * another run find them. */
[[nodiscard]] enum st_code st_archiving_erase(struct st_archiving *n);
/* A digest of what the drops must not change: all other entities, and the present lines of their own files. */
enum st_code st_drops_digest(const struct st_drops *drops, struct st_index *x, uint64_t digest[2]);

/* snapshot_draft.c */
/* Steps 4 and 5. Sets n->next. */
[[nodiscard]] enum st_code st_archiving_write(struct st_archiving *n);
/* A compressed copy of a snapshot. A text tool does not change it, so it serves a repair. */
struct st_pathname st_spare_path(const char *state_dir, uint64_t generation);

/* archive_tidy.c */
/* Moves aside the snapshots and archives that came after `current`. */
enum st_code st_tidy_unfinished(struct st_log *log, const struct st_snapshot *current);
/* Step 7. A covered segment stays if it is later than until_ms, so other copies can still get it. */
enum st_code st_tidy_covered(struct st_archiving *n, uint64_t until_ms, struct st_archived *out);

#endif
