/*
 * task_import_doubles.c - what holds for work that the matching has lost sight of.
 *
 * No matching is sure, so these rules come after it:
 *
 * - A task that may be work on hold in other words is put on hold too.
 * - A task that may repeat running or done work is put on hold if it stands in that work's section. Elsewhere it is
 *   only named, because the next section of a plan often has the same steps.
 * - If a task has left the file and another has taken over, only the other one may start.
 */
#include "api/imports/task_import.h"

#include "engine/merge/checkboxes.h"

static void put_on_hold(struct task_import *m, struct merged_task *t, const char *reason)
{
    t->merge.result.values[ST_MERGE_STATE] = ST_STR("held");
    t->reason = st_import_keep(m, st_str_of(reason));
}

static bool may_start(const struct merged_task *t)
{
    return st_task_version_state(&t->merge.result) == ST_TASK_OPEN && !t->merge.is_running;
}

static void note_double(struct task_import *m, struct merged_task *old, struct merged_task *new)
{
    if (!may_start(new))
        return;

    bool has_begun = st_import_is_frozen(old);
    if (has_begun && !st_import_have_same_home(m, old, new)) {
        new->may_repeat = new->may_repeat != NULL ? new->may_repeat : old;
        return;
    }

    char reason[ST_NUMBERED_SIZE + 64];
    (void)snprintf(reason, sizeof reason, "it may be the work of task %s, which %s",
                   old->entity + 1, has_begun ? "is running or done" : "was on hold");
    put_on_hold(m, new, reason);
    new->may_repeat = old;
}

/* The base has the hold too, so it counts as the file's, and ends if the task comes back. */
static void note_departure(struct task_import *m, struct merged_task *t)
{
    struct st_task_merge *merge = &t->merge;
    merge->next_base = merge->base;
    if (t->heir_count > 0 && may_start(t) && !t->is_group) {
        put_on_hold(m, t, "it has left its plan, and another task has taken over");
        merge->next_base.hashes[ST_MERGE_STATE] = st_hash_but_ticks(ST_STR("held"));
    }
    merge->next_base.has_left = st_task_version_state(&merge->result) == ST_TASK_HELD;
}

int st_import_guard_doubles(struct task_import *m)
{
    if (m->options.is_excerpt || m->of_plan.count + m->retired.count == 0)
        return STRATA_OK;
    if (!st_import_find_doubles(m, note_double))
        return st_lib_no_memory(m->s);

    for (size_t i = 0; i < m->merged_count; i++)
        if (m->merged[i]->is_of_plan && m->merged[i]->source == NULL)
            note_departure(m, m->merged[i]);
    return STRATA_OK;
}
