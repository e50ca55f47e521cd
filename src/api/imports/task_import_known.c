/*
 * task_import_known.c - what an import changes in the tasks that the workspace has already.
 *
 * It writes only what differs. A file may be older than the work, so some tasks keep their state.
 */
#include "api/imports/task_import.h"

#include "api/tasks/operator_guard.h"

static bool state_differs(const struct imported *task, const strata_task *is, bool is_open)
{
    struct st_str state = st_str_of(task->state);
    if (st_task_state_of(state) != ST_TASK_OPEN)
        return is_open || !st_str_equal(state, st_str_of(is->state));
    /* A group without open parts would only end again. */
    return !is_open && !(is->group && is->finished && task->open_parts == 0);
}

static void change_time(struct task_import *m, size_t i, const strata_task *is)
{
    struct st_str text = st_str_of(m->tasks[i].item->not_before);
    uint64_t ms = 0;
    if (text.p != NULL && (text.n == 0 || st_time_parse(text, &ms)) && ms != is->not_before_ms)
        m->ops[m->op_count++] = st_task_op(text.n > 0 ? ST_OP_SET : ST_OP_UNSET, m->tasks[i].entity,
                                           "not_before", text);
}

static void count_surprise(struct surprise *all, const struct imported *task)
{
    if (all->count++ == 0)
        all->first = task;
}

/* A dependency out of the import was not part of the search for cycles. */
static int check_outside(struct task_import *m, const struct imported *t, const char *target)
{
    return st_task_may_precede(m->s, (struct st_moment){target, true},
                               (struct st_moment){t->entity, false});
}

/* Adds the dependencies that a known task lacks. `has` maps the names of the others to 1. */
static int add_dependencies(struct task_import *m, size_t i, const struct st_map *has, bool *added)
{
    struct imported *t = &m->tasks[i];
    char room[ST_NUMBERED_SIZE + 1];
    int code = STRATA_OK;

    for (size_t k = 0; k < t->item->link_count && code == STRATA_OK; k++) {
        const struct strata_task_link *link = &t->item->links[k];
        bool outside = m->plan.name != NULL || m->plan.hold_unknown;
        if (strcmp(link->kind, "depends") != 0 ||
            (st_import_dependency(m, link) == NULL && !outside))
            continue;

        const char *target = st_import_target_of(m, link->key, room);
        if (target != NULL && st_map_get(has, 0, st_str_of(target + 1)) != 0)
            continue;
        if (target == room)
            code = check_outside(m, t, target);
        if (code == STRATA_OK)
            st_import_add_link(m, i, ST_OP_ADD, "depends", link->key);
        *added |= target != NULL;
        if (code == STRATA_OK)
            code = st_import_write_if_full(m);
    }
    return code;
}

/* An undo removes `landed`, and the task's next landing writes it again. */
static bool is_undone(const struct imported *t, const strata_task *was)
{
    return strata_task_value(was, "undone")[0] != '\0' &&
           strata_task_value(was, "landed")[0] == '\0' && strcmp(was->title, t->item->title) == 0;
}

/* The box is older than the person's undo. So it neither revives a dropped task, nor ends one that has to be
 * done again. */
static bool keeps_its_undo(const struct imported *t, const strata_task *was)
{
    enum st_task_state in_file = st_task_state_of(st_str_of(t->state));
    bool is_dropped =
        st_task_is(was, ST_TASK_CANCELLED) || strata_task_stage(was) == STRATA_STAGE_HELD;
    return is_undone(t, was) && (is_dropped || in_file == ST_TASK_DONE);
}

/* Nobody ticks the boxes of a plan while its tasks land. So an open box says nothing against work that
 * was handed in under a rule of landing, unless the key now stands for another task. */
static bool keeps_its_work(struct task_import *m, size_t i, const strata_task *was)
{
    const struct imported *t = &m->tasks[i];
    bool file_says_open = t->state == NULL || st_task_state_of(st_str_of(t->state)) == ST_TASK_OPEN;
    bool is_handed_in = st_task_is_handed_in(was) || st_task_is(was, ST_TASK_DONE);
    if (file_says_open && keeps_its_undo(t, was))
        return true;
    if (!file_says_open || !is_handed_in || strcmp(was->title, t->item->title) != 0)
        return false;

    struct st_attribute a;
    struct st_str tree = {0}, no_code = {0};
    (void)st_task_shown(m->s, t->entity, "work_tree", &tree, &a);
    (void)st_task_shown(m->s, t->entity, "no_code", &no_code, &a);
    return tree.n > 0 || no_code.n > 0;
}

static bool has_to_wait(struct task_import *m, size_t i, const strata_task *was, const char *state)
{
    if (keeps_its_undo(&m->tasks[i], was)) {
        st_lib_notice(m->s, "task %s keeps its state, because a person has undone it", was->id);
        return true;
    }

    const char *awaited = st_person_awaited(m->s, m->tasks[i].entity, was, state);
    if (awaited != NULL)
        st_lib_notice(m->s, "task %s keeps its state, because it needs %s", was->id, awaited);
    return awaited != NULL;
}

/* Adds only the fields that differ. */
static void change_fields(struct task_import *m, size_t i, const strata_task *was, bool is_open)
{
    const strata_task_item *t = m->tasks[i].item;
    const char *state = m->tasks[i].state != NULL ? m->tasks[i].state : "open";
    const char *priority = st_import_priority_text(t->priority);
    change_time(m, i, was);
    if (st_import_is_group(t) && !was->group)
        st_import_add_text(m, i, "group", ST_STR("yes"));
    if (strcmp(was->title, t->title) != 0) {
        st_import_add_text(m, i, "title", st_str_of(t->title));
        count_surprise(&m->renamed, &m->tasks[i]);
    }
    if (priority != NULL && was->priority != t->priority)
        st_import_add_text(m, i, "priority", st_str_of(priority));
    if (state_differs(&m->tasks[i], was, is_open) && !keeps_its_work(m, i, was) &&
        !has_to_wait(m, i, was, state)) {
        st_import_add_text(m, i, "state", st_str_of(state));
        if (was->finished && !st_task_finished(st_task_state_of(st_str_of(state))))
            count_surprise(&m->reopened, &m->tasks[i]);
    }
    if (!st_str_equal(st_lib_text(t->data, t->data_size), st_lib_text(was->data, was->data_size)))
        st_import_add_text(m, i, "data", (struct st_str){t->data, t->data_size});
    if (!st_str_equal(st_lib_text(t->imported, t->imported_size),
                      st_lib_text(was->imported, was->imported_size)))
        st_import_add_text(m, i, "beads", (struct st_str){t->imported, t->imported_size});
    if (t->parent != NULL && was->parent[0] == '\0' && *st_import_slot(m, t->parent) != NULL)
        st_import_add_link(m, i, ST_OP_SET, "parent", t->parent);
}

/* Reads a known task into the handle's arena. */
static int read_known(struct task_import *m, size_t i, strata_task *was, struct st_task *summary)
{
    st_arena_reset(&m->s->arena);
    enum st_code code = st_task_fill(m->s, st_str_of(m->tasks[i].entity), was);
    if (code == ST_OK)
        code = st_task_summary(m->s, m->tasks[i].entity, summary);
    return st_task_code(m->s, code);
}

static struct imported *group_of(struct task_import *m, const struct imported *t)
{
    return t->item->parent != NULL ? *st_import_slot(m, t->item->parent) : NULL;
}

/* A part that stays done is no reason to open its groups, which nothing would end again. */
static int discount_landed_part(struct task_import *m, size_t i)
{
    struct imported *group = group_of(m, &m->tasks[i]);
    if (group == NULL || !m->tasks[i].known)
        return STRATA_OK;

    struct st_task summary;
    strata_task was = {.depends_count = 0};
    int code = read_known(m, i, &was, &summary);
    if (code != STRATA_OK || !was.finished || was.group || !keeps_its_work(m, i, &was))
        return code;

    for (; group != NULL && group->open_parts > 0; group = group_of(m, group)) {
        group->open_parts--;
        bool was_counted = !st_task_finished(st_task_state_of(st_str_of(group->state)));
        if (group->open_parts > 0 || !was_counted)
            break;
    }
    return STRATA_OK;
}

/* A ticked part that is undone is not finished, so its groups are not done either. */
static int count_undone_part(struct task_import *m, size_t i)
{
    const struct imported *part = &m->tasks[i];
    struct imported *group = group_of(m, part);
    if (group == NULL || !part->known ||
        !st_task_finished(st_task_state_of(st_str_of(part->state))))
        return STRATA_OK;

    struct st_task summary;
    strata_task was = {.depends_count = 0};
    int code = read_known(m, i, &was, &summary);
    if (code != STRATA_OK || was.finished || !keeps_its_undo(part, &was))
        return code;

    for (; group != NULL; group = group_of(m, group)) {
        group->open_parts++;
        if (st_task_state_of(st_str_of(group->state)) != ST_TASK_DONE)
            break;
        group->state = NULL;
    }
    return STRATA_OK;
}

static bool has_begun(const strata_task *was, const struct st_task *summary)
{
    bool in_progress = summary->state == ST_TASK_HELD &&
                       st_hold_named(st_str_of(was->state)) == ST_HOLD_IN_PROGRESS;
    bool was_tried = was->checkpoint_size > 0 || was->retries > 0;
    bool is_asking = strata_task_stage(was) == STRATA_STAGE_ASKING;
    bool is_recurring = strata_task_stage(was) == STRATA_STAGE_RECURRING;
    return was->finished || st_task_is_handed_in(was) || was->holder[0] != '\0' || in_progress ||
           was_tried || is_asking || is_recurring;
}

/* A new order may reverse the old one. With both, the tasks would wait for each other for ever. */
static int drop_dependencies(struct task_import *m, size_t i, const strata_task *was, bool *dropped)
{
    const strata_task_item *item = m->tasks[i].item;
    struct st_map named = {.count = 0};
    for (size_t k = 0; k < item->link_count; k++) {
        const struct imported *on = st_import_dependency(m, &item->links[k]);
        if (on != NULL)
            *st_map_at(&named, 0, st_str_of(on->entity + 1)) = 1;
    }

    int code = named.failed ? st_lib_fail(m->s, ST_NO_MEMORY, "out of memory") : STRATA_OK;
    for (size_t k = 0; k < was->depends_count && code == STRATA_OK; k++) {
        struct st_str id = st_str_of(was->depends[k]);
        size_t number = st_map_get(&m->by_id, 0, id);
        if (number == 0 || st_map_get(&named, 0, id) != 0)
            continue;

        st_import_add_link(m, i, ST_OP_REMOVE, "depends", m->tasks[number - 1].item->key);
        *dropped = true;
        code = st_import_write_if_full(m);
    }

    (void)st_map_release(&named);
    return code;
}

int st_import_add_changes(struct task_import *m, size_t i, bool *changed)
{
    struct st_map has = {.count = 0};
    struct st_task summary = {.state = ST_TASK_OPEN};
    strata_task was = {.depends_count = 0};
    int code = read_known(m, i, &was, &summary);
    if (code != STRATA_OK)
        return code;

    if (m->plan.keep_started && has_begun(&was, &summary)) {
        m->tasks[i].has_begun = true;
        m->tasks[i].state =
            summary.state == ST_TASK_OPEN ? NULL : st_arena_text(&m->texts, st_str_of(was.state));
        return STRATA_OK;
    }
    if (m->plan.keep_started)
        code = drop_dependencies(m, i, &was, changed);
    if (code != STRATA_OK)
        return code;

    for (size_t k = 0; k < was.depends_count; k++)
        *st_map_at(&has, 0, st_str_of(was.depends[k])) = 1;
    code = add_dependencies(m, i, &has, changed);
    if (!st_map_release(&has))
        return st_lib_fail(m->s, ST_NO_MEMORY, "out of memory");
    if (code != STRATA_OK)
        return code;

    size_t before = m->op_count;
    st_import_hold_if_unknown(m, &m->tasks[i]);
    change_fields(m, i, &was, summary.state == ST_TASK_OPEN);
    *changed |= m->op_count > before;
    m->changes_known_task |= m->op_count > before;

    if (m->tasks[i].takes_name)
        st_import_add_text(m, i, "imported", st_str_of(m->from));
    return STRATA_OK;
}

static int list_known(struct task_import *m)
{
    for (size_t i = 0; i < m->count; i++)
        if (m->tasks[i].known)
            *st_map_at(&m->by_id, 0, st_str_of(m->tasks[i].entity + 1)) = i + 1;
    return m->by_id.failed ? st_lib_fail(m->s, ST_NO_MEMORY, "out of memory") : STRATA_OK;
}

int st_import_survey_known(struct task_import *m)
{
    int code = m->plan.keep_started ? list_known(m) : STRATA_OK;
    for (size_t i = 0; i < m->count && code == STRATA_OK; i++)
        code = count_undone_part(m, i);
    for (size_t i = 0; i < m->count && code == STRATA_OK; i++)
        code = discount_landed_part(m, i);
    return code;
}
