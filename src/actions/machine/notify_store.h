/*
 * notify_store.h - the targets of `strata notify`, in the directory `notify` beside the page's key
 * (dashboard_link.h). A sandboxed agent may write to the state directory, so nothing there names a
 * command or an address.
 *
 *   N.target     {"id", "on", "per_hour"}, and "command", or "url" and "format"; never changed
 *   N.added      stays if N.target is lost, so that `doctor` notices that
 *   N.progress   what the sender has done for it (frontends/notify/notify_progress.c)
 *   N.stopped    its address is gone (notify_stop.h)
 *   last         the last number given out: a new target must not inherit progress
 *   lock, sender held while a target is added, and while a sender has its turn
 */
#ifndef ST_MACHINE_NOTIFY_STORE_H
#define ST_MACHINE_NOTIFY_STORE_H

#include "actions/machine/dashboard_link.h"
#include "actions/output/json.h"

/* The sender serves the targets in turn, so each slow one delays the others. */
#define NOTIFY_TARGETS_MAX 32

/* The first argument of the sender for `notify test`. TREE, STATE_DIR and a number follow. */
#define NOTIFY_TEST "--notify-test"
/* The default events: all pending items, except those that can wait. */
#define NOTIFY_NEEDS_YOU "needs-you"
/* The event that a `strata run` has ended. */
#define NOTIFY_RUN "run"

struct st_pathname notify_path(const struct page_link *link, const char *name);
struct st_pathname notify_file(const struct page_link *link, json_int_t id, const char *ending);
/* A new object; NULL: the file is missing or damaged. */
json_t *notify_read(const char *path);
/* Leaves room in the file, so that it can be written again on a full disk. */
[[nodiscard]] enum st_code notify_write(const char *path, const json_t *object,
                                        struct st_fault *fault);
/* A new array, in the order of the numbers. */
json_t *notify_targets(const struct page_link *link);

/* A missing member counts as 0. */
static inline json_int_t notify_number(const json_t *object, const char *key)
{
    return json_integer_value(json_object_get(object, key));
}

/* For a word of "on": the kinds of cases that it selects (actions/pending/cases.h), or 0. */
unsigned notify_kinds(const char *word);
/* For a word of "on": the task of done:TASK, or NULL. */
const char *notify_task(const char *word);

#endif
