/* task_import_match.c - finds the tasks of the plan whose keys have changed with their titles, and the heirs of
 * those whose lines have moved. See engine/merge/task_match.h. */
#include "api/imports/task_import.h"

#include "base/util/text_scan.h"
#include "engine/markdown/task_words.h"
#include "engine/merge/checkboxes.h"
#include "engine/merge/task_match.h"
#include "engine/merge/wording.h"

/* The old tasks are those of the plan, and the new ones its items. */
struct plan_versions {
    struct task_import *m;
    struct st_match_lists lists;
    struct merged_task **old;
    st_import_visitor *visit;
};

/* The outermost heading names the plan, and no section of it. */
static struct st_str section_in(struct st_str headings)
{
    struct st_str section = ST_STR("");
    for ((void)st_take_until(&headings, '\n'); headings.n > 0;)
        section = st_take_until(&headings, '\n');
    return section;
}

static struct st_str home_of_task(struct task_import *m, const struct merged_task *t)
{
    struct st_str parent = t->merge.ours.values[ST_MERGE_PARENT];
    if (m->plan.headings == NULL)
        return ST_STR("");
    if (parent.n > 0)
        return st_import_stored_value(m, parent.p, "title");
    return section_in(
        st_plan_place_of(st_import_stored_value(m, t->entity, ST_IN_PLAN_FIELD)).headings);
}

static struct st_str home_of_item(const struct task_import *m, const struct imported *t)
{
    const struct imported *parent = st_import_parent(m, t);
    if (m->plan.headings == NULL)
        return ST_STR("");
    if (parent != NULL)
        return st_str_of(parent->item->title);
    return section_in(st_str_of(m->plan.headings[t - m->tasks]));
}

static bool has_own_hold(const struct task_import *m, const struct merged_task *t)
{
    bool file_may_lift = !m->options.by_model && !st_task_is_edited(&t->merge, ST_MERGE_STATE);
    bool is_held = t->stage == STRATA_STAGE_HELD && !t->merge.is_running && !file_may_lift;
    return (is_held || t->was_replaced_on_hold) && !m->options.overwrites;
}

static struct st_match_task old_task(struct task_import *m, const struct merged_task *t)
{
    const struct st_task_merge *merge = &t->merge;
    return (struct st_match_task){
        .title = merge->ours.values[ST_MERGE_TITLE],
        .text = merge->ours.values[ST_MERGE_TEXT],
        .home = home_of_task(m, t),
        .stays_single = t->is_retired,
        .is_done = t->stage == STRATA_STAGE_DONE,
        .base_title = merge->base.hashes[ST_MERGE_TITLE],
        .base_text = merge->base.hashes[ST_MERGE_TEXT],
        .base_title_wording = merge->base.wordings[ST_MERGE_TITLE],
        .base_text_wording = merge->base.wordings[ST_MERGE_TEXT],
        .is_frozen = st_import_is_frozen(t),
        .is_last_resort = t->stage == STRATA_STAGE_CANCELLED,
        .is_held = has_own_hold(m, t),
        .has_left = merge->base.has_left || t->is_replaced || t->is_retired,
        .has_heirs = t->heir_count > 0,
    };
}

/* The key is only the step's position in a Markdown plan. */
static bool is_keyed_by_number(const struct task_import *m, const struct imported *t)
{
    struct st_str key = st_str_of(t->item->key);
    struct st_str number = st_step_number(st_str_of(t->item->title));
    bool is_number =
        st_str_equal(st_take_until(&key, ' '), number) && (key.n == 0 || key.p[0] == '#');
    return m->plan.file != NULL && !m->options.by_model && is_number;
}

/* Any other key is an id: the user's word on which task is meant. */
static bool has_made_up_key(const struct task_import *m, const struct imported *t)
{
    bool is_keyed_by_title = st_text_starts(st_str_of(t->item->title), t->item->key);
    bool is_id_in_title = st_word_label(st_str_of(t->item->key)).n == strlen(t->item->key);
    return m->options.by_model || is_keyed_by_number(m, t) ||
           (is_keyed_by_title && !is_id_in_title);
}

/* An id may match another task only if its own task is other work by now. */
static struct st_match_task new_task(const struct task_import *m, const struct imported *t)
{
    bool may_match = has_made_up_key(m, t) || (!t->known && t->key == t->free_key);
    return (struct st_match_task){
        .title = st_str_of(t->item->title),
        .text = st_lib_text(t->item->data, t->item->data_size),
        .home = home_of_item(m, t),
        .is_keyed_by_number = is_keyed_by_number(m, t),
        .stays_single = !may_match || t->known,
        .is_done = st_task_finished(st_task_state_of(st_str_of(t->item->state))),
    };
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
        bool is_of_plan = t->is_of_plan || (t->exists && t->source != NULL) ||
                          (t->is_retired && has_own_hold(m, t));
        if (!is_of_plan || (t->is_group && t->source == NULL && m->options.by_model))
            continue;

        size_t number = ++v->lists.old_count;
        v->old[number - 1] = t;
        v->lists.old[number - 1] = old_task(m, t);
        if (t->keyed_by != NULL)
            v->lists.old[number - 1].keyed = (size_t)(t->keyed_by - m->tasks) + 1;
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

/* Whether the step at this position has changed, so that its words have to tell which task it is. */
static bool may_be_renumbered(const struct task_import *m, const struct imported *t,
                              const struct merged_task *known)
{
    uint64_t title = st_hash_but_ticks(st_str_of(t->item->title));
    return is_keyed_by_number(m, t) && title != known->merge.base.hashes[ST_MERGE_TITLE];
}

static int read_known(struct task_import *m, struct imported *t)
{
    struct merged_task *known;
    int code = st_import_read_task(m, t->entity, &known);
    if (code != STRATA_OK)
        return code;

    bool is_weak =
        known != NULL && known->is_of_plan && t->free_key != NULL && has_made_up_key(m, t);
    bool is_renumbered = is_weak && may_be_renumbered(m, t, known);
    bool has_moved =
        is_weak && !is_renumbered && !st_str_equal(home_of_task(m, known), home_of_item(m, t));
    if (has_moved)
        known->keyed_by = t;

    if (known == NULL || is_renumbered || has_moved || is_other_work(m, t, known)) {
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
    for (size_t i = 0; i < m->retired.count && code == STRATA_OK; i++) {
        code = st_import_read_task(m, m->retired.list[i], &t);
        if (t != NULL)
            t->is_retired = !t->is_of_plan;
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

/* --- heirs and doubles ------------------------------------------------------------------------ */

static void visit_pair(void *arg, size_t old_index, size_t new_index)
{
    const struct plan_versions *v = arg;
    v->visit(v->m, v->old[old_index], v->m->tasks[new_index].task);
}

bool st_import_have_same_home(struct task_import *m, const struct merged_task *old,
                              const struct merged_task *new)
{
    return st_str_equal(home_of_task(m, old), home_of_item(m, new->source));
}

bool st_import_find_heirs(struct task_import *m, st_import_visitor *visit)
{
    struct plan_versions v;
    bool is_listed = list_versions(m, &v);
    v.visit = visit;
    return is_listed && st_tasks_find_heirs(v.lists, visit_pair, &v);
}

bool st_import_find_doubles(struct task_import *m, st_import_visitor *visit)
{
    struct plan_versions v;
    bool is_listed = list_versions(m, &v);
    v.visit = visit;
    return is_listed && st_tasks_find_doubles(v.lists, visit_pair, &v);
}
