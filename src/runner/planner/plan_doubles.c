/*
 * plan_doubles.c - holds the tasks that two replicas have made of the same lines, without seeing each other's.
 *
 * Each replica must hold the same ones. So a task that has begun goes first, and then the name of its replica decides.
 */
#include "runner/planner/plan.h"

#include "engine/merge/checkboxes.h"

#include <stdlib.h>

#define HOLD_REASON "it was planned twice: another replica has made task "

/* The scope of a line in the map, whose value is the number of a task with it in p->earlier, from 1. */
#define SCOPE_LINES 0

static const char *replica_of(const struct plan_earlier *task)
{
    return task->id + strcspn(task->id, "@");
}

static int by_precedence(const void *a, const void *b)
{
    const struct plan_earlier *first = a, *second = b;
    if (first->has_begun != second->has_begun)
        return first->has_begun ? -1 : 1;

    int order = strcmp(replica_of(first), replica_of(second));
    return order != 0 ? order : strcmp(first->id, second->id);
}

static size_t essence_size(struct st_str text)
{
    size_t size = 0;
    for (struct st_str line; st_line_next(&text, &line);)
        size += st_line_essence(line).n;
    return size;
}

/* The models may have cut the lines in other places. So it is enough if most of the smaller task is shared. */
static const struct plan_earlier *find_original(const struct plan *p, const struct st_map *owners,
                                                const struct plan_earlier *task)
{
    const struct plan_earlier *original = NULL;
    size_t shared_size = 0;
    size_t longest_size = 0;
    for (struct st_str rest = task->text, line; st_line_next(&rest, &line);) {
        struct st_str essence = st_line_essence(line);
        size_t number = st_map_get(owners, SCOPE_LINES, essence);
        if (number == 0 || strcmp(replica_of(&p->earlier[number - 1]), replica_of(task)) == 0)
            continue;

        shared_size += essence.n;
        if (essence.n > longest_size) {
            longest_size = essence.n;
            original = &p->earlier[number - 1];
        }
    }

    bool is_double = original != NULL && (2 * shared_size > essence_size(task->text) ||
                                          2 * shared_size > essence_size(original->text));
    return is_double ? original : NULL;
}

static int note_hold(void *was_held, const strata_event *e)
{
    *(bool *)was_held |= st_text_starts(st_str_of(e->value), HOLD_REASON);
    return 0;
}

/* An operator may have lifted the hold. Returns a code of strata.h. */
static int hold_once(struct host *h, const struct plan_earlier *task,
                     const struct plan_earlier *original)
{
    bool was_held = false;
    int code =
        strata_history(h->s, host_format(h, "#%s", task->id), "reason", 0, note_hold, &was_held);
    if (code != STRATA_OK || was_held)
        return code;

    strata_task_change change = strata_task_no_change();
    change.state = "held";
    change.reason = host_format(h, HOLD_REASON "%s of its lines", original->id);
    host_warn(h, "task %s is put on hold, because %s", task->id, change.reason);
    return strata_task_update(h->s, task->id, &change, 0);
}

int plan_hold_doubles(struct host *h, const char *name)
{
    ST_AUTO(plan_release) struct plan p = {.name = name};
    int status = plan_find_earlier(
        h, &p, (struct plan_question){.choice = PLAN_IS_SAME, .has_own_name = true});
    if (status != 0 || p.earlier_count == 0)
        return status;

    qsort(p.earlier, p.earlier_count, sizeof *p.earlier, by_precedence);
    struct st_map owners = {0};
    int code = STRATA_OK;
    for (size_t i = 0; i < p.earlier_count && code == STRATA_OK; i++) {
        const struct plan_earlier *task = &p.earlier[i];
        if (task->is_replaced || !task->is_planned)
            continue;

        bool may_start = task->stage == STRATA_STAGE_READY || task->stage == STRATA_STAGE_WAITING ||
                         task->stage == STRATA_STAGE_DEFERRED;
        const struct plan_earlier *original =
            task->has_begun ? NULL : find_original(&p, &owners, task);
        if (original != NULL && may_start)
            code = hold_once(h, task, original);

        /* Whoever cancels one of two such tasks wants the other. */
        bool owns_lines = original == NULL && task->stage != STRATA_STAGE_CANCELLED;
        for (struct st_str rest = task->text, line; owns_lines && st_line_next(&rest, &line);)
            *st_map_at(&owners, SCOPE_LINES, st_line_essence(line)) = i + 1;
    }

    out_need_memory(st_map_release(&owners));
    return code == STRATA_OK ? 0 : host_fail(h, code);
}
