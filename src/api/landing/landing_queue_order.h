/*
 * landing_queue_order.h - the queue of landing and the tasks that skipped it, as lists in the index.
 *
 * Both follow from the tasks and the rules alone. The lists only spare a reader the pass over all tasks.
 */
#ifndef ST_LANDING_LISTS_H
#define ST_LANDING_LISTS_H

#include "api/landing/landing_state.h"

/* --- landing_queue_order.c -------------------------------------------------------------------------- */

/* As st_lib_begin(), but the lists are up to date in this read. *queued (may be NULL) gets the length
 * of the queue. */
int st_landing_lists_begin(strata *s, uint64_t *queued);

/* A place in the queue. A zeroed one is before the first task. */
struct st_landing_cursor {
    uint8_t priority;
    uint64_t since_ms;
    char entity[ST_NUMBERED_SIZE + 1];
};

/* These two move on to the next task of their list. ST_NOT_FOUND: there is none. */

/* By priority, then the oldest first, then by number. */
enum st_code st_landing_next_queued(strata *s, struct st_landing_cursor *at);
/* By number; `entity` is "" at first. */
enum st_code st_landing_next_skipped(strata *s, char entity[ST_NUMBERED_SIZE + 1]);

/* --- what puts a task into a list; within a read ---------------------------------------------- */

/* landing_queue.c: the attribute `landing`, lent by s->read. ST_NOT_FOUND: the task is not landing. */
enum st_code st_landing_marker(strata *s, const char *entity, const struct st_task *t,
                               struct st_item *out);
/* landing_skipped.c: when the task was done without landing. *done_ms 0: nothing is wrong with it. */
enum st_code st_landing_find_skipped(strata *s, const char *entity, uint64_t *done_ms);

#endif
