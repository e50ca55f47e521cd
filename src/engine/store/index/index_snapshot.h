/*
 * index_snapshot.h - private indexes, from which a process makes a snapshot and the next shared index.
 *
 * An index begins with the lines of a snapshot. They are its first entries, with segment 0. It stays
 * valid for as long as that snapshot's file exists.
 *
 * A private index needs no st_index_begin() before it is read. All functions set log->fault.
 */
#ifndef ST_INDEX_SNAPSHOT_H
#define ST_INDEX_SNAPSHOT_H

#include "engine/store/index/index.h"
#include "engine/store/log/snapshot_file.h"

/* The order in which a copy has applied its records: the last dot of each run, the newest first. */
struct st_record_order {
    struct st_dot *dots; /* the caller frees them */
    size_t count, cap;
};

/* Brings the index up to date first. The order ends before the first record after `until_ms`. */
enum st_code st_index_order(struct st_index *shared, uint64_t until_ms,
                            struct st_record_order *out);

/* An index in a temporary file that has applied only this snapshot. Close *out even after an error. */
enum st_code st_index_of_snapshot(struct st_index **out, struct st_log *log, const char *path,
                                  uint64_t generation);
/* Applies the records of that order that the index lacks. */
enum st_code st_index_follow(struct st_index *x, const struct st_record_order *order);

/* Visits the records of the logs whose events come after a cursor. r->previous is the cursor of the
 * record's first event. */
typedef enum st_code st_record_visit(void *arg, const struct st_record *r, struct st_str line);
enum st_code st_index_each_record(struct st_index *x, uint64_t after, st_record_visit *visit,
                                  void *arg);
/* All that the index has applied, for st_snapshot_write(). */
struct st_snapshot_source st_index_source(struct st_index *x);

/* Replaces the content of the shared index in one transaction. */
[[nodiscard]] enum st_code st_index_install(struct st_index *shared, struct st_index *from);
/* Waits until no process reads earlier content, and gives its space back. False: one still does. */
bool st_index_await_readers(struct st_index *shared);

#endif
