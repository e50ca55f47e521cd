/*
 * landing_range.h - which commits are a task's change.
 *
 * The record that ends a landing also writes the attribute `change`, so no reader needs Git for a task
 * that has landed. It has a line "FROM TO FILES ADDED REMOVED" for each span, the oldest first. A task
 * that is reopened keeps its code on the target, so its next landing adds to these lines.
 */
#ifndef ST_LANDING_RANGE_H
#define ST_LANDING_RANGE_H

#include "lib/landing/landing_state.h"

/* Within a read: what the task has landed. It leaves the arena alone. */
enum st_code st_range_read(strata *s, const char *entity, strata_range *out);
/* Appends the value of `change`. */
void st_range_write(const strata_range *range, struct st_buf *out);
/* Outside a read, for a task that is about to be done: appends its new value of `change`. `landed` is
 * the commit of the target that has its work. Runs git. If that fails, the value says less. */
void st_range_note_landing(strata *s, const char *entity, const char *landed, struct st_buf *out);

#endif
