/*
 * archive.h - replaces old records by a snapshot, and receives the snapshot of another copy.
 *
 * Both take these steps, under the receive lock:
 *
 *   1. Apply the records up to the cut in a private index.
 *   2. Lock out earlier releases, unless an earlier run did.
 *   3. Compress the records since the last snapshot into archives (archive_files.h).
 *   4. Write the new snapshot aside, load it into a second private index, and compare the two.
 *   5. Rename it. A received snapshot counts only once a record of this copy has named it.
 *   6. Copy the second index over the shared one, and wait for the readers of the old rows.
 *   7. Remove the old snapshot, and then the segments that the new one covers.
 *
 * A process may die at any step. Until step 7, the old snapshot and the logs are whole, and the next
 * run removes what is left over.
 *
 * The cut is a point in this copy's order of records. So each event keeps its cursor, and each edit
 * of a tracked file its number. For that reason, a copy that receives a snapshot cuts at its tail.
 *
 * All functions set log->fault.
 */
#ifndef ST_ARCHIVE_H
#define ST_ARCHIVE_H

#include "engine/store/log/snapshot_file.h"

/* In the state directory: it changes whenever versions are dropped. */
#define ST_DROPPED_FILE "dropped"

struct st_archive_plan {
    uint64_t until_ms; /* later records stay in the logs */
    bool drop;         /* keep no archives up to then */
    bool dry_run;
    /* Fills `drops` with versions whose records are all within `cut`. NULL: every version stays. */
    enum st_code (*choose)(void *arg, const struct st_vector *cut);
    void *arg;
    struct st_drops *drops;
};

struct st_archived {
    uint64_t records;            /* that no snapshot covered before */
    uint64_t segments, archives; /* removed */
    bool postponed; /* a process still reads the old files; the next run removes them */
};

[[nodiscard]] enum st_code st_archive(struct st_log *log, const struct st_archive_plan *plan,
                                      struct st_archived *out);

/*
 * Receives the snapshot in `dir`, if it covers records that are neither here nor in the logs there.
 * The receive lock is held. *records counts those that are new here. ST_CONFLICT: the snapshot
 * contradicts a log of this copy, and nothing has changed. Call it before any records are received;
 * `dir` may be NULL.
 */
[[nodiscard]] enum st_code st_archive_receive(struct st_log *log, const char *dir,
                                              uint64_t *records);

/* Changes whole lines in place. Returns 0 if it changed none. */
typedef size_t st_lines_edit(void *arg, char *lines, size_t size);
/* Passes each snapshot and archive to `edit`. With `write`, replaces those that change; the caller
 * holds the receive lock, and rebuilds the index afterwards. */
[[nodiscard]] enum st_code st_archive_edit(struct st_log *log, st_lines_edit *edit, void *arg,
                                           bool write);

struct st_snapshot_check {
    struct st_pathname damaged; /* "": all are whole */
    bool repaired;
    struct st_pathname lost_spare; /* the compressed copy of a whole snapshot; "": none is lost */
};
/* Verifies the snapshots of a state that need not be able to open. With `fix`, restores a damaged one
 * from its compressed copy, and writes a lost copy again. */
enum st_code st_snapshots_check(const struct st_env *env, const char *dir, bool fix,
                                struct st_snapshot_check *out, struct st_fault *fault);

#endif
