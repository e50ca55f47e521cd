/*
 * past_events.h - the history that a snapshot covers: what the archives have, and what the snapshot has kept.
 *
 * A handle keeps the archive that it unpacked last, and a temporary table with the operations on the
 * entities that it was asked for. All functions set log->fault.
 */
#ifndef ST_PAST_EVENTS_H
#define ST_PAST_EVENTS_H

#include "engine/store/archive/archive_files.h"

struct st_past;

/* Opens *past if it is NULL, or again if the snapshot or the archives have changed. */
enum st_code st_past_open(struct st_past **past, struct st_log *log, struct st_index_base base);
void st_past_close(struct st_past *past);

/* The first gap in the archives that ends after a cursor. False: there is none. */
bool st_past_gap(const struct st_past *past, uint64_t after, struct st_event_range *out);

struct st_past_event {
    uint64_t cursor;
    struct st_record record; /* lent; only operation `op` is certain to be there */
    uint32_t op;
    bool first; /* on its attribute; st_past_event() knows that only for a new task or message */
};

/* The event must be in no gap. */
enum st_code st_past_event(struct st_past *past, uint64_t cursor, struct st_past_event *out);

/* The newest write before out->cursor to an entity, or to one attribute unless that is empty.
 * ST_NOT_FOUND: there is none. Edits of tracked files are left out, because the index has them all. */
enum st_code st_past_before(struct st_past *past, struct st_str entity, struct st_str attribute,
                            struct st_past_event *out);

#endif
