/*
 * task_import_repeats.c - tells apart the steps of a plan that have the same title.
 *
 * Their keys are "Commit", "Commit #2" and so on, in the order of the file. So the keys shift if a step
 * is inserted or removed. Such a step is therefore known by its *home*: the title of its parent, or
 * else the heading above it. Only the steps whose home has changed are matched by their order.
 */
#include "api/imports/task_import.h"

#include "base/util/text_scan.h"

#include <stdlib.h>

/* A longer key is cut before it gets its number. Bytes. */
#define STEM_SIZE_MAX 230

/* One key of a title: a task of the workspace, or room for a new one. */
struct repeat {
    struct imported *item; /* that has this key in the file; NULL: the file has fewer steps now */
    struct imported found; /* by that key */
    struct st_str home;    /* of the task; "": it has none, or there is no task */
    bool is_taken, item_has_task;
};

struct repeats {
    struct task_import *m;
    struct repeat *list;
    size_t count, cap;
    bool failed; /* out of memory */
};

/* --- homes ------------------------------------------------------------------------------------ */

static struct st_str stored(struct repeats *r, const char *entity, const char *attribute)
{
    return st_import_stored_value(r->m, entity, attribute);
}

static struct st_str last_line(struct st_str text)
{
    struct st_str line = ST_STR("");
    while (text.n > 0)
        line = st_take_until(&text, '\n');
    return line;
}

static struct st_str home_of_task(struct repeats *r, const char *entity)
{
    struct st_str parent = stored(r, entity, "parent");
    if (parent.n > 0)
        return stored(r, parent.p, "title");
    return last_line(st_plan_place_of(stored(r, entity, ST_IN_PLAN_FIELD)).headings);
}

static struct st_str home_of_item(const struct task_import *m, const struct imported *t)
{
    const struct imported *parent = st_import_parent(m, t);
    if (parent != NULL)
        return st_str_of(parent->item->title);
    return last_line(st_str_of(m->plan.headings[t - m->tasks]));
}

/* --- the steps of one title ------------------------------------------------------------------- */

static bool add_repeat(struct repeats *r, struct imported *item, struct imported found)
{
    r->failed |= !st_grow(&r->list, &r->cap, r->count + 1, sizeof *r->list);
    if (!r->failed)
        r->list[r->count++] = (struct repeat){.item = item, .found = found};
    return !r->failed;
}

/* False: neither the file nor the workspace has a further step with the title of the first. */
static bool add_next(struct repeats *r, const strata_task_item *first)
{
    char key[STRATA_NAME_SIZE_MAX + 1];
    struct st_str stem = st_line_trim(st_text_cut(st_str_of(first->key), STEM_SIZE_MAX));
    (void)snprintf(key, sizeof key, "%.*s #%zu", (int)stem.n, stem.p, r->count + 1);

    struct imported *item = *st_import_slot(r->m, key);
    if (item != NULL)
        return strcmp(item->item->title, first->title) == 0 && add_repeat(r, item, *item);

    struct imported found = {.known = true};
    if (st_import_find_outside(r->m, key, found.entity) != ST_OK ||
        !st_import_is_of_plan(r->m, found.entity) ||
        !st_str_equal(stored(r, found.entity, "title"), st_str_of(first->title)))
        return false;

    found.key = stored(r, found.entity, "key").p;
    return add_repeat(r, NULL, found);
}

static void give(struct repeat *step, struct repeat *task)
{
    memcpy(step->item->entity, task->found.entity, sizeof task->found.entity);
    step->item->key = task->found.key;
    step->item->known = task->found.known;
    step->item->takes_name = task->found.takes_name;
    step->item_has_task = true;
    task->is_taken = true;
}

/* The scopes of the map: how many tasks and how many items have a home; and its nth task. */
enum { SCOPE_TASKS, SCOPE_ITEMS, SCOPE_NTH };

static void match_by_home(struct repeats *r)
{
    struct st_map homes = {0};
    for (size_t i = 0; i < r->count; i++) {
        struct repeat *task = &r->list[i];
        if (!task->found.known)
            continue;

        task->home = home_of_task(r, task->found.entity);
        size_t n = (*st_map_at(&homes, SCOPE_TASKS, task->home))++;
        *st_map_at(&homes, SCOPE_NTH + n, task->home) = i + 1;
    }

    for (size_t i = 0; i < r->count && r->list[i].item != NULL; i++) {
        struct st_str home = home_of_item(r->m, r->list[i].item);
        size_t n = (*st_map_at(&homes, SCOPE_ITEMS, home))++;
        size_t number = st_map_get(&homes, SCOPE_NTH + n, home);
        if (number != 0 && home.n > 0)
            give(&r->list[i], &r->list[number - 1]);
    }
    r->failed |= !st_map_release(&homes);
}

/* There are at least as many keys as items, so each item gets one. */
static void match_by_order(struct repeats *r)
{
    size_t next = 0;
    for (size_t i = 0; i < r->count && r->list[i].item != NULL; i++) {
        if (r->list[i].item_has_task)
            continue;

        while (next + 1 < r->count && r->list[next].is_taken)
            next++;
        give(&r->list[i], &r->list[next]);
        if (r->list[next].home.n > 0 && r->m->by_order_count++ == 0)
            r->m->first_by_order = r->list[i].item;
    }
}

int st_import_match_repeats(struct task_import *m)
{
    if (m->plan.headings == NULL || m->plan.keep_started || m->options.by_model || m->from == NULL)
        return STRATA_OK;

    struct repeats r = {.m = m};
    for (struct imported *t = m->tasks; t < m->tasks + m->count && !r.failed; t++) {
        bool is_keyed_by_title = st_text_starts(st_str_of(t->item->title), t->item->key);
        r.count = 0;
        if (!t->known || !is_keyed_by_title || !add_repeat(&r, t, *t))
            continue;

        while (add_next(&r, t->item))
            ;
        if (r.count > 1) {
            match_by_home(&r);
            match_by_order(&r);
        }
    }

    free(r.list);
    return r.failed ? st_lib_fail(m->s, ST_NO_MEMORY, "out of memory") : STRATA_OK;
}
