/*
 * queue_names.h - which tasks a name in `[depends:..]` may mean.
 *
 * A line that is written as [seq:142] may become task 143 or 142@pi-3f9a2c, and its author goes on
 * calling it 142. So a name *fits* every task that has it as its number or key, or was written with it.
 *
 * If exactly one task fits, the dependency is a plain link. Otherwise it is *unclear*, and begins as a
 * link to "#missing:NAME". No task has that id, so every version of Strata waits for it.
 * api/tasks/task_unclear_dependencies.h later replaces that link by links to all tasks that fit.
 *
 * ST_LINES_ENTITY has both indexes. They are sets, so replicas write them without a conflict:
 *
 *   142       links to the tasks whose lines were written with this number
 *   unclear   "TASK FITS NAME" for each unclear dependency of a task that still waits.
 *             FITS has the ids that were found so far, with commas; it is empty at first.
 */
#ifndef ST_QUEUE_NAMES_H
#define ST_QUEUE_NAMES_H

#include "engine/core/own_entities.h"
#include "engine/markdown/view.h"

#define ST_UNCLEAR_ATTRIBUTE "unclear"
#define ST_MISSING_ID        "missing:"
#define ST_MISSING_LINK      "#" ST_MISSING_ID
/* The kind of an imported link that is a dependency on a key. If no task has that key, it is unclear. */
#define ST_LINK_AWAITED "awaited"
/* With its prefix, a longer name would be no valid link. Bytes. */
#define ST_MISSING_NAME_SIZE_MAX (ST_NAME_SIZE_MAX - (sizeof ST_MISSING_LINK - 1))

/* Its strings are lent by the entry. */
struct st_unclear {
    struct st_str task, fits, name;
};

static inline struct st_unclear st_unclear_parse(struct st_str entry)
{
    struct st_unclear u;
    u.task = st_take_until(&entry, ' ');
    u.fits = st_take_until(&entry, ' ');
    u.name = entry;
    return u;
}

/* All texts below live as long as the call. Lists are as in a mark: "142,143@pi-3f9a2c". */

struct st_str st_unclear_entry(struct st_view_call *c, struct st_unclear u);
struct st_str st_queue_missing_link(struct st_view_call *c, struct st_str name);

/* The tasks that fit a name now. Twins count as their lead. */
struct st_str st_queue_fits(struct st_view_call *c, struct st_str name);
/* u.fits, and the other tasks that fit a dependency of the time `written`; never u.task itself. */
struct st_str st_queue_fits_later(struct st_view_call *c, struct st_unclear u,
                                  struct st_hlc written);

static inline bool st_queue_is_single(struct st_str list)
{
    return list.n > 0 && st_text_find(list, ",") == NULL;
}

#endif
