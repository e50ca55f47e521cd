/*
 * task_import_merge.c - decides what becomes of each task, with the merge of engine/merge/task_merge.h.
 *
 * An import in which the file wins is the same merge, with the task itself as the base.
 */
#include "api/imports/task_import.h"

#include "api/tasks/operator_guard.h"
#include "engine/markdown/queue_names.h"
#include "engine/merge/checkboxes.h"

/* --- the file's version ----------------------------------------------------------------------- */

static const char *priority_text(int priority)
{
    static const char *const texts[] = {"0", "1", "2", "3", "4"};
    return priority >= 0 && priority <= ST_PRIORITY_MAX ? texts[priority] : NULL;
}

/* A tracker without a name, such as beads, links to issues outside its file as a matter of course. */
static bool resolves_outside(const struct task_import *m, const struct imported *t)
{
    return !t->known || m->plan.name != NULL || m->plan.hold_unknown;
}

static const char *find_target(struct task_import *m, struct imported *t, const char *key)
{
    bool may_resolve = m->is_three_way || resolves_outside(m, t) || *st_import_slot(m, key) != NULL;
    const char *target = may_resolve ? st_import_target_of(m, key) : NULL;
    m->out->unknown += target == NULL && resolves_outside(m, t);
    return target;
}

static const char *find_awaited(struct task_import *m, const char *key)
{
    ST_AUTO(st_view_call_end) struct st_view_call call = st_view_call_begin(NULL, NULL);
    const char *target = st_import_target_of(m, key);
    if (target != NULL)
        return target;

    target = st_import_keep(m, st_queue_missing_link(&call, st_str_of(key))).p;
    m->lacks_memory |= call.code != ST_OK;
    return target;
}

static void read_depends(struct task_import *m, struct imported *t, struct st_task_set *depends)
{
    *depends = (struct st_task_set){st_import_take(m, t->item->link_count, sizeof(char *)), 0};
    for (size_t i = 0; i < t->item->link_count && depends->entities != NULL; i++) {
        const struct strata_task_link *link = &t->item->links[i];
        if (strcmp(link->kind, ST_LINK_AWAITED) == 0)
            depends->entities[depends->count++] = find_awaited(m, link->key);
        if (strcmp(link->kind, "depends") != 0)
            continue;

        const char *target = find_target(m, t, link->key);
        if (target != NULL)
            depends->entities[depends->count++] = target;
        else if (t->unknown == NULL && resolves_outside(m, t))
            t->unknown = link->key;
    }
}

/* A value that the item does not state has no bytes at all. */
static struct st_task_version version_of(struct task_import *m, struct imported *t)
{
    const strata_task_item *item = t->item;
    const char *parent = item->parent != NULL ? find_target(m, t, item->parent) : NULL;
    const char *const texts[ST_MERGE_VALUES] = {
        [ST_MERGE_TITLE] = item->title,
        [ST_MERGE_STATE] = item->state != NULL ? item->state : "",
        [ST_MERGE_PRIORITY] = priority_text(item->priority),
        [ST_MERGE_AGENT] = item->agent,
        [ST_MERGE_CHANNEL] = item->channel,
        [ST_MERGE_NOT_BEFORE] = item->not_before,
        [ST_MERGE_PARENT] = parent,
    };

    struct st_task_version version = {0};
    for (enum st_merge_field f = 0; f < ST_MERGE_VALUES; f++)
        if (texts[f] != NULL)
            version.values[f] = st_import_normal_value(m, f, st_str_of(texts[f]));
    if (item->data_size > 0)
        version.values[ST_MERGE_TEXT] = st_lib_text(item->data, item->data_size);
    if (item->imported_size > 0)
        version.values[ST_MERGE_TRACKER] = st_lib_text(item->imported, item->imported_size);

    /* What a task waits for may be unfinished, though the workspace does not know it. */
    read_depends(m, t, &version.depends);
    if (m->plan.hold_unknown && t->unknown != NULL &&
        st_task_version_state(&version) == ST_TASK_OPEN)
        version.values[ST_MERGE_STATE] = ST_STR("held");
    return version;
}

/* --- the base --------------------------------------------------------------------------------- */

static void make_base_ours(struct st_task_merge *merge, enum st_merge_field field)
{
    st_task_base_set(&merge->base, field, merge->ours.values[field]);
}

/* The public functions never assign or move a known task, and remove dependencies only with `keep_started`. */
static void limit_to_public_import(struct task_import *m, struct merged_task *t)
{
    struct st_task_merge *merge = &t->merge;
    merge->theirs.values[ST_MERGE_AGENT] = merge->ours.values[ST_MERGE_AGENT];
    merge->theirs.values[ST_MERGE_CHANNEL] = merge->ours.values[ST_MERGE_CHANNEL];
    if (merge->ours.values[ST_MERGE_PARENT].n > 0)
        merge->theirs.values[ST_MERGE_PARENT] = merge->ours.values[ST_MERGE_PARENT];
    if (m->plan.keep_started && t->has_begun)
        merge->theirs = merge->ours;
}

/* What the file does not state stays. It does state the order among its own tasks. */
static void let_file_win(struct task_import *m, struct merged_task *t)
{
    struct st_task_merge *merge = &t->merge;
    merge->overwrites = true;
    for (enum st_merge_field f = 0; f < ST_MERGE_VALUES; f++) {
        bool is_stated = merge->theirs.values[f].p != NULL;
        if (is_stated || (f == ST_MERGE_TEXT && m->is_three_way))
            make_base_ours(merge, f);
        else
            merge->base.hashes[f] = 0;
    }

    struct st_task_set ours = merge->ours.depends;
    struct st_task_set earlier = merge->base.depends;
    struct st_task_set *base = &merge->base.depends;
    merge->base.has_added_order = false;
    bool removes = m->is_three_way || m->plan.keep_started;
    *base = (struct st_task_set){st_import_take(m, ours.count, sizeof(char *)), 0};
    for (size_t i = 0; i < ours.count && base->entities != NULL && removes; i++) {
        const struct merged_task *on = st_import_task_at(m, ours.entities[i]);
        bool is_awaited = st_text_starts(st_str_of(ours.entities[i]), ST_MISSING_LINK) &&
                          st_task_set_has(earlier, ours.entities[i]);
        if (is_awaited || (on != NULL && on->source != NULL))
            base->entities[base->count++] = ours.entities[i];
    }
}

/* A model tends to forget a task that has begun, though the others still build on its work. */
static void keep_begun_depends(struct task_import *m, struct st_task_merge *merge)
{
    struct st_task_set *theirs = &merge->theirs.depends;
    struct st_task_set base = merge->base.depends;
    struct st_task_set more = {st_import_take(m, theirs->count + base.count, sizeof(char *)), 0};
    if (more.entities == NULL)
        return;

    for (; more.count < theirs->count; more.count++)
        more.entities[more.count] = theirs->entities[more.count];
    for (size_t i = 0; i < base.count; i++) {
        const struct merged_task *on = st_import_task_at(m, base.entities[i]);
        if (on != NULL && st_import_is_frozen(on) && !st_task_set_has(*theirs, base.entities[i]))
            more.entities[more.count++] = base.entities[i];
    }
    *theirs = more;
}

/* A proposal has no states, so only the boxes in a task's lines tell that someone has done it by hand. */
static bool is_ticked_off(struct task_import *m, const struct merged_task *t, struct st_str lines)
{
    if (st_import_is_frozen(t) || st_import_is_settled(&t->merge.ours) || t->is_undone)
        return false;

    struct st_map boxes = {0};
    st_boxes_note(&boxes, lines);
    bool is_finished = st_boxes_finish(&boxes, t->merge.ours.values[ST_MERGE_TEXT]);
    m->lacks_memory |= !st_map_release(&boxes);
    return is_finished;
}

static bool has_open_box(struct st_str text)
{
    for (struct st_str line; st_line_next(&text, &line);)
        if (st_line_checkbox(line) == ST_CHECKBOX_OPEN)
            return true;
    return false;
}

static void prepare(struct task_import *m, struct merged_task *t)
{
    struct st_task_merge *merge = &t->merge;
    merge->by_model = m->options.by_model && !m->options.overwrites;
    merge->keeps_split = m->options.keeps_split;
    merge->adds_order = m->options.adds_order;
    merge->theirs = version_of(m, t->source);
    if (!t->exists)
        return;

    if (!m->is_three_way)
        limit_to_public_import(m, t);
    if (!m->is_three_way || m->options.overwrites)
        let_file_win(m, t);

    if (merge->by_model)
        keep_begun_depends(m, merge);

    struct st_str lines = merge->theirs.values[ST_MERGE_TEXT];
    if (merge->by_model && !has_open_box(lines) && is_ticked_off(m, t, lines))
        merge->theirs.values[ST_MERGE_STATE] = ST_STR("done");

    /* An import has read these from marks in the text, which a proposal leaves as text. */
    for (enum st_merge_field f = ST_MERGE_PRIORITY; f < ST_MERGE_VALUES; f++)
        if (merge->by_model && !t->is_planned && merge->theirs.values[f].n == 0)
            merge->base.hashes[f] = 0;

    /* If a model forgets the channel, the task must not lose its rules. */
    if (merge->by_model && merge->theirs.values[ST_MERGE_CHANNEL].n == 0)
        merge->base.hashes[ST_MERGE_CHANNEL] = 0;
}

/* --- states that the file must not change ----------------------------------------------------- */

static bool has_same_title(const struct merged_task *t)
{
    return st_str_equal(t->merge.ours.values[ST_MERGE_TITLE],
                        t->merge.theirs.values[ST_MERGE_TITLE]);
}

/* The box is older than the operator's undo. So it neither revives a dropped task, nor ends one that has to be
 * done again. */
static bool keeps_its_undo(const struct merged_task *t)
{
    bool is_dropped = t->stage == STRATA_STAGE_CANCELLED || t->stage == STRATA_STAGE_HELD;
    bool is_ticked = st_task_version_state(&t->merge.theirs) == ST_TASK_DONE;
    return t->is_undone && has_same_title(t) && (is_dropped || is_ticked);
}

/* The file may be older than the work. So an open box says nothing against work that was submitted under a
 * landing rule. */
static bool keeps_its_work(struct task_import *m, const struct merged_task *t)
{
    bool is_submitted = t->stage == STRATA_STAGE_REVIEW || t->stage == STRATA_STAGE_LANDING ||
                        t->stage == STRATA_STAGE_DONE;
    if (st_task_version_state(&t->merge.theirs) != ST_TASK_OPEN || !is_submitted ||
        !has_same_title(t))
        return false;

    return st_import_stored_value(m, t->entity, "work_tree").n > 0 ||
           st_import_stored_value(m, t->entity, "no_code").n > 0;
}

/* A word in a file is no evidence that the work has landed. But a group is done by its subtasks. */
static bool skips_landing(const struct merged_task *t)
{
    bool ends_by_parts = t->is_group && t->has_parts;
    return t->must_land && !ends_by_parts &&
           st_task_version_state(&t->merge.result) == ST_TASK_DONE;
}

/* Only an operator knows which side is right, so no agent may start before that decision. */
static void hold_for_decision(struct task_import *m, struct merged_task *t, const char *reason)
{
    t->merge.result.values[ST_MERGE_STATE] = ST_STR("held");
    t->reason = st_import_keep(m, st_str_of(reason));
    t->awaits_decision = true;
}

static void hold_unlanded(struct task_import *m, struct merged_task *t)
{
    char reason[ST_NUMBERED_SIZE + 128];
    (void)snprintf(reason, sizeof reason,
                   "the file has it as done, but Strata has landed no work of it; if it needs "
                   "none, run `strata done %s --no-code`",
                   t->entity + 1);
    hold_for_decision(m, t, reason);
    t->merge.overwritten &= ~ST_MERGE_BIT(ST_MERGE_STATE);
}

static int check_state(struct task_import *m, struct merged_task *t)
{
    strata_task is = {.depends_count = 0};
    st_arena_reset(&m->s->arena);
    int code = st_task_code(m->s, st_task_fill(m->s, st_str_of(t->entity), &is));
    if (code != STRATA_OK)
        return code;

    const char *state = t->merge.result.values[ST_MERGE_STATE].p;
    const char *awaited = st_person_awaited(m->s, t->entity, &is, state);
    bool may_be_held = !t->merge.is_running && t->stage != STRATA_STAGE_CANCELLED;
    if (awaited == NULL && skips_landing(t) && !may_be_held)
        awaited = "work that has landed";

    t->merge.keeps_state = keeps_its_undo(t) || keeps_its_work(m, t) || awaited != NULL;
    if (!t->merge.keeps_state && skips_landing(t))
        hold_unlanded(m, t);
    if (m->options.is_silent)
        return STRATA_OK;

    if (keeps_its_undo(t))
        st_lib_notice(m->s, "task %s keeps its state, because an operator has undone it",
                      t->entity + 1);
    else if (awaited != NULL)
        st_lib_notice(m->s, "task %s keeps its state, because it needs %s", t->entity + 1, awaited);
    return STRATA_OK;
}

/* --- one task --------------------------------------------------------------------------------- */

/* The search for cycles in the file did not see the dependencies that lead out of it. */
static int check_outside(struct task_import *m, const struct merged_task *t)
{
    const struct st_task_set *depends = &t->merge.result.depends;
    int code = STRATA_OK;
    for (size_t i = 0; i < t->merge.file_depends_count && code == STRATA_OK; i++) {
        const struct merged_task *on = st_import_task_at(m, depends->entities[i]);
        bool is_outside = on == NULL || on->source == NULL;
        if (is_outside && !st_task_set_has(t->merge.ours.depends, depends->entities[i]))
            code = st_task_may_precede(m->s, (struct st_moment){depends->entities[i], true},
                                       (struct st_moment){t->entity, false});
    }
    return code;
}

/* A task that a proposal has cancelled comes back as it was. */
static void revive(struct merged_task *t)
{
    struct st_str *state = &t->merge.result.values[ST_MERGE_STATE];
    *state = t->merge.theirs.values[ST_MERGE_STATE];
    if (t->was_replaced_on_hold && state->n == 0)
        *state = ST_STR("held");
    t->merge.overwritten &= ~ST_MERGE_BIT(ST_MERGE_STATE);
}

/* The edit in Strata may be a correction that the agent needs, and now only the history has it. */
static void hold_if_overwritten(struct task_import *m, struct merged_task *t)
{
    unsigned instructions = ST_MERGE_BIT(ST_MERGE_TITLE) | ST_MERGE_BIT(ST_MERGE_TEXT);
    bool may_start =
        st_task_version_state(&t->merge.result) == ST_TASK_OPEN && !t->merge.is_running;
    if (may_start && (t->merge.overwritten & instructions) != 0)
        hold_for_decision(m, t, "the file has replaced an edit of its title or text");
}

static int merge_task(struct task_import *m, struct merged_task *t)
{
    struct st_task_merge *merge = &t->merge;
    if (!st_task_merge(merge, &m->texts))
        return st_lib_no_memory(m->s);
    if (!t->exists)
        return STRATA_OK;

    int code = STRATA_OK;
    if (t->is_replaced && m->is_three_way)
        revive(t);
    else if (!st_str_equal(merge->result.values[ST_MERGE_STATE],
                           merge->ours.values[ST_MERGE_STATE]))
        code = check_state(m, t);

    if (code == STRATA_OK && merge->keeps_state && !st_task_merge(merge, &m->texts))
        return st_lib_no_memory(m->s);

    hold_if_overwritten(m, t);
    return code == STRATA_OK ? check_outside(m, t) : code;
}

/* --- groups ----------------------------------------------------------------------------------- */

static void discount_part(const struct task_import *m, const struct merged_task *part)
{
    const struct st_task_version *ours = &part->merge.ours;
    struct merged_task *group = st_import_task_at(m, ours->values[ST_MERGE_PARENT].p);
    if (group != NULL && group->open_parts > 0 && !st_import_is_settled(ours))
        group->open_parts--;
}

/* The file may take back a group that it has made. But an unfinished part that the file lacks would then no longer
 * wait for what its group waits for, so the group stays. A model's answer is no reason either. Under a landing rule,
 * a plain task cannot be done without work, so a group that the file has closed stays too. */
static bool loses_group(const struct task_import *m, const struct merged_task *t)
{
    bool is_taken_back = t->merge.base.is_group && !st_import_is_group(t->source->item);
    bool is_closed = st_task_version_state(&t->merge.theirs) == ST_TASK_DONE;
    if (t->must_land && is_closed)
        return false;
    return t->is_group && is_taken_back && t->open_parts == 0 && !m->options.by_model;
}

static bool is_group(const struct imported *t)
{
    bool stays_group = t->task->is_group && !t->task->is_ungrouped_now;
    return t->has_parts && (st_import_is_group(t->item) || stays_group);
}

static void tell_groups(const struct task_import *m, const struct imported *part)
{
    const struct st_task_merge *merge = &part->task->merge;
    if (st_import_is_settled(&merge->result))
        return;

    struct imported *group = st_import_parent(m, part);
    for (size_t depth = 0; group != NULL && depth < ST_GROUP_DEPTH_MAX; depth++) {
        group->has_open_part = true;
        group->has_undone_part |= part->task->is_undone && st_import_is_settled(&merge->theirs);
        group = st_import_parent(m, group);
    }
}

/* A group ends with its parts, so neither side's word on that counts against theirs. */
static void follow_parts(struct imported *group)
{
    struct st_task_merge *merge = &group->task->merge;
    bool awaits_landing = group->task->must_land && group->has_open_part;
    bool awaits_part = group->has_undone_part || awaits_landing;
    if (awaits_part && st_task_version_state(&merge->theirs) == ST_TASK_DONE)
        merge->theirs.values[ST_MERGE_STATE] = ST_STR("");
    if (st_task_version_state(&merge->theirs) != ST_TASK_OPEN)
        return;

    if (!group->has_open_part)
        merge->keeps_state = st_import_is_settled(&merge->ours);
    else if (st_task_version_state(&merge->ours) == ST_TASK_DONE)
        make_base_ours(merge, ST_MERGE_STATE);
}

/* The group whose channel the task has after the import, as after `add` and `update`; or NULL. */
static const struct imported *group_to_follow(const struct task_import *m, const struct imported *t)
{
    const struct imported *group = st_import_parent(m, t);
    const struct st_task_merge *merge = &t->task->merge;
    if (group == NULL || !is_group(group) || merge->theirs.values[ST_MERGE_CHANNEL].n > 0)
        return NULL;

    bool was_in_same = st_str_equal(merge->ours.values[ST_MERGE_CHANNEL],
                                    group->task->merge.ours.values[ST_MERGE_CHANNEL]);
    return !t->task->exists || was_in_same ? group : NULL;
}

static void follow_channel(const struct task_import *m, struct imported *t)
{
    const struct imported *top = t;
    for (size_t depth = 0; depth < ST_GROUP_DEPTH_MAX && group_to_follow(m, top) != NULL; depth++)
        top = group_to_follow(m, top);
    t->task->merge.result.values[ST_MERGE_CHANNEL] =
        top->task->merge.result.values[ST_MERGE_CHANNEL];
}

/* --- all tasks -------------------------------------------------------------------------------- */

/* The model is told to leave out what is ticked. */
static int end_replaced(struct task_import *m, struct merged_task *t)
{
    bool stays = t->is_group || t->merge.is_running || st_import_is_settled(&t->merge.ours);
    if (!t->is_of_plan || t->source != NULL || stays)
        return STRATA_OK;

    struct st_str *state = &t->merge.result.values[ST_MERGE_STATE];
    t->is_cancelled_now = !is_ticked_off(m, t, m->options.left_out);
    *state = t->is_cancelled_now ? ST_STR("cancelled") : ST_STR("done");
    int code = t->is_cancelled_now ? STRATA_OK : check_state(m, t);
    if (t->merge.keeps_state)
        *state = t->merge.ours.values[ST_MERGE_STATE];
    return code;
}

int st_import_merge(struct task_import *m)
{
    struct imported *end = m->tasks + m->count;
    for (struct imported *t = m->tasks; t < end; t++) {
        t->task = t->known ? t->task : st_import_new_task(m, t->entity);
        if (t->task == NULL)
            return st_lib_no_memory(m->s);
        t->task->source = t;
        discount_part(m, t->task);
    }

    int code = STRATA_OK;
    for (struct imported *t = m->tasks; t < end && code == STRATA_OK; t++) {
        prepare(m, t->task);
        t->task->is_ungrouped_now = loses_group(m, t->task);
        if (is_group(t))
            continue;

        code = merge_task(m, t->task);
        tell_groups(m, t);
    }

    for (struct imported *t = m->tasks; t < end && code == STRATA_OK; t++) {
        if (!is_group(t))
            continue;

        follow_parts(t);
        code = merge_task(m, t->task);
    }

    for (struct imported *t = m->tasks; t < end && m->is_three_way && code == STRATA_OK; t++)
        follow_channel(m, t);

    for (size_t i = 0; i < m->merged_count && m->options.by_model && code == STRATA_OK; i++)
        code = end_replaced(m, m->merged[i]);
    return code;
}
