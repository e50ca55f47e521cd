/*
 * task_apply.c - keeps the rows of task.h up to date with the facts.
 *
 * A record's operations on one task are adjacent. Each of them only notes which attribute changed,
 * and updates the rows of dependencies. When another task follows, or the record ends, the task is
 * closed: its summary is updated, and its rows in the lists move accordingly. If that settles or
 * unsettles the task, the counts of its dependents and its parent change. A group passes on to its
 * parts whether it holds them up. The change spreads no further, because waiting does not affect
 * whether a task is settled. Last, the tasks that share a key with a changed one follow (task_same_key.h).
 */
#include "engine/causal/stage.h"
#include "engine/causal/task_fields.h"
#include "engine/causal/task_same_key.h"
#include "engine/core/state_internal.h"

_Static_assert(ST_TASK_FIELDS_WITH_CONSTANT <= 32, "st_task_site has one bit for each constant");

/* --- summaries, and the rows that follow them ------------------------------------------------- */

/* Adds, moves or deletes the row of a task in one list, as its new summary requires. */
static void list_follow(struct st_work *w, char list, struct st_task_id id,
                        const struct st_task *old, const struct st_task *new)
{
    struct st_buf *from = st_work_key(w), *to = st_work_value(w);
    st_task_key_listed(from, list, old, id);
    st_task_key_listed(to, list, new, id);
    if (st_str_equal(st_buf_str(from), st_buf_str(to)))
        return;
    if (from->n > 0)
        st_work_mark(w, false);
    st_buf_add_str(st_work_key(w), st_buf_str(to));
    if (to->n > 0)
        st_work_mark(w, true);
}

/* Adds `step` to each total that counts t. */
static void totals_add(struct st_task_totals *totals, const struct st_task *t, uint64_t step)
{
    totals->messages += st_task_in_inbox(t) ? step : 0;
    if (!st_task_counts(t))
        return;
    totals->tasks += step;
    totals->unfinished += !st_task_finished(t->state) ? step : 0;
    totals->ready += st_task_ready(t) ? step : 0;
    totals->waiting += t->state == ST_TASK_OPEN && !st_task_ready(t) ? step : 0;
    totals->deferred += st_task_ready(t) && st_task_not_before(t) != 0 ? step : 0;
    totals->failed += t->state == ST_TASK_FAILED ? step : 0;
    totals->cancelled += t->state == ST_TASK_CANCELLED ? step : 0;
}

static void totals_follow(struct st_work *w, const struct st_task *old, const struct st_task *new)
{
    struct st_task_totals before;
    if (w->code != ST_OK || !st_work_note(w, st_task_totals_read(w->kv, &before)))
        return;
    struct st_task_totals totals = before;
    totals_add(&totals, old, (uint64_t)-1);
    totals_add(&totals, new, 1);
    if (memcmp(&totals, &before, sizeof totals) == 0)
        return;
    st_buf_add_text(st_work_key(w), "qn");
    st_task_totals_encode(st_work_value(w), &totals);
    st_work_put(w);
}

/* If t is in an inbox, adds `step` to the count of that inbox. */
static void inbox_add(struct st_work *w, const struct st_task *t, uint64_t step)
{
    uint64_t count = 0;
    if (!st_task_in_inbox(t))
        return;
    st_task_key_inbox_count(st_work_key(w), t->to);
    if (st_work_get(w, &w->row)) {
        struct st_str row = st_buf_str(&w->row);
        st_work_expect(w, st_take_varint(&row, &count));
    }
    st_buf_add_varint(st_work_value(w), count + step);
    if (count + step > 0)
        st_work_put(w);
    else
        st_work_mark(w, false);
}

struct st_task st_summary_load(struct st_work *w, struct st_task_id id)
{
    struct st_task t = {.priority = ST_PRIORITY_DEFAULT, .channel = ST_STR(ST_CHANNEL_DEFAULT)};
    struct st_buf row = {.alloc = &w->alloc};
    st_task_key(st_work_key(w), id);
    if (st_work_get(w, &row))
        st_work_note(w, st_task_decode(st_buf_str(&row), &t));
    return t;
}

/* Writes a summary, and updates the rows that derive from it. */
static void summary_store(struct st_work *w, struct st_task_id id, const struct st_task *old,
                          const struct st_task *new)
{
    st_task_key(st_work_key(w), id);
    st_task_encode(st_work_value(w), new);
    st_work_put(w);
    for (const char *list = ST_TASK_LISTS; *list != '\0'; list++)
        list_follow(w, *list, id, old, new);
    totals_follow(w, old, new);
    inbox_add(w, new, 1);
    inbox_add(w, old, (uint64_t)-1);
    if (!old->twin.shares_key && !new->twin.shares_key)
        return;

    for (const char *list = ST_TASK_SHARED_KEY_LISTS; *list != '\0'; list++)
        list_follow(w, *list, id, old, new);
    st_twins_note(w, old->key);
}

/* --- groups ----------------------------------------------------------------------------------- */

/* Adds `step` to each count of t's parent that includes t. */
static void parts_add(struct st_work *w, const struct st_task *t, uint64_t step)
{
    struct st_task_id id;
    if (!st_task_id_parse(t->parent, &id))
        return;
    struct st_task old = st_summary_load(w, id), new = old;
    new.parts += step;
    new.open_parts += st_task_settled(t) ? 0 : step;
    summary_store(w, id, &old, &new);
}

/* Reads only what the groups say themselves, so that a cycle of them cannot hold itself up. */
static void groups_ask(struct st_work *w, struct st_task *t)
{
    struct st_task group = *t;
    struct st_task_id id;
    t->held_up = false;
    t->groups_not_before_ms = 0;
    for (int depth = 0; depth < ST_GROUP_DEPTH_MAX && st_task_id_parse(group.parent, &id);
         depth++) {
        group = st_summary_load(w, id);
        if (!group.is_group)
            return;
        t->held_up = t->held_up || st_task_holds_up_parts(&group);
        if (group.not_before_ms > t->groups_not_before_ms)
            t->groups_not_before_ms = group.not_before_ms;
    }
}

/* Brings a task and its parts into line with the groups around them. */
static void groups_follow(struct st_work *w, struct st_task_id id, int depth)
{
    struct st_task old = st_summary_load(w, id), new = old;
    groups_ask(w, &new);
    if (new.held_up != old.held_up || new.groups_not_before_ms != old.groups_not_before_ms)
        summary_store(w, id, &old, &new);
    if (new.parts == 0 || depth == ST_GROUP_DEPTH_MAX || (depth > 0 && !new.is_group))
        return;
    st_task_id_add(st_work_value(w), id);
    st_task_key_parts(st_work_key(w), st_buf_str(&w->value));
    size_t prefix = w->key.n;
    struct st_str rows = st_work_list(w), key, value;
    while (st_row_list_take(&rows, &key, &value) &&
           st_work_expect(w, st_task_id_take(key, prefix, &id)))
        groups_follow(w, id, depth + 1);
}

/* Stores a summary, and passes the change on to the task's parent and parts. */
static void summary_change(struct st_work *w, struct st_task_id id, const struct st_task *old,
                           const struct st_task *new)
{
    bool moved = !st_str_equal(old->parent, new->parent);
    summary_store(w, id, old, new);
    if (moved || st_task_settled(old) != st_task_settled(new)) {
        parts_add(w, new, 1);
        parts_add(w, old, (uint64_t)-1);
    }
    if (moved || old->is_group != new->is_group ||
        st_task_holds_up_parts(old) != st_task_holds_up_parts(new) ||
        (new->is_group && old->not_before_ms != new->not_before_ms))
        groups_follow(w, id, 0);
}

/* --- dependencies ----------------------------------------------------------------------------- */

/* Updates the dependents of a task that became settled or unsettled. */
static void dependents_count(struct st_work *w, struct st_str target, bool now_settled)
{
    st_task_key_dependents(st_work_key(w), target);
    size_t prefix = w->key.n;
    struct st_str rows = st_work_list(w), key, value;
    struct st_task_id id;
    while (st_row_list_take(&rows, &key, &value) &&
           st_work_expect(w, st_task_id_take(key, prefix, &id))) {
        struct st_task old = st_summary_load(w, id), new = old;
        st_work_expect(w, !now_settled || old.waits > 0);
        new.waits = now_settled ? old.waits - 1 : old.waits + 1;
        summary_change(w, id, &old, &new);
    }
}

void st_summary_replace(struct st_work *w, struct st_task_id id, const struct st_task *old,
                        const struct st_task *new)
{
    summary_change(w, id, old, new);
    if (st_task_settled(old) == st_task_settled(new))
        return;

    struct st_buf entity = {.alloc = &w->alloc};
    st_task_id_add(&entity, id);
    if (st_work_note(w, entity.failed ? ST_NO_MEMORY : ST_OK))
        dependents_count(w, st_buf_str(&entity), st_task_settled(new));
}

/* Brings the row of one dependency, and the count, into line with the members. */
static void dependency_follow(struct st_work *w, struct st_task_site *site, struct st_str target)
{
    struct st_task_id on;
    struct st_task t = {.state = ST_TASK_OPEN};
    st_key_member(st_work_key(w), site->entity, ST_STR("depends"), ST_VALUE_LINK, target);
    bool depends = st_work_get(w, &w->row);
    st_task_key_dependent(st_work_key(w), target, site->id);
    if (st_work_get(w, &w->row) == depends)
        return;
    st_work_mark(w, depends);
    if (st_task_id_parse(target, &on))
        t = st_summary_load(w, on);
    if (!st_task_settled(&t))
        site->waits += depends ? 1 : -1;
}

/* A set or unset of `depends` may remove any link, so this lists the links first. */
static void replace_dependencies(const struct st_change *c, struct st_task_site *site)
{
    st_key_member(st_work_key(c->w), site->entity, ST_STR("depends"), ST_VALUE_LINK, ST_STR(""));
    size_t prefix = c->w->key.n;
    struct st_str rows = st_work_list(c->w), key, value;
    st_attribute_apply(c);
    while (st_row_list_take(&rows, &key, &value))
        dependency_follow(c->w, site, (struct st_str){key.p + prefix, key.n - prefix});
}

/* --- closing ---------------------------------------------------------------------------------- */

bool st_task_state_better(const struct st_item *a, const struct st_item *b)
{
    bool ends = a->kind == ST_ITEM_VALUE && st_task_finished(st_task_state_of(a->value));
    bool ended = b->kind == ST_ITEM_VALUE && st_task_finished(st_task_state_of(b->value));
    if (ends != ended)
        return ends;
    return st_item_compare_shown(a, b, false) > 0;
}

static bool is_better(enum st_field_id field, const struct st_item *a, const struct st_item *b)
{
    if (field == ST_TASK_FIELD_STATE)
        return st_task_state_better(a, b);

    /* A removal ends only the reports that it has seen. So a concurrent report still waits. */
    if (field == ST_TASK_FIELD_REPORTED && a->kind != b->kind)
        return a->kind == ST_ITEM_VALUE;
    return st_item_compare_shown(a, b, false) > 0;
}

/* If the field has changed, gives its winning value, or "". The value belongs to the work. */
static bool changed(struct st_work *w, const struct st_task_site *site, enum st_field_id field,
                    struct st_str *value)
{
    if ((site->changed & 1U << field) == 0)
        return false;
    struct st_items items =
        st_register_load(w, site->entity, st_str_of(st_task_fields[field].name)).items;
    const struct st_item *best = items.n > 0 ? &items.p[0] : NULL;
    for (size_t i = 1; i < items.n; i++)
        if (is_better(field, &items.p[i], best))
            best = &items.p[i];
    *value = best != NULL && best->kind == ST_ITEM_VALUE ? best->value : ST_STR("");
    return true;
}

/* For use in keys. A value that is not a valid name counts as empty. */
static struct st_str name_of(struct st_str value)
{
    return st_name_check(value) == ST_OK ? value : ST_STR("");
}

static void fields_follow(struct st_work *w, const struct st_task_site *site, struct st_task *t)
{
    bool *const present[ST_TASK_FIELDS_WITH_CONSTANT] = {[ST_TASK_FIELD_TITLE] = &t->is_task,
                                                         [ST_TASK_FIELD_MESSAGE] = &t->is_message,
                                                         [ST_TASK_FIELD_ACKNOWLEDGED] =
                                                             &t->acknowledged,
                                                         [ST_TASK_FIELD_REPORTED] = &t->reported,
                                                         [ST_TASK_FIELD_GROUP] = &t->is_group,
                                                         [ST_TASK_FIELD_COMPLETE] = &t->complete,
                                                         [ST_TASK_FIELD_AT_ONCE] = &t->limited,
                                                         [ST_TASK_FIELD_ATTEMPT] = &t->timed,
                                                         [ST_TASK_FIELD_SUBMITTED] = &t->submitted};
    struct st_task_id id;
    struct st_str v;
    for (enum st_field_id field = 0; field < ST_TASK_FIELDS_WITH_CONSTANT; field++)
        if (present[field] != NULL && changed(w, site, field, &v))
            *present[field] = v.n > 0;
    if (changed(w, site, ST_TASK_FIELD_STATE, &v)) {
        t->state = st_task_state_of(v);
        t->says_review = t->state == ST_TASK_HELD && st_stage_named(v) == STRATA_STAGE_REVIEW;
    }
    if (changed(w, site, ST_TASK_FIELD_CHANNEL, &v))
        t->channel = v.n > 0 ? name_of(v) : ST_STR(ST_CHANNEL_DEFAULT);
    if (changed(w, site, ST_TASK_FIELD_AGENT, &v))
        t->agent = name_of(v);
    if (changed(w, site, ST_TASK_FIELD_PRIORITY, &v))
        t->priority = v.n == 1 && v.p[0] >= '0' && v.p[0] <= '0' + ST_PRIORITY_MAX
                          ? (uint8_t)(v.p[0] - '0')
                          : ST_PRIORITY_DEFAULT;
    if (changed(w, site, ST_TASK_FIELD_PLACE, &v) && !st_take_digits(&v, ST_NUMBER_MAX, &t->place))
        t->place = 0;
    if (changed(w, site, ST_TASK_FIELD_NOT_BEFORE, &v) && !st_time_parse(v, &t->not_before_ms))
        t->not_before_ms = 0;
    if (changed(w, site, ST_TASK_FIELD_KEY, &v))
        t->key = name_of(v);
    if (changed(w, site, ST_TASK_FIELD_TO, &v))
        t->to = name_of(v);
    if (changed(w, site, ST_TASK_FIELD_PARENT, &v))
        t->parent = st_task_id_parse(v, &id) ? v : ST_STR("");
    t->waits += (uint64_t)site->waits;
}

void st_task_close(struct st_work *w, const struct st_task_site *site)
{
    if (site->entity.n == 0)
        return;
    struct st_task old = st_summary_load(w, site->id), new = old;
    fields_follow(w, site, &new);

    bool key_changed = !st_str_equal(old.key, new.key) || old.is_task != new.is_task;
    if (key_changed) {
        new.twin = (struct st_twin_summary){.shares_key = false};
        st_twins_note(w, new.key);
    }

    st_summary_replace(w, site->id, &old, &new);
    st_twins_follow(w);
}

/* --- operations ------------------------------------------------------------------------------- */

void st_task_apply(const struct st_change *c, struct st_task_site *site)
{
    const struct st_op *op = c->op;
    struct st_task_id id;
    enum st_field_id field = ST_TASK_FIELDS_MAX;
    if (st_task_id_parse(op->entity, &id))
        field = st_task_field_of(op->attribute);

    bool in_summary = field < ST_TASK_FIELDS_WITH_CONSTANT &&
                      (st_task_fields[field].flags & ST_TASK_FIELD_IN_SUMMARY) != 0;
    bool of_twins = field != ST_TASK_FIELDS_MAX &&
                    (st_task_fields[field].flags & ST_TASK_FIELD_OF_TWINS) != 0 &&
                    st_summary_load(c->w, id).twin.shares_key;
    if ((in_summary || of_twins) && !st_str_equal(site->entity, op->entity)) {
        st_task_close(c->w, site);
        *site = (struct st_task_site){.entity = op->entity, .id = id};
    }
    if (in_summary)
        site->changed |= 1U << field;

    if (field == ST_TASK_FIELD_DEPENDS && (op->kind == ST_OP_SET || op->kind == ST_OP_UNSET)) {
        replace_dependencies(c, site);
        return;
    }
    st_attribute_apply(c);
    if (field == ST_TASK_FIELD_DEPENDS && op->value_kind == ST_VALUE_LINK)
        dependency_follow(c->w, site, op->value);
}
