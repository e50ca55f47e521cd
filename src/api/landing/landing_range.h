/*
 * landing_range.h - which commits are a task's change.
 *
 * The record that ends a landing also writes the attribute `change`, so no reader needs Git for a task
 * that has landed. It has a line "FROM TO FILES ADDED REMOVED" for each span, the oldest first. A task
 * that is reopened keeps its code on the target, so its next landing adds to these lines. After an undo,
 * it replaces them.
 */
#ifndef ST_LANDING_RANGE_H
#define ST_LANDING_RANGE_H

#include "api/landing/landing_hand_in.h"

/* What the records say about a task's last hand-in. Each id is valid, or "". */
struct st_last_work {
    char commit[ST_OBJECT_ID_SIZE];
    strata_span step;                /* the last move of the target for this task */
    char stepped[ST_OBJECT_ID_SIZE]; /* the commit for which that was */
    char bases[BASES_SIZE];
};

/* Any copy may have written an id, and it becomes an argument of Git. So an invalid one gives "". */
void st_range_take_id(struct st_str *text, char separator, char out[ST_OBJECT_ID_SIZE]);

/* Within a read. */
enum st_code st_range_read_last(strata *s, const char *entity, struct st_last_work *out);
/* Within a read: what the task has landed. It leaves the arena alone. */
enum st_code st_range_read(strata *s, const char *entity, strata_range *out);
/* Appends the value of `change`. */
void st_range_write(const strata_range *range, struct st_buf *out);
/* Outside a read, for a task that is about to be done: appends its new value of `change`. `landed` is
 * the commit of the target that has its work. Runs git, and fails if that cannot tell which commits they are. */
int st_range_note_landing(strata *s, const char *entity, const char *landed, struct st_buf *out);
/* The same for a task that goes on landing, after the commits from `from` to `to` have landed. */
int st_range_note_part(strata *s, const char *entity, const char *from, const char *to,
                       struct st_buf *out);

#endif
