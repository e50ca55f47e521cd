/*
 * task_same_key.h - one key is one task, although two copies may each have added it.
 *
 * Tasks with the same key and title are "twins". One of them, the "lead", stands for all: the lists
 * and totals have only the lead, and the others are "folded" into it. A folded task is never ready.
 * What waits for it, waits for the lead; and the lead also waits for what a folded task waits for.
 * All this is derived from the attributes, so copies with the same records agree, and the rule for
 * merging attributes (state.h) knows nothing of it.
 *
 * These attributes take part. Copies can write them at the same time without a conflict:
 *
 *   added_as   the title before the first renaming; it counts instead of the title
 *   started    an agent has held the task; the ledger knows that, and other copies would not
 *   lead_at    a time: a copy that knew the twins chose this one (api/tasks/task_duplicates.h)
 *   aside      a person has seen the case, and kept another task of this key
 *
 * The lead is the first twin in this order: not set aside; done; in review or reported; the latest
 * lead_at; failed; started; on hold; not cancelled; the lowest ID. So a twin that was cancelled by
 * itself, perhaps as a duplicate, does not end the work.
 *
 * A key is "disputed" if work began on two twins, or if it has two leads that are not cancelled.
 * Tasks that are set aside do not count. The first task of the key carries that flag.
 */
#ifndef ST_CORE_TASK_TWINS_H
#define ST_CORE_TASK_TWINS_H

#include "engine/causal/task.h"
#include "engine/core/kv_work.h"

/* Notes that a task with this key has changed. */
void st_twins_note(struct st_work *w, struct st_str key);
/* Brings the tasks of the noted keys into line with each other. */
void st_twins_follow(struct st_work *w);

/* From task_apply.c. The strings of a summary belong to the work. */
struct st_task st_summary_load(struct st_work *w, struct st_task_id id);
/* Stores a summary, and passes the change on to parent, parts and dependents. */
void st_summary_replace(struct st_work *w, struct st_task_id id, const struct st_task *old,
                        const struct st_task *new);

#endif
