/*
 * landing_range.h - which commits are a task's change.
 *
 * The record that ends a landing also writes the attribute `change`, so no reader needs Git for a task
 * that has landed. Its form is in api/commits/change_record.h. A task
 * that is reopened keeps its code on the target, so its next landing adds to these spans. After an undo,
 * it replaces them.
 */
#ifndef ST_LANDING_RANGE_H
#define ST_LANDING_RANGE_H

#include "api/landing/landing_hand_in.h"

/* Within a read. */
enum st_code st_range_read_last(strata *s, const char *entity, struct st_task_change *out);
/* Within a read: what the task has landed. It leaves the arena alone. */
enum st_code st_range_read(strata *s, const char *entity, strata_range *out);
/* A question: whether the target of `h` has the commits of each span, or else its change. */
bool st_range_has_reached(struct hand_in *h, const strata_range *range);

/* Whether landed work was reset off the target, or reverted with Git. GONE: nothing of a span is left. */
enum st_range_fate { ST_RANGE_STAYS, ST_RANGE_IN_DOUBT, ST_RANGE_GONE };
enum st_range_fate st_range_fate(struct hand_in *h, const strata_range *range);
/* A question: whether later commits have taken back the last span, whatever their messages say. Other tasks
 * may have been meant to. */
bool st_range_is_reverted(struct hand_in *h, const strata_range *range);
/* Outside a read: ST_LIMIT if the record would have no room for the spans of this hand-in. */
int st_range_refuse_overflow(strata *s, const struct hand_in *h);
/* Outside a read, for a task that is about to be done: appends its new value of `change`. `landed` is
 * the commit of the target that has its work. Runs git, and fails if that cannot tell which commits they are.
 * It keeps them from `git gc`, and also `checked`, which may be NULL. */
[[nodiscard]] int st_range_note_landing(strata *s, const char *entity, const char *landed,
                                        const char *checked, struct st_buf *out);
/* The same for a task that goes on landing, after the commits from `from` to `to` have landed. */
[[nodiscard]] int st_range_note_part(strata *s, const char *entity, const char *from,
                                     const char *to, struct st_buf *out);

#endif
