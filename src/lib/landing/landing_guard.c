/*
 * landing_guard.c - refuses the records that would get around a rule of landing.
 *
 * Many calls write tasks and facts: updates, imports, edits of views, settled conflicts. All of them
 * end in st_lib_append(). So the guard sits there, and looks at the operations instead of the calls.
 */
#include "lib/landing/landing_state.h"

#include <stdio.h>

static bool is_about(const struct st_op *op, const char *attribute)
{
    return st_str_equal(op->attribute, st_str_of(attribute));
}

static bool sets_done(const struct st_op *op)
{
    return op->kind == ST_OP_SET && is_about(op, "state") &&
           st_task_state_of(op->value) == ST_TASK_DONE;
}

static bool writes_register(const struct st_op *op)
{
    return op->kind == ST_OP_SET || op->kind == ST_OP_UNSET;
}

/* A task that this record makes has no name yet, and no rule to escape. */
static bool is_suspect(const struct st_op *op)
{
    if (op->entity.n == 0 || op->entity.p[0] != '#' || !writes_register(op))
        return false;
    return sets_done(op) || is_about(op, "channel") || is_about(op, "parent") ||
           is_about(op, "group");
}

static bool needs_guard(const struct st_record *r)
{
    for (size_t i = 0; i < r->op_count; i++)
        if (is_suspect(&r->ops[i]))
            return true;
    return false;
}

/* The record's last word on an attribute of the task, or NULL. */
static const struct st_op *written(const struct st_record *r, struct st_str entity,
                                   const char *attribute)
{
    for (size_t i = r->op_count; i-- > 0;) {
        const struct st_op *op = &r->ops[i];
        if (writes_register(op) && is_about(op, attribute) && st_str_equal(op->entity, entity))
            return op;
    }
    return NULL;
}

/* --- refusals --------------------------------------------------------------------------------- */

static int refuse_change(strata *s, const char *entity)
{
    st_lib_fail(s, ST_DENIED, "that change would lift a rule of landing from %s", entity + 1);
    return st_lib_hint(s, "nothing was recorded; only a person can do that, with `strata update` "
                          "or `strata rules`");
}

/* --- checks ----------------------------------------------------------------------------------- */

static bool keeps_part(const struct st_landing_rule *before, const struct st_landing_rule *after,
                       enum st_landing_part part)
{
    return strcmp(before->parts[part].scope, after->parts[part].scope) == 0 &&
           strcmp(before->parts[part].value, after->parts[part].value) == 0;
}

/* The set-up and the folder decide what the check sees. */
static bool keeps_check(const struct st_landing_rule *before, const struct st_landing_rule *after)
{
    return keeps_part(before, after, ST_LAND_CHECK) && keeps_part(before, after, ST_LAND_SETUP) &&
           keeps_part(before, after, ST_LAND_SETUP_WHEN) &&
           keeps_part(before, after, ST_LAND_FOLDER);
}

/* A task may come under a rule. But another scope may have a weaker check, so it may not change it. */
static bool keeps_rule(const struct st_landing_rule *before, const struct st_landing_rule *after)
{
    return (!before->lands || keeps_part(before, after, ST_LAND_TARGET)) &&
           (!before->checks || keeps_check(before, after));
}

static int check_move(strata *s, const struct st_record *r, const char *entity,
                      const struct st_landing_rule *before)
{
    struct st_task t;
    int code = st_task_code(s, st_task_summary(s, entity, &t));
    if (code != STRATA_OK)
        return code;

    const struct st_op *channel = written(r, st_str_of(entity), "channel");
    const struct st_op *parent = written(r, st_str_of(entity), "parent");
    if (channel != NULL)
        t.channel = channel->value.n > 0 ? channel->value : ST_STR(ST_CHANNEL_DEFAULT);
    if (parent != NULL)
        t.parent = parent->value.n > 0 ? parent->value : ST_STR("");

    struct st_landing_rule after;
    code = st_task_code(s, st_landing_rule_at(s, entity, t.channel, t.parent, &after));
    if (code != STRATA_OK || keeps_rule(before, &after))
        return code;
    return refuse_change(s, entity);
}

static bool comes_from_task(const struct st_landing_rule *rule)
{
    return (rule->lands && rule->parts[ST_LAND_TARGET].scope[0] == '#') ||
           (rule->checks && rule->parts[ST_LAND_CHECK].scope[0] == '#');
}

/* Only a group passes its rule on. And a group lands nothing, so work that was handed in must not
 * become one. */
static int check_grouping(strata *s, const struct st_op *op, const char *entity,
                          const struct st_task *t, const struct st_landing_rule *rule)
{
    if (op->value.n == 0) {
        bool frees_parts = t->is_group && t->parts > 0 && comes_from_task(rule);
        return frees_parts ? refuse_change(s, entity) : STRATA_OK;
    }

    ST_AUTO(st_read_scratch_release) struct st_read_scratch scratch;
    struct st_attribute work;
    st_read_scratch_init(&scratch, st_alloc_libc());
    int code = st_task_code(s, st_attribute_read(st_index_kv(s->index), op->entity,
                                                 ST_STR("work_tree"), &scratch, &work));
    if (code != STRATA_OK || t->is_group || !work.present)
        return code;
    return refuse_change(s, entity);
}

static int check_task(strata *s, const struct st_record *r, const struct st_op *op)
{
    char entity[ST_NUMBERED_SIZE + 1];
    snprintf(entity, sizeof entity, "%.*s", (int)op->entity.n, op->entity.p);

    struct st_task t;
    enum st_code got = st_task_summary(s, entity, &t);
    if (got == ST_NOT_FOUND || (got == ST_OK && (!t.is_task || t.state == ST_TASK_DONE)))
        return STRATA_OK;

    struct st_landing_rule rule;
    if (got == ST_OK)
        got = st_landing_rule_read(s, entity, &rule);
    if (got != ST_OK || !st_landing_applies(&rule))
        return st_task_code(s, got);

    if (is_about(op, "group"))
        return check_grouping(s, op, entity, &t, &rule);
    if (!sets_done(op))
        return check_move(s, r, entity, &rule);

    bool done_by_parts = t.is_group && t.parts > 0;
    if (done_by_parts || written(r, op->entity, "landed") != NULL)
        return STRATA_OK;
    return st_task_refuse_unlanded(s, entity);
}

static int check_record(strata *s, const struct st_record *r)
{
    if (!st_landing_is_used(s))
        return STRATA_OK;

    int code = STRATA_OK;
    for (size_t i = 0; i < r->op_count && code == STRATA_OK; i++)
        if (is_suspect(&r->ops[i]))
            code = check_task(s, r, &r->ops[i]);
    return code;
}

void st_landing_guard_install(strata *s)
{
    s->needs_guard = needs_guard;
    s->guard = check_record;
}
