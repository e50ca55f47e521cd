/*
 * recurring_make.c - writing an occurrence: a copy of its recurring task, and of that task's parts.
 *
 * Several copies may write the same occurrence before they sync. They write equal values, which is
 * no conflict. They never write a state, so a late copy cannot undo the work of another.
 *
 * Each task is one record. A group gets its title after all its parts. Until then it is no task, so
 * it cannot end early, and the next process completes what a dead one has begun.
 */
#include "api/recurring/recurring.h"

#include <stdio.h>
#include <stdlib.h>

struct task_copy {
    strata *s;
    const struct st_recurring *recurring;
    int64_t time_s;
    bool announce;

    /* The record at hand. */
    const char *source;
    enum { WHOLE_TASK, WITHOUT_TITLE, ONLY_TITLE } extent;
    char entity[ST_NUMBERED_SIZE + 1];
    struct st_record record;
    struct st_str key; /* of the source */
    bool left_out;
};

/* The entity that stands for a task in this occurrence; lent by the arena. */
static bool name_counterpart(const struct task_copy *c, struct st_str *entity)
{
    struct st_task_id id;
    char name[ST_NUMBERED_SIZE + 1];
    if (!st_task_id_parse(*entity, &id))
        return true;

    st_occurrence_name(st_series_of(id), c->time_s, name);
    *entity = st_str_of(name);
    return st_lib_keep(c->s, entity);
}

/* The value is copied. */
static enum st_code put(struct task_copy *c, enum st_field_id index, struct st_str value)
{
    const strata_task_field *field = &st_task_fields[index];
    if (c->record.op_count == ST_RECORD_OPS_MAX - 2) /* the announcement and the version */
        return ST_LIMIT;
    if (!st_lib_keep(c->s, &value))
        return ST_NO_MEMORY;

    enum st_op_kind kind = (field->flags & STRATA_FIELD_LIST) != 0 ? ST_OP_ADD : ST_OP_SET;
    struct st_op *op = &c->record.ops[c->record.op_count++];
    *op = st_task_op(kind, c->entity, field->name, value);
    if (field->type == STRATA_FIELD_TASK)
        op->value_kind = ST_VALUE_LINK;
    return ST_OK;
}

/* --- the fields of the source ----------------------------------------------------------------- */

static bool is_copied(const struct task_copy *c, enum st_field_id field)
{
    if (field == ST_TASK_FIELD_TITLE)
        return c->extent != WITHOUT_TITLE;
    if (c->extent == ONLY_TITLE)
        return false;

    switch (field) {
    case ST_TASK_FIELD_DEPENDS:
        return true;
    case ST_TASK_FIELD_PARENT:
        return strcmp(c->source, c->recurring->entity) != 0;
    case ST_TASK_FIELD_KEY:
    case ST_TASK_FIELD_NOT_BEFORE:
    case ST_TASK_FIELD_EVERY:
    case ST_TASK_FIELD_TZ:
    case ST_TASK_FIELD_LATE_MS:
    case ST_TASK_FIELDS_MAX:
        return false;
    default:
        return (st_task_fields[field].flags & STRATA_FIELD_ON_ADD) != 0;
    }
}

static enum st_code copy_attribute(void *arg, const struct st_attribute *a)
{
    struct task_copy *c = arg;
    enum st_field_id field = st_task_field_of(a->attribute);
    bool has_value = a->shown < a->count && a->items[a->shown].kind == ST_ITEM_VALUE;
    if (field == ST_TASK_FIELD_EVERY && has_value && strcmp(c->source, c->recurring->entity) != 0)
        c->left_out = true; /* a recurring task makes its own occurrences */
    if (!is_copied(c, field))
        return ST_OK;
    if ((st_task_fields[field].flags & STRATA_FIELD_LIST) == 0)
        return has_value ? put(c, field, a->items[a->shown].value) : ST_OK;

    /* Only links to tasks count: a recurring task also depends on ST_SCHEDULE_ENTITY. */
    enum st_code code = ST_OK;
    for (size_t i = 0; i < a->count && code == ST_OK; i++)
        if (a->items[i].kind == ST_ITEM_MEMBER && a->items[i].value.n > 0 &&
            a->items[i].value.p[0] == '#')
            code = put(c, field, a->items[i].value);
    return code;
}

/* Whether the task is the recurring task, or a part of it that is not cancelled. */
static bool recurs_too(const struct task_copy *c, const char *entity)
{
    struct st_task t;
    struct st_groups groups;
    if (strcmp(entity, c->recurring->entity) == 0)
        return true;
    if (st_task_summary(c->s, entity, &t) != ST_OK || t.state == ST_TASK_CANCELLED ||
        st_task_groups(c->s, entity, &groups) != ST_OK)
        return false;

    for (size_t i = 0; i < groups.count; i++)
        if (strcmp(groups.entities[i], c->recurring->entity) == 0)
            return true;
    return false;
}

/* A link within the group leads to the same occurrence. Any other link stays as it is. */
static enum st_code redirect_links(struct task_copy *c)
{
    for (size_t i = 0; i < c->record.op_count; i++) {
        struct st_op *op = &c->record.ops[i];
        bool within = op->value_kind == ST_VALUE_LINK && recurs_too(c, op->value.p);
        if (within && !name_counterpart(c, &op->value))
            return ST_NO_MEMORY;
    }
    return ST_OK;
}

/* --- the fields of its own -------------------------------------------------------------------- */

/* "brief@20261226T070000Z". If the source has no key, or a very long one, the name serves. */
static enum st_code put_key(struct task_copy *c)
{
    char key[ST_NAME_SIZE_MAX + 1];
    int size = snprintf(key, sizeof key, "%s@%.*s", c->key.p, ST_OCCURRENCE_TIME_SIZE,
                        strchr(c->entity, '@') + 1);
    bool usable = c->key.n > 0 && (size_t)size < sizeof key;
    return put(c, ST_TASK_FIELD_KEY, st_str_of(usable ? key : c->entity + 1));
}

/* A copy whose clock is ahead writes an occurrence early. With not_before, the others wait. */
static enum st_code put_own_fields(struct task_copy *c)
{
    char time[ST_TIME_SIZE];
    (void)st_task_time((uint64_t)c->time_s * 1000, time);

    enum st_code code = put_key(c);
    if (code == ST_OK)
        code = put(c, ST_TASK_FIELD_RULE, st_str_of(c->recurring->entity));
    if (code == ST_OK)
        code = put(c, ST_TASK_FIELD_NOT_BEFORE, st_str_of(time));
    return code;
}

/* --- records ---------------------------------------------------------------------------------- */

/* Makes the record under the append lock, because another process may be faster. */
static int plan_copy(strata *s, void *arg)
{
    struct task_copy *c = arg;
    struct st_task t;
    st_arena_reset(&s->arena);
    enum st_code code = st_task_summary(s, c->entity, &t);
    if (code == ST_OK && (t.is_task || t.state != ST_TASK_OPEN))
        return STRATA_EXISTS;
    if (code == ST_OK || code == ST_NOT_FOUND)
        code = st_task_summary(s, c->source, &t);
    if (code != ST_OK)
        return st_task_code(s, code);

    c->left_out = !t.is_task || t.state == ST_TASK_CANCELLED;
    c->key = t.key;
    if (!st_lib_keep(s, &c->key))
        return st_lib_no_memory(s);

    code = st_attribute_each(st_index_kv(s->index), st_str_of(c->source), ST_STR(""), ST_STR(""),
                             &s->read, copy_attribute, c);
    if (code == ST_OK)
        code = redirect_links(c);
    if (code == ST_OK && c->extent != ONLY_TITLE)
        code = put_own_fields(c);
    if (code == ST_LIMIT)
        return st_lib_fail(s, code, "%s has too many dependencies to recur", c->source + 1);

    if (c->announce && st_str_equal(st_str_of(c->source), st_str_of(c->recurring->entity)))
        c->record.ops[c->record.op_count++] = st_recurring_changed_op();
    return c->left_out ? STRATA_EXISTS : st_task_code(s, code);
}

static int copy_task(struct task_copy *c, const char *source)
{
    struct st_task_id id;
    (void)st_task_id_parse(st_str_of(source), &id);
    st_occurrence_name(st_series_of(id), c->time_s, c->entity);
    c->source = source;
    c->record = st_lib_record(c->s, c->record.ops, 0);

    int code = st_lib_append(c->s, &c->record, plan_copy, c, STRATA_NO_FLUSH);
    return code == STRATA_EXISTS ? STRATA_OK : code;
}

static int copy_group(struct task_copy *c)
{
    ST_AUTO(st_buf_release) struct st_buf tree = st_buf_new();
    int code = st_lib_begin(c->s);
    if (code == STRATA_OK)
        code = st_lib_end_with(c->s, st_recurring_tree(c->s, c->recurring->entity, &tree));

    c->extent = WITHOUT_TITLE;
    for (struct st_str rest = st_buf_str(&tree); rest.n > 0 && code == STRATA_OK;) {
        code = copy_task(c, st_take_until(&rest, '\0').p);
        c->extent = WHOLE_TASK;
    }

    c->extent = ONLY_TITLE;
    return code == STRATA_OK ? copy_task(c, c->recurring->entity) : code;
}

int st_occurrence_make(strata *s, const struct st_recurring *recurring, int64_t time_s,
                       bool announce)
{
    struct task_copy c = {.s = s, .recurring = recurring, .time_s = time_s, .announce = announce};
    c.record.ops = calloc(ST_RECORD_OPS_MAX, sizeof *c.record.ops);
    if (c.record.ops == NULL)
        return st_lib_no_memory(s);

    int code = recurring->is_group ? copy_group(&c) : copy_task(&c, recurring->entity);
    free(c.record.ops);
    return code;
}
