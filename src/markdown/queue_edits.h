/*
 * queue_edits.h - turns edits of the queue into operations and wishes. view_queue.c decides which
 * line an edit refers to.
 */
#ifndef ST_QUEUE_EDITS_H
#define ST_QUEUE_EDITS_H

#include "markdown/queue_rows.h"

/* A missing line, indexed by its title or its key. */
struct st_queue_missing {
    uint64_t hash;
    size_t edit;
};

struct st_queue_applier {
    const struct st_view_source *src;
    const struct st_edits *edits;
    struct st_file_ops *out;
    struct st_queue_reader now; /* the task as it stands */
    struct st_rendering dots;   /* of what it shows now */
    struct st_buf before, after;
    struct st_queue_missing *missing; /* sorted */
    size_t missing_count;
    bool *found; /* for each edit: a line without an id matched it */
    bool loose;  /* the line was rewritten: omitted marks keep their values */
    uint64_t *new_lines;
    size_t new_count;
};

/* Changes a task to match its edited line. */
enum st_code st_queue_apply_changed(struct st_queue_applier *a, const struct st_edit *e,
                                    struct st_str line);
/* Cancels or unlists a task whose line is missing. */
enum st_code st_queue_apply_removed(struct st_queue_applier *a, const struct st_edit *e);
/* Handles a line that belongs to no task yet. */
enum st_code st_queue_apply_added(struct st_queue_applier *a, struct st_str line);

#endif
