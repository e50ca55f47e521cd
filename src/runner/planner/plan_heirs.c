/*
 * plan_heirs.c - what the import of a proposal does with the earlier tasks of its plan.
 *
 * People hold tasks, rank them, and let others wait for them. None of that may depend on how a model
 * words a title. So it passes to the *heirs* of a task: the tasks of the proposal that have its lines.
 */
#include "runner/planner/plan.h"

#include "actions/import_export/import.h"

#include <stdlib.h>

/* --- before the import ------------------------------------------------------------------------ */

/* The new tasks have the lines of those that they replace, so that work would be done twice. */
static int check_replaced(struct host *h, const struct plan *p, struct st_str keys)
{
    struct st_map replaced = {0};
    for (struct st_str key; st_line_next(&keys, &key);)
        *st_map_at(&replaced, 0, key) = 1;

    const struct plan_earlier *begun = NULL;
    for (size_t i = 0; i < p->earlier_count; i++)
        if (p->earlier[i].has_begun && st_map_get(&replaced, 0, st_str_of(p->earlier[i].key)) != 0)
            begun = &p->earlier[i];
    out_need_memory(st_map_release(&replaced));

    if (begun == NULL)
        return 0;
    return host_error(h, STRATA_CONFLICT,
                      "nothing was added; plan again, perhaps after `strata pause`",
                      "#%s has begun meanwhile, and the proposal would replace it", begun->id);
}

/* The scopes of a map to the tasks of an import, from 1. A line that two have maps to SIZE_MAX. */
enum { SCOPE_KEYS, SCOPE_LINES, SCOPE_HEIRS /* plus the index of an earlier task */ };

static struct st_str text_of(const strata_task_item *item)
{
    return (struct st_str){item->data != NULL ? item->data : "", item->data_size};
}

static struct st_map map_items(const struct import *im)
{
    struct st_map items = {0};
    for (size_t i = 0; i < im->task_count; i++) {
        *st_map_at(&items, SCOPE_KEYS, st_str_of(im->tasks[i].key)) = i + 1;
        for (struct st_str rest = text_of(&im->tasks[i]), line; st_line_next(&rest, &line);) {
            size_t *number = st_map_at(&items, SCOPE_LINES, plan_essence(line));
            *number = *number == 0 || *number == i + 1 ? i + 1 : SIZE_MAX;
        }
    }
    return items;
}

/* 0: the import has no task with its key. */
static size_t item_of(const struct st_map *items, const struct plan_earlier *e)
{
    size_t number = st_map_get(items, SCOPE_KEYS, st_str_of(e->key));
    return number != 0 ? number : st_map_get(items, SCOPE_KEYS, plan_own_key(e));
}

/* The title of an imported task is a line of the plan too. */
static void find_heirs(struct plan *p, const struct import *im, struct st_map *items,
                       struct plan_earlier *e)
{
    struct st_str text = st_str_of(plan_format(p, "%s\n%s", e->text.p, e->title));
    size_t scope = SCOPE_HEIRS + (size_t)(e - p->earlier);
    e->heirs = plan_take(p, st_line_count(text) + 1, sizeof *e->heirs);

    for (struct st_str line; st_line_next(&text, &line);) {
        line = plan_essence(line);
        size_t number = line.n > 0 ? st_map_get(items, SCOPE_LINES, line) : 0;
        if (number == 0 || number == SIZE_MAX)
            continue;

        size_t *shared_lines = st_map_at(items, scope, st_str_of(im->tasks[number - 1].key));
        (*shared_lines)++;
        if (*shared_lines == 1)
            e->heirs[e->heir_count++] = number - 1;
    }
}

/* A person's consent was to that text. */
static void pass_consent(const struct plan_earlier *e, struct import *im, size_t index)
{
    if (e->was_freed && st_str_equal(e->text, text_of(&im->tasks[index])))
        im->tasks[index].state = NULL;
}

/* Only a person ends a hold. */
static void pass_hold(const struct plan_earlier *e, struct import *im, size_t index)
{
    if (e->hold == NULL)
        return;

    im->tasks[index].state = e->hold;
    if (im->decisions[index] == NULL)
        im->decisions[index] = e->reason;
}

/* An import sets an agent and a channel only in a new task. */
static void pass_fields(const struct plan_earlier *e, strata_task_item *heir)
{
    if (heir->priority == STRATA_PRIORITY_NONE || e->priority < heir->priority)
        heir->priority = e->priority;
    if (heir->agent == NULL)
        heir->agent = e->agent;
    if (heir->channel == NULL)
        heir->channel = e->channel;
}

static void pass_to_all(struct plan *p, struct import *im, const struct st_map *items,
                        void (*pass)(const struct plan_earlier *e, struct import *im, size_t index))
{
    for (size_t i = 0; i < p->earlier_count; i++) {
        const struct plan_earlier *e = &p->earlier[i];
        if (e->is_wanted)
            pass(e, im, item_of(items, e) - 1);
        for (size_t k = 0; k < e->heir_count; k++)
            pass(e, im, e->heirs[k]);
    }
}

int plan_before_import(struct host *h, struct plan *p, struct import *im, bool dry_run)
{
    int status = check_replaced(h, p, im->replaces);
    if (status != 0)
        return status;

    p->import = im;
    im->former_plan = p->former_name;

    struct st_map items = map_items(im);
    bool *is_known = plan_take(p, im->task_count + 1, sizeof *is_known); /* by number */
    int code = STRATA_OK;
    for (size_t i = 0; i < p->earlier_count && code == STRATA_OK; i++) {
        struct plan_earlier *e = &p->earlier[i];
        e->is_wanted = item_of(&items, e) != 0;
        is_known[item_of(&items, e)] = !e->is_replaced;
        if (!e->has_begun && !e->is_replaced)
            find_heirs(p, im, &items, e);
        if (e->is_wanted && e->is_replaced && !dry_run)
            code = strata_task_reopen(h->s, e->id, "its plan has it again");
    }

    for (size_t i = 0; i < p->earlier_count; i++)
        for (size_t k = 0; k < p->earlier[i].heir_count; k++)
            if (!is_known[p->earlier[i].heirs[k] + 1])
                pass_fields(&p->earlier[i], &im->tasks[p->earlier[i].heirs[k]]);

    /* If a task inherits both, it is held. */
    pass_to_all(p, im, &items, pass_consent);
    pass_to_all(p, im, &items, pass_hold);

    out_need_memory(st_map_release(&items));
    return code == STRATA_OK ? 0 : host_fail(h, code);
}

/* --- after the import ------------------------------------------------------------------------- */

/* An unfinished task that waits for a replaced one, and whose needs the proposal does not set. */
struct waiter {
    const char *id, *title;
    const struct plan_earlier *awaited;
};

struct succession {
    struct host *h;
    struct plan *p;
    struct plan now;                      /* its `earlier` are the tasks after the import */
    const struct plan_earlier **of_items; /* among those; NULL: there is none */
    struct st_map items, by_id;           /* the second maps to p->earlier, from 1 */
    struct waiter *waiters;
    size_t waiter_count, waiter_cap;
};

static const struct plan_earlier *earlier_with(const struct succession *x, const char *id)
{
    size_t number = st_map_get(&x->by_id, 0, st_str_of(id));
    return number != 0 ? &x->p->earlier[number - 1] : NULL;
}

static int take_waiter(void *arg, const strata_task *t)
{
    struct succession *x = arg;
    const struct plan_earlier *own = earlier_with(x, t->id);
    if (own != NULL && !own->has_begun)
        return 0;

    for (size_t i = 0; i < t->depends_count; i++) {
        const struct plan_earlier *awaited = earlier_with(x, t->depends[i]);
        if (awaited == NULL || !plan_replaces(awaited))
            continue;

        out_need_memory(
            st_grow(&x->waiters, &x->waiter_cap, x->waiter_count + 1, sizeof *x->waiters));
        x->waiters[x->waiter_count++] = (struct waiter){plan_format(x->p, "%s", t->id),
                                                        plan_format(x->p, "%s", t->title), awaited};
    }
    return 0;
}

static int let_wait(struct host *h, const char *id, const char *on)
{
    bool changed = false;
    int code = strata_task_depend(h->s, id, on, false, &changed);
    if (code == STRATA_CONFLICT)
        host_note(h, "#%s does not wait for #%s, since that would make a cycle", id, on);
    else if (code != STRATA_OK)
        return host_fail(h, code);
    else if (changed)
        host_note(h, "#%s now waits for #%s", id, on);
    return 0;
}

static int pass_waiter(struct succession *x, const struct waiter *w)
{
    if (w->awaited->heir_count == 0)
        host_note(x->h, "#%s no longer waits for #%s, whose lines no task has now: %s", w->id,
                  w->awaited->id, out_excerpt(w->title).text);

    int status = 0;
    for (size_t k = 0; k < w->awaited->heir_count && status == 0; k++) {
        const struct plan_earlier *heir = x->of_items[w->awaited->heirs[k]];
        if (heir != NULL && strcmp(heir->id, w->id) != 0)
            status = let_wait(x->h, w->id, heir->id);
    }
    return status;
}

/* The model knows only the tasks of its plan. */
static int pass_outer_needs(struct succession *x, const struct plan_earlier *e)
{
    int status = 0;
    for (size_t i = 0; i < e->depends_count; i++) {
        bool is_outer = earlier_with(x, e->depends[i]) == NULL;
        for (size_t k = 0; is_outer && k < e->heir_count && status == 0; k++) {
            const struct plan_earlier *heir = x->of_items[e->heirs[k]];
            if (heir != NULL && !heir->has_begun)
                status = let_wait(x->h, heir->id, e->depends[i]);
        }
    }
    return status;
}

static bool waits_for(const struct plan_earlier *task, const struct plan_earlier *other)
{
    for (size_t i = 0; i < task->depends_count; i++)
        if (strcmp(task->depends[i], other->id) == 0)
            return true;
    return false;
}

/* The import leaves a task alone that has begun. But its next attempt can still wait. */
static int add_late_needs(struct succession *x, const struct plan_earlier *task,
                          const strata_task_item *item)
{
    int status = 0;
    for (size_t i = 0; i < item->link_count && status == 0; i++) {
        if (strcmp(item->links[i].kind, "depends") != 0)
            continue;

        size_t number = st_map_get(&x->items, SCOPE_KEYS, st_str_of(item->links[i].key));
        const struct plan_earlier *need = number != 0 ? x->of_items[number - 1] : NULL;
        if (need == NULL || need->has_ended || waits_for(task, need))
            continue;

        if (task->is_running)
            host_note(x->h, "#%s needs #%s, but is under way, and does not wait for it", task->id,
                      need->id);
        else
            status = let_wait(x->h, task->id, need->id);
    }
    return status;
}

static int find_successors(struct succession *x, const struct import *im)
{
    int status = plan_find_earlier(x->h, &x->now);
    if (status != 0)
        return status;

    x->of_items = plan_take(x->p, im->task_count, sizeof(struct plan_earlier *));
    for (size_t i = 0; i < x->now.earlier_count; i++) {
        size_t number = item_of(&x->items, &x->now.earlier[i]);
        if (number != 0)
            x->of_items[number - 1] = &x->now.earlier[i];
    }
    for (size_t i = 0; i < x->p->earlier_count; i++)
        *st_map_at(&x->by_id, 0, st_str_of(x->p->earlier[i].id)) = i + 1;

    strata_task_query query = {.size = sizeof query, .view = STRATA_TASKS_UNFINISHED};
    int code = strata_task_each(x->h->s, &query, take_waiter, x);
    return code == STRATA_OK ? 0 : host_fail(x->h, code);
}

static int pass_dependencies(struct host *h, struct plan *p, const struct import *im)
{
    struct succession x = {.h = h, .p = p, .now = {.name = p->name}, .items = map_items(im)};
    int status = find_successors(&x, im);
    for (size_t i = 0; i < p->earlier_count && status == 0; i++)
        status = pass_outer_needs(&x, &p->earlier[i]);
    for (size_t i = 0; i < x.waiter_count && status == 0; i++)
        status = pass_waiter(&x, &x.waiters[i]);

    for (size_t i = 0; i < im->task_count && status == 0; i++) {
        const struct plan_earlier *task = x.of_items[i];
        if (task != NULL && task->has_begun && !task->has_ended)
            status = add_late_needs(&x, task, &im->tasks[i]);
    }

    free(x.waiters);
    out_need_memory(st_map_release(&x.items) && st_map_release(&x.by_id));
    plan_release(&x.now);
    return status;
}

int plan_after_import(struct host *h, struct plan *p, bool dry_run)
{
    /* A cancelled task frees those that wait for it, so they get their new needs first. */
    int status = dry_run || p->earlier_count == 0 ? 0 : pass_dependencies(h, p, p->import);
    if (status != 0)
        return status;

    strata_task_change cancel = strata_task_no_change();
    cancel.state = "cancelled";
    cancel.reason = PLAN_REPLACED;

    for (size_t i = 0; i < p->earlier_count; i++) {
        const struct plan_earlier *e = &p->earlier[i];
        if (!plan_replaces(e))
            continue;

        int code = dry_run ? STRATA_OK : strata_task_update(h->s, e->id, &cancel, 0);
        if (code != STRATA_OK)
            return host_fail(h, code);

        host_note(h, "#%s %s cancelled, since the proposal replaces it: %s", e->id,
                  dry_run ? "would be" : "is", out_excerpt(e->title).text);
        if (e->hold != NULL && e->heir_count == 0)
            host_note(h, "#%s was held, but no task has its lines now, so none has its hold",
                      e->id);
    }
    return 0;
}
