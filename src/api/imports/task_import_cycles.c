/*
 * task_import_cycles.c - keeps a merge from making tasks wait for each other for ever.
 *
 * Neither the file nor the workspace has a cycle, but together they may: a user lets 2 wait for 1, and the file
 * then lets 1 wait for 2. As in any conflict, the file's stands. So each cycle loses a dependency that was
 * inherited, or else a user's.
 */
#include "api/imports/task_import.h"

static const char **followed_last(const struct merged_task *t)
{
    return &t->merge.result.depends.entities[t->depends_seen - 1];
}

/* The highest is dropped first. */
enum weakness { NEVER_DROPPED, OF_USER, INHERITED };

/* Of the dependency that the search has followed last from this task. */
static enum weakness weakness(const struct merged_task *t)
{
    size_t index = t->depends_seen - 1;
    if (index >= t->merge.result.depends.count - t->inherited_depends_count)
        return INHERITED;
    return t->source != NULL && index >= t->merge.file_depends_count ? OF_USER : NEVER_DROPPED;
}

static void drop_followed(struct merged_task *t)
{
    struct st_task_set *depends = &t->merge.result.depends;
    if (weakness(t) == INHERITED)
        t->inherited_depends_count--;
    else if (t->dropped_dependency == NULL)
        t->dropped_dependency = *followed_last(t);

    depends->count--;
    for (size_t i = t->depends_seen - 1; i < depends->count; i++)
        depends->entities[i] = depends->entities[i + 1];
    t->depends_seen--;
}

/* The path from `first` to `last` is a cycle. Returns the task at which the search goes on. */
static struct merged_task *break_cycle(const struct merged_task *first, struct merged_task *last)
{
    struct merged_task *weakest = last;
    for (struct merged_task *t = last; t != NULL && t != first->before; t = t->before)
        if (weakness(t) > weakness(weakest))
            weakest = t;
    if (weakness(weakest) == NEVER_DROPPED)
        return last;

    for (struct merged_task *t = last; t != NULL && t != weakest; t = t->before) {
        t->visit = TASK_UNSEEN;
        t->depends_seen = 0;
    }
    drop_followed(weakest);
    return weakest;
}

/* Depth first. No task waits for one that is settled, so that ends a path. */
static int search_from(struct task_import *m, struct merged_task *t)
{
    t->before = NULL;
    while (t != NULL) {
        t->visit = TASK_ON_PATH;
        if (t->depends_seen == t->merge.result.depends.count ||
            st_import_is_settled(&t->merge.result)) {
            t->visit = TASK_FINISHED;
            t = t->before;
            continue;
        }

        struct merged_task *next;
        t->depends_seen++;
        int code = st_import_read_task(m, *followed_last(t), &next);
        if (code != STRATA_OK)
            return code;

        if (next != NULL && next->visit == TASK_ON_PATH) {
            t = break_cycle(next, t);
        } else if (next != NULL && next->visit == TASK_UNSEEN) {
            next->before = t;
            t = next;
        }
    }
    return STRATA_OK;
}

int st_import_break_cycles(struct task_import *m)
{
    /* No stored task waits for a new one, unless the import changes it. */
    if (!m->is_three_way || (m->fresh == m->count && m->of_plan.count == 0))
        return STRATA_OK;

    int code = STRATA_OK;
    for (size_t i = 0; i < m->count && code == STRATA_OK; i++)
        if (m->tasks[i].task->visit == TASK_UNSEEN)
            code = search_from(m, m->tasks[i].task);
    return code;
}
