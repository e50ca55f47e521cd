/* task_import_match.c - finds the tasks of the plan whose keys have changed with their titles, and the heirs of
 * those whose lines have moved. See engine/merge/task_match.h. */
#include "api/imports/task_import.h"

#include "base/util/text_scan.h"
#include "engine/merge/checkboxes.h"
#include "engine/merge/task_match.h"

/* The old tasks are those of the plan, and the new ones its items. */
struct plan_versions {
    struct task_import *m;
    struct st_match_lists lists;
    struct merged_task **old;
    void (*visit)(struct task_import *m, struct merged_task *from, struct merged_task *heir);
};

static struct st_match_task old_task(const struct merged_task *t)
{
    const struct st_task_merge *merge = &t->merge;
    return (struct st_match_task){
        .title = merge->ours.values[ST_MERGE_TITLE],
        .text = merge->ours.values[ST_MERGE_TEXT],
        .base_title = merge->base.hashes[ST_MERGE_TITLE],
        .base_text = merge->base.hashes[ST_MERGE_TEXT],
        .is_frozen = st_import_is_frozen(t),
        .is_last_resort = t->stage == STRATA_STAGE_CANCELLED,
    };
}

/* An id in the file is the user's word on which task is meant, unless the id's task is another one by now. */
static struct st_match_task new_task(const struct task_import *m, const struct imported *t)
{
    bool is_keyed_by_title = st_text_starts(st_str_of(t->item->title), t->item->key);
    bool may_match = m->options.by_model || is_keyed_by_title || t->key == t->free_key;
    return (struct st_match_task){.title = st_str_of(t->item->title),
                                  .text = st_lib_text(t->item->data, t->item->data_size),
                                  .stays_single = !may_match || t->known};
}

static bool list_versions(struct task_import *m, struct plan_versions *v)
{
    *v = (struct plan_versions){.m = m, .lists.by_model = m->options.by_model};
    v->old = st_import_take(m, m->merged_count, sizeof(struct merged_task *));
    v->lists.old = st_import_take(m, m->merged_count, sizeof *v->lists.old);
    v->lists.new = st_import_take(m, m->count, sizeof *v->lists.new);
    if (m->lacks_memory)
        return false;

    for (; v->lists.new_count < m->count; v->lists.new_count++)
        v->lists.new[v->lists.new_count] = new_task(m, &m->tasks[v->lists.new_count]);

    for (size_t i = 0; i < m->merged_count; i++) {
        struct merged_task *t = m->merged[i];
        bool is_of_plan = t->is_of_plan || (t->exists && t->source != NULL);
        if (!is_of_plan || (t->is_group && t->source == NULL && m->options.by_model))
            continue;

        size_t number = ++v->lists.old_count;
        v->old[number - 1] = t;
        v->lists.old[number - 1] = old_task(t);
        if (t->source != NULL) {
            size_t index = (size_t)(t->source - m->tasks);
            v->lists.old[number - 1].partner = index + 1;
            v->lists.new[index].partner = number;
        }
    }
    return true;
}

/* --- the same task ---------------------------------------------------------------------------- */

/* A done task takes no new text. So if its id now stands for other work, that work needs a task of its own. */
static bool is_other_work(const struct task_import *m, const struct imported *t,
                          const struct merged_task *known)
{
    struct st_str title = st_str_of(t->item->title);
    bool is_open = !st_task_finished(st_task_state_of(st_str_of(t->item->state)));
    bool has_new_title = st_hash_but_ticks(title) != known->merge.base.hashes[ST_MERGE_TITLE] &&
                         !st_titles_resemble(title, known->merge.ours.values[ST_MERGE_TITLE]);
    bool may_part = m->is_three_way && !m->options.overwrites && !m->options.by_model;
    return may_part && t->free_key != NULL && known->stage == STRATA_STAGE_DONE && is_open &&
           has_new_title;
}

static int read_known(struct task_import *m, struct imported *t)
{
    struct merged_task *known;
    int code = st_import_read_task(m, t->entity, &known);
    if (code != STRATA_OK)
        return code;

    if (known == NULL || is_other_work(m, t, known)) {
        t->known = false;
        t->key = t->free_key != NULL ? t->free_key : t->key;
    } else {
        t->task = known;
        known->source = t;
    }
    return STRATA_OK;
}

static int read_all(struct task_import *m)
{
    int code = STRATA_OK;
    struct merged_task *t;
    for (size_t i = 0; i < m->of_plan.count && code == STRATA_OK; i++) {
        code = st_import_read_task(m, m->of_plan.list[i], &t);
        if (t != NULL)
            t->is_of_plan = !t->is_duplicate;
    }
    for (size_t i = 0; i < m->waiters.count && code == STRATA_OK; i++)
        code = st_import_read_task(m, m->waiters.list[i], &t);
    for (size_t i = 0; i < m->count && code == STRATA_OK; i++)
        if (m->tasks[i].known)
            code = read_known(m, &m->tasks[i]);
    return code;
}

int st_import_match_lines(struct task_import *m)
{
    int code = read_all(m);
    if (code != STRATA_OK || m->of_plan.count == 0)
        return code;

    struct plan_versions v;
    if (!list_versions(m, &v) || !st_tasks_match(v.lists))
        return st_lib_no_memory(m->s);

    for (size_t i = 0; i < m->count; i++) {
        struct imported *t = &m->tasks[i];
        if (t->known || v.lists.new[i].partner == 0)
            continue;

        t->task = v.old[v.lists.new[i].partner - 1];
        t->task->source = t;
        t->known = true;
        t->key = t->task->key;
        (void)snprintf(t->entity, sizeof t->entity, "%s", t->task->entity);
    }
    return STRATA_OK;
}

/* --- heirs ------------------------------------------------------------------------------------ */

static void visit_heir(void *arg, size_t old_index, size_t new_index)
{
    const struct plan_versions *v = arg;
    v->visit(v->m, v->old[old_index], v->m->tasks[new_index].task);
}

bool st_import_find_heirs(struct task_import *m,
                          void (*visit)(struct task_import *m, struct merged_task *from,
                                        struct merged_task *heir))
{
    struct plan_versions v;
    if (!list_versions(m, &v))
        return false;

    v.visit = visit;
    return st_tasks_find_heirs(v.lists, visit_heir, &v);
}
