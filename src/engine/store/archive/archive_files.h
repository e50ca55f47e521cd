/*
 * archive_files.h - archives: the lines of records that a snapshot covers, unchanged, in the order in
 * which this copy applied them. Only the history reads them.
 *
 *   <state>/archive/<replica>-<first cursor>-<last cursor>-<first time>-<last time>.jsonl.gz
 *
 * Cursors have 12 digits, and times are milliseconds. The archives of another copy have other
 * cursors, so they are ignored.
 */
#ifndef ST_ARCHIVE_FILES_H
#define ST_ARCHIVE_FILES_H

#include "engine/store/index/index_snapshot.h"

#define ST_ARCHIVE_DIR "archive"
/* An archive ends after so many bytes of lines. To read one event, a process unpacks all of them. */
#define ST_ARCHIVE_SIZE (4u * 1024 * 1024)

/* The events of an archive, or of a gap between archives. A gap at the start has a first_ms of 0. */
struct st_event_range {
    uint64_t first, last;
    uint64_t first_ms, last_ms;
};

struct st_archives {
    struct st_event_range *list; /* sorted */
    size_t count, cap;
};

/* Lists the archives that end at cursor `last` or before. */
enum st_code st_archives_list(struct st_log *log, uint64_t last, struct st_archives *out);
void st_archives_release(struct st_archives *a);
struct st_pathname st_archive_path(const struct st_log *log, struct st_event_range range);

/* The gap before archive i, or after the last one if i is their count. False: there is none. */
bool st_archives_gap(const struct st_archives *a, size_t i, struct st_index_base base,
                     struct st_event_range *out);

/* Writes the records after a cursor into new archives. */
[[nodiscard]] enum st_code st_archives_write(struct st_log *log, struct st_index *from,
                                             uint64_t after);
/* Deletes the archives whose last record is not later than until_ms, and counts them. */
[[nodiscard]] enum st_code st_archives_drop(struct st_log *log, uint64_t until_ms, uint64_t *count);

#endif
