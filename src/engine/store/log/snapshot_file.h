/*
 * snapshot_file.h - the snapshots of a state: <state>/snapshot/<generation, 16 digits>.jsonl.
 * engine/core/snapshot.h has their lines.
 *
 * Only a redaction changes a file. The *current* snapshot is the newest one whose records this copy's log has
 * named. Other generations exist only while a process replaces the snapshot. Generation 0 is an
 * empty file, which covers nothing.
 *
 * A log may lack the segments that the snapshot covers. A segment that is there always has its first
 * record, so a log and the snapshot may overlap.
 */
#ifndef ST_SNAPSHOT_FILE_H
#define ST_SNAPSHOT_FILE_H

#include "engine/core/snapshot.h"
#include "engine/store/log/log.h"

#define ST_SNAPSHOT_DIR "snapshot"

struct st_snapshot {
    uint64_t generation; /* 0: there is none */
    struct st_pathname path;
    struct st_snapshot_head head; /* head.covers is its vector */
};

struct st_pathname st_snapshot_path(const char *state_dir, uint64_t generation);
/* The newest generation up to `limit`. False: there is none. */
bool st_snapshot_find(const struct st_env *env, const char *state_dir, uint64_t limit,
                      uint64_t *generation);

/* Whether another snapshot has replaced this generation. */
bool st_snapshot_is_outdated(const struct st_log *log, uint64_t generation);

/* These read only the head, and set log->fault. Release *out even after an error. `dir` is laid out
 * like a state. The logs always continue the oldest snapshot, even before they are settled. */
enum st_code st_snapshot_open(struct st_log *log, const char *dir, uint64_t generation,
                              struct st_snapshot *out);
enum st_code st_snapshot_current(struct st_log *log, struct st_snapshot *out);
enum st_code st_snapshot_oldest(struct st_log *log, struct st_snapshot *out);
void st_snapshot_release(struct st_snapshot *s);

/* The last record of a writer that the current snapshot covers. Counter 0: none. */
enum st_code st_snapshot_end(struct st_log *log, struct st_writer w, struct st_snapshot_end *out);
/* The counter from which a writer's segments have all records. If it has no segment, that is the
 * record after the snapshot. The second form takes the current snapshot, to serve many writers. */
enum st_code st_log_start(struct st_log *log, struct st_writer w, uint64_t *first);
enum st_code st_log_start_after(struct st_log *log, const struct st_snapshot *s, struct st_writer w,
                                uint64_t *first);
/* Whether a time is after the cut. If it is in the future, one of two clocks is wrong, and it tells
 * nothing. */
static inline bool st_log_is_young(const struct st_log *log, uint64_t time_ms, uint64_t until_ms)
{
    return time_ms > until_ms &&
           time_ms <= log->env->wall_ms(log->env->ctx) + ST_CLOCK_AHEAD_MS_MAX;
}

/* The head of a segment's last record. False: it cannot be read. */
bool st_segment_last(struct st_log *log, struct st_writer w, uint64_t segment,
                     struct st_record *out);

/* Visits the lines after the head, and verifies the whole file. `visit` may be NULL. */
enum st_code st_snapshot_each(struct st_log *log, const char *path, st_snapshot_visit *visit,
                              void *arg);

/* Whether the snapshot covers another record with this dot. Then the log has forked. */
enum st_code st_snapshot_differs(struct st_log *log, const struct st_snapshot *s, struct st_dot dot,
                                 uint64_t checksum, bool *differs);

struct st_snapshot_reader {
    const struct st_env *env; /* NULL: closed */
    struct st_pathname path;
    int fd;
    struct st_buf buf;
    struct st_str line; /* the current one */
    uint64_t buf_offset, line_offset;
    struct st_snapshot_parser parser; /* has the line's kind and record */
    bool decoded;                     /* by st_snapshot_reader_at() */
    struct st_fault *fault;           /* borrowed */
};
/* Close it even after an error. */
enum st_code st_snapshot_reader_open(struct st_snapshot_reader *r, const struct st_log *log,
                                     const char *path, struct st_fault *fault);
enum st_code st_snapshot_reader_head(struct st_snapshot_reader *r);
/* ST_NOT_FOUND: the snapshot has ended, and was whole. */
enum st_code st_snapshot_reader_next(struct st_snapshot_reader *r);
/* Reads only the record that begins at this offset. */
enum st_code st_snapshot_reader_at(struct st_snapshot_reader *r, uint64_t offset);
void st_snapshot_reader_close(struct st_snapshot_reader *r);

#endif
