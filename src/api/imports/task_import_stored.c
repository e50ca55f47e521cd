/*
 * task_import_stored.c - reads a task of the workspace for a merge: its fields, and its base.
 *
 * A task that 0.6.0 or earlier has imported has no stored base. Its base is then the record that added it. So
 * what a later import of that version changed counts as a user's edit, which errs on the side of keeping it.
 */
#include "api/imports/task_import.h"

#include "api/facts/facts.h"
#include "base/util/text_scan.h"

bool st_import_is_frozen(const struct merged_task *t)
{
    return t->merge.is_running || t->stage == STRATA_STAGE_DONE;
}

bool st_import_is_settled(const struct st_task_version *version)
{
    return st_task_version_state(version) == ST_TASK_DONE ||
           st_task_version_state(version) == ST_TASK_CANCELLED;
}

struct st_str st_import_normal_value(struct task_import *m, enum st_merge_field field,
                                     struct st_str value)
{
    bool is_default = value.n == 0;
    if (field == ST_MERGE_STATE)
        is_default = st_task_state_of(value) == ST_TASK_OPEN;
    else if (field == ST_MERGE_PRIORITY)
        is_default |= st_task_number_in(value) == ST_PRIORITY_DEFAULT;
    else if (field == ST_MERGE_CHANNEL)
        is_default |= st_str_equal(value, ST_STR(ST_CHANNEL_DEFAULT));
    if (is_default)
        return ST_STR("");

    /* One time has many spellings. */
    uint64_t ms;
    char time[ST_TIME_SIZE];
    if (field == ST_MERGE_NOT_BEFORE && st_time_parse(value, &ms) && st_task_time(ms, time))
        return st_import_keep(m, st_str_of(time));
    return value;
}

/* --- the base --------------------------------------------------------------------------------- */

static bool is_written_by(const struct st_attribute *a, struct st_dot record)
{
    for (size_t i = 0; i < a->count; i++)
        if (st_dot_compare(a->items[i].dot, record) != 0)
            return false;
    return true;
}

static bool has_operation(const struct merged_task *t, enum st_merge_field field,
                          const struct st_op *op)
{
    return st_str_equal(op->entity, st_str_of(t->entity)) &&
           st_str_equal(op->attribute, st_str_of(st_merge_attribute(field)));
}

static void read_first_depends(struct task_import *m, struct merged_task *t,
                               const struct st_record *first)
{
    size_t count = 0;
    for (size_t i = 0; i < first->op_count; i++)
        count += has_operation(t, ST_MERGE_DEPENDS, &first->ops[i]);

    struct st_task_set *depends = &t->merge.base.depends;
    depends->entities = st_import_take(m, count, sizeof(char *));
    for (size_t i = 0; i < first->op_count && depends->entities != NULL; i++)
        if (has_operation(t, ST_MERGE_DEPENDS, &first->ops[i]))
            depends->entities[depends->count++] = st_import_keep(m, first->ops[i].value).p;
}

/* If the history lacks the first value, because there was none or it is archived, the base is empty. */
static enum st_code read_first_value(struct task_import *m, struct merged_task *t,
                                     enum st_merge_field field, struct st_dot first)
{
    const char *attribute = st_merge_attribute(field);
    struct st_attribute a;
    struct st_str value;
    enum st_code code = st_task_shown(m->s, t->entity, attribute, &value, &a);

    /* A member that was removed leaves no item, so only the history tells. */
    if (code != ST_OK || (field != ST_MERGE_DEPENDS && is_written_by(&a, first)))
        return code;

    struct st_past_op past;
    code =
        st_history_find(m->s, st_str_of(t->entity), st_str_of(attribute), first, ST_ANY_OP, &past);
    if (field == ST_MERGE_DEPENDS) {
        t->merge.base.depends.count = 0;
        if (code == ST_OK)
            read_first_depends(m, t, &past.record);
    } else {
        value = code == ST_OK ? past.record.ops[past.entry.op].value : ST_STR("");
        st_task_base_set(&t->merge.base, field, st_import_normal_value(m, field, value));
    }
    return code == ST_NOT_FOUND ? ST_OK : code;
}

static enum st_code read_base(struct task_import *m, struct merged_task *t)
{
    t->stored_base = st_import_stored_value(m, t->entity, ST_IMPORT_BASE_FIELD);
    if (t->stored_base.n > 0)
        return st_task_base_read(t->stored_base, &m->texts, &t->merge.base) ? ST_OK : ST_NO_MEMORY;

    /* A task without a key has come back from an export, so the file is the newer side. */
    uint64_t unused;
    struct st_dot first;
    t->merge.base = st_task_base_of(&t->merge.ours);
    t->merge.base.has_added_order = !t->is_planned; /* the log does not tell */
    enum st_code code = st_task_shown_number(m->s, t->entity, "key", &unused, &first);
    for (enum st_merge_field f = 0; f <= ST_MERGE_DEPENDS && code == ST_OK && first.counter != 0;
         f++)
        code = read_first_value(m, t, f, first);
    return code;
}

/* Before 0.12.0, no base noted a group. But what the first record has written is the file's. */
static enum st_code read_first_group(struct task_import *m, struct merged_task *t)
{
    uint64_t unused;
    struct st_dot first;
    struct st_str value;
    struct st_attribute group;
    enum st_code code = st_task_shown_number(m->s, t->entity, "key", &unused, &first);
    if (code == ST_OK)
        code = st_task_shown(m->s, t->entity, "group", &value, &group);

    t->merge.base.is_group |= code == ST_OK && is_written_by(&group, first);
    return code;
}

/* --- the task --------------------------------------------------------------------------------- */

static void read_fields(struct task_import *m, struct merged_task *t, const strata_task *is,
                        const struct st_task *summary)
{
    struct st_task_version *ours = &t->merge.ours;
    for (enum st_merge_field f = 0; f < ST_MERGE_VALUES; f++)
        ours->values[f] = st_import_normal_value(
            m, f, st_import_stored_value(m, t->entity, st_merge_attribute(f)));

    /* Of conflicting states, the one that counts need not be the one that is shown. */
    bool is_open = summary->state == ST_TASK_OPEN;
    ours->values[ST_MERGE_STATE] = st_import_keep(m, st_str_of(is_open ? "" : is->state));

    ours->depends.entities = st_import_take(m, is->depends_count, sizeof(char *));
    for (size_t i = 0; i < is->depends_count && ours->depends.entities != NULL; i++) {
        char entity[ST_NAME_SIZE_MAX + 1];
        (void)snprintf(entity, sizeof entity, "#%s", is->depends[i]);
        ours->depends.entities[ours->depends.count++] = st_import_keep(m, st_str_of(entity)).p;
    }
}

static void read_progress(struct task_import *m, struct merged_task *t, const strata_task *is)
{
    t->stage = strata_task_stage(is);
    bool in_progress =
        t->stage == STRATA_STAGE_HELD && st_hold_named(st_str_of(is->state)) == ST_HOLD_IN_PROGRESS;
    bool is_taken = st_task_is_handed_in(is) || t->stage == STRATA_STAGE_CLAIMED;

    /* A tracker's own "in progress" must not keep that tracker's text away. */
    t->merge.is_running = is_taken || (in_progress && m->options.by_model);
    t->has_begun = is->finished || is_taken || in_progress || is->checkpoint_size > 0 ||
                   is->retries > 0 || t->stage == STRATA_STAGE_ASKING ||
                   t->stage == STRATA_STAGE_RECURRING;

    struct st_str reason = st_str_of(is->reason);
    t->is_replaced = t->stage == STRATA_STAGE_CANCELLED && st_take_text(&reason, ST_REPLACED);
    t->was_replaced_on_hold = t->is_replaced && reason.n > 0;

    /* An undo removes `landed`, and the task's next landing writes it again. */
    t->is_undone =
        strata_task_value(is, "undone")[0] != '\0' && strata_task_value(is, "landed")[0] == '\0';
}

struct merged_task *st_import_task_at(const struct task_import *m, const char *entity)
{
    size_t number = st_map_get(&m->by_entity, 0, st_str_of(entity));
    return number != 0 ? m->merged[number - 1] : NULL;
}

struct merged_task *st_import_new_task(struct task_import *m, const char *entity)
{
    struct merged_task *t = st_import_take(m, 1, sizeof *t);
    if (t == NULL ||
        !st_grow(&m->merged, &m->merged_cap, m->merged_count + 1, sizeof(struct merged_task *)))
        return NULL;

    t->entity = st_import_keep(m, st_str_of(entity)).p;
    for (enum st_merge_field f = 0; f < ST_MERGE_VALUES; f++)
        t->merge.ours.values[f] = ST_STR("");
    m->merged[m->merged_count++] = t;
    *st_map_at(&m->by_entity, 0, st_str_of(t->entity)) = m->merged_count;
    return t;
}

int st_import_read_task(struct task_import *m, const char *entity, struct merged_task **out)
{
    *out = st_import_task_at(m, entity);
    if (*out != NULL)
        return STRATA_OK;

    strata_task is = {.depends_count = 0};
    struct st_task summary;
    st_arena_reset(&m->s->arena);
    enum st_code code = st_task_fill(m->s, st_str_of(entity), &is);
    if (code == ST_OK)
        code = st_task_summary(m->s, entity, &summary);
    if (code != ST_OK)
        return code == ST_NOT_FOUND ? STRATA_OK : st_task_code(m->s, code);

    struct merged_task *t = st_import_new_task(m, entity);
    if (t == NULL)
        return st_lib_no_memory(m->s);

    t->exists = true;
    t->key = st_import_keep(m, st_str_of(is.key)).p;
    t->is_group = is.group;
    t->open_parts = summary.open_parts;
    t->has_parts = summary.parts > 0;
    t->is_duplicate = st_task_folded(&summary);
    t->is_planned = st_import_stored_value(m, entity, ST_PLANNED_FIELD).n > 0;
    read_fields(m, t, &is, &summary);
    read_progress(m, t, &is);
    t->merge.result = t->merge.ours;
    *out = t;
    if (!m->is_three_way)
        return STRATA_OK;

    code = read_base(m, t);
    if (code == ST_OK && t->is_group)
        code = read_first_group(m, t);
    if (code == ST_OK && summary.state != ST_TASK_DONE)
        code = m->s->task_hooks->must_land(m->s, t->entity, &t->must_land);
    return st_task_code(m->s, code);
}
