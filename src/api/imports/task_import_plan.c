/* task_import_plan.c - lists the tasks that a plan has so far, and gives them another name if the plan has
 * moved, or if a new one takes its place. */
#include "api/imports/task_import.h"

#include "base/util/text_scan.h"

#include <stdlib.h>

/* Leaves room for the prefix of ST_EARLIER_PLAN within a name. Bytes. */
#define EARLIER_NAME_SIZE_MAX 140

struct plan_listing {
    struct task_import *m;
    const char *name;
    struct st_map of_plan;
};

static void add_entity(struct task_import *m, struct task_entities *all, struct st_str entity)
{
    if (st_grow(&all->list, &all->cap, all->count + 1, sizeof *all->list))
        all->list[all->count++] = st_import_keep(m, entity).p;
    else
        m->lacks_memory = true;
}

static struct st_str name_when_retired(const char *name)
{
    return st_text_cut(st_str_of(name), EARLIER_NAME_SIZE_MAX);
}

/* An earlier plan may come back in other words, and its holds still count then. Only a user can say otherwise. */
static bool has_holds_that_count(const struct plan_listing *x, struct st_str origin)
{
    bool is_ruled_out = x->m->options.is_new_plan && !x->m->options.is_guessed;
    if (is_ruled_out || !st_take_text(&origin, ST_EARLIER_PLAN))
        return false;

    (void)st_take_until(&origin, ':');
    return st_str_equal(origin, name_when_retired(x->name));
}

static int take_task(void *arg, const strata_attribute *a)
{
    struct plan_listing *x = arg;
    struct st_str origin = st_str_of(a->shown != NULL ? a->shown->value : NULL);
    if (a->entity[0] != '#' || !st_take_text(&origin, ST_IMPORTED_FROM))
        return 0;

    if (st_str_equal(origin, st_str_of(x->name)))
        add_entity(x->m, &x->m->of_plan, st_str_of(a->entity));
    else if (has_holds_that_count(x, origin))
        add_entity(x->m, &x->m->retired, st_str_of(a->entity));
    return 0;
}

/* "#9" comes before "#10". */
static int by_number(const void *a, const void *b)
{
    const char *first = *(const char *const *)a, *second = *(const char *const *)b;
    size_t first_size = strlen(first), second_size = strlen(second);
    if (first_size != second_size)
        return first_size < second_size ? -1 : 1;
    return strcmp(first, second);
}

static int list_plan(struct task_import *m, const char *name)
{
    strata_fact_query query = {.size = sizeof query, .attribute = "imported"};
    m->of_plan.count = 0;
    int code =
        strata_fact_each(m->s, &query, take_task, &(struct plan_listing){.m = m, .name = name});
    if (m->of_plan.count > 0)
        qsort((void *)m->of_plan.list, m->of_plan.count, sizeof *m->of_plan.list, by_number);
    return code == STRATA_OK && m->lacks_memory ? st_lib_no_memory(m->s) : code;
}

/* `from` is the new value of `imported`. */
static int rename_listed(struct task_import *m, struct st_str from)
{
    int code = st_lib_begin(m->s);
    if (code != STRATA_OK)
        return code;

    for (size_t i = 0; i < m->of_plan.count && code == STRATA_OK; i++) {
        st_import_add_text(m, m->of_plan.list[i], "imported", from);
        code = st_import_write_if_full(m);
    }

    struct st_record r;
    if (code == STRATA_OK)
        code = st_import_write_record(m, 0, &r);
    st_lib_end(m->s);
    return code;
}

static int retire_plan(struct task_import *m)
{
    int code = list_plan(m, m->plan.name);
    if (code != STRATA_OK || m->of_plan.count == 0)
        return code;

    char from[sizeof ST_IMPORTED_FROM + STRATA_NAME_SIZE_MAX];
    struct st_str name = name_when_retired(m->plan.name);
    (void)snprintf(from, sizeof from, ST_IMPORTED_FROM ST_EARLIER_PLAN "%s:%.*s",
                   m->of_plan.list[0] + 1, (int)name.n, name.p);
    code = rename_listed(m, st_str_of(from));
    for (size_t i = 0; i < m->of_plan.count && m->options.is_guessed; i++)
        add_entity(m, &m->retired, st_str_of(m->of_plan.list[i]));
    m->of_plan.count = 0;
    return code;
}

static int take_over_plan(struct task_import *m)
{
    int code = list_plan(m, m->options.former_name);
    if (code == STRATA_OK)
        code = rename_listed(m, st_str_of(m->from));

    /* A dry run writes no name, so its tasks are those of the former one. */
    if (m->plan.dry_run)
        m->plan.name = m->options.former_name;
    return code;
}

static int take_waiter(void *arg, const strata_task *t)
{
    struct plan_listing *x = arg;
    bool waits = false;
    for (size_t i = 0; i < t->depends_count; i++)
        waits |= st_map_get(&x->of_plan, 0, st_str_of(t->depends[i])) != 0;

    char entity[ST_NUMBERED_SIZE + 1];
    (void)snprintf(entity, sizeof entity, "#%s", t->id);
    if (waits)
        add_entity(x->m, &x->m->waiters, st_str_of(entity));
    return 0;
}

static int list_waiters(struct task_import *m)
{
    struct plan_listing x = {.m = m};
    for (size_t i = 0; i < m->of_plan.count; i++)
        *st_map_at(&x.of_plan, 0, st_str_of(m->of_plan.list[i] + 1)) = 1;

    strata_task_query query = {.size = sizeof query, .view = STRATA_TASKS_UNFINISHED};
    int code = strata_task_each(m->s, &query, take_waiter, &x);
    m->lacks_memory |= !st_map_release(&x.of_plan);
    return code;
}

int st_import_find_plan(struct task_import *m)
{
    int code = m->options.is_new_plan ? retire_plan(m) : STRATA_OK;
    if (code == STRATA_OK && m->options.former_name != NULL)
        code = take_over_plan(m);
    else if (code == STRATA_OK && !m->options.is_new_plan)
        code = list_plan(m, m->plan.name);

    if (code == STRATA_OK && m->options.by_model && m->of_plan.count > 0)
        code = list_waiters(m);
    return code;
}
