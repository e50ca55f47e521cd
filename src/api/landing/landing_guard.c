/*
 * landing_guard.c - refuses the records that would get around a rule of landing.
 *
 * Many calls write tasks and facts: updates, imports, edits of views, settled conflicts. All of them
 * end in st_lib_append(). So the guard sits there, and looks at the operations instead of the calls.
 *
 * Its invariant: after a record that is not a person's, each task that had a rule has the same one. That
 * includes finished tasks, because anyone can reopen them. And a task that has become a group is done by
 * its parts, so it gets no part that need not land, or pass a check, where it had to.
 */
#include "api/internal/composed_rule.h"
#include "api/landing/landing_state.h"

#include "api/facts/facts.h"
#include "base/util/hash_map.h"
#include "base/util/text_scan.h"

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

/* These decide from where a task takes its rule, and so do those of the groups around it. */
static bool moves_task(const struct st_op *op)
{
    return is_about(op, "channel") || is_about(op, "parent") || is_about(op, "group");
}

/* A task that this record makes has no name yet, and no rule to escape. */
static bool is_suspect(const struct st_op *op)
{
    if (op->entity.n == 0 || op->entity.p[0] != '#' || !writes_register(op))
        return false;
    return sets_done(op) || moves_task(op);
}

static bool adds_part(const struct st_op *op)
{
    return op->new_entity != 0 && op->kind == ST_OP_SET && is_about(op, "parent") &&
           op->new_value == 0;
}

static bool needs_guard(const struct st_record *r)
{
    for (size_t i = 0; i < r->op_count; i++)
        if (is_suspect(&r->ops[i]) || adds_part(&r->ops[i]))
            return true;
    return false;
}

/* --- refusals --------------------------------------------------------------------------------- */

static int refuse_change(strata *s, const char *entity)
{
    st_lib_fail(s, ST_DENIED, "that change would remove a landing rule from %s", entity + 1);
    return st_lib_hint(s, "nothing was recorded; only an operator can do that, with `strata "
                          "update` or `strata rules`");
}

static int refuse_part(strata *s, const char *group)
{
    st_lib_fail(s, ST_DENIED,
                "a subtask with a weaker landing rule would bypass the rule of %s, which was added "
                "as a task",
                group + 1);
    return st_lib_hint(s, "nothing was recorded; put the subtask in that task's channel, or add it "
                          "as a separate task. An operator can move it with `strata update`");
}

/* --- the parts of a task that has become a group ---------------------------------------------- */

/* A group that was added as one never had work of its own. The record that adds has the first title. */
static enum st_code was_added_as_task(strata *s, const char *group, bool *out)
{
    ST_AUTO(st_read_scratch_release) struct st_read_scratch scratch;
    struct st_attribute a;
    st_read_scratch_init(&scratch, st_alloc_libc());
    enum st_code code =
        st_attribute_read(st_index_kv(s->index), st_str_of(group), ST_STR("group"), &scratch, &a);

    /* Then the record that is being checked makes it a group. */
    *out = code == ST_OK && !a.present;
    if (code != ST_OK || *out)
        return code;

    /* If that record is in an archive, nothing tells. */
    struct st_dot made_group = a.items[a.shown].dot;
    struct st_past_op past;
    code = st_history_find(s, st_str_of(group), ST_STR("group"), made_group, ST_ANY_OP, &past);
    if (code != ST_OK)
        return code == ST_NOT_FOUND ? ST_OK : code;

    code = st_history_find(s, st_str_of(group), ST_STR("title"), made_group, ST_ANY_OP, &past);
    *out = code != ST_OK || past.entry.previous != 0;
    return code == ST_NOT_FOUND ? ST_OK : code;
}

/* The nearest group from `parent` up that was a task, and has more of a rule than the part. "": none. */
static enum st_code find_lifted(strata *s, const struct st_record *r, const char *parent,
                                const struct st_landing_rule *part, char out[ST_SCOPE_SIZE])
{
    snprintf(out, ST_SCOPE_SIZE, "%s", parent);
    for (struct st_group_climb climb = {0}; st_group_climb_enters(&climb, out);) {
        char above[ST_SCOPE_SIZE];
        bool is_group;
        enum st_code code = st_landing_place_after(s, r, out, &is_group, above);
        if (code != ST_OK)
            return code;
        if (!is_group)
            break;

        struct st_landing_rule rule;
        bool is_lifted = false;
        code = st_landing_rule_after(s, r, out, &rule);
        bool asks_more = (rule.lands && !part->lands) || (rule.checks && !part->checks);
        if (code == ST_OK && asks_more)
            code = was_added_as_task(s, out, &is_lifted);
        if (code != ST_OK || is_lifted)
            return code;
        strcpy(out, above);
    }

    out[0] = '\0';
    return ST_OK;
}

static enum st_code find_lifted_by(strata *s, const struct st_record *r, const char *entity,
                                   char out[ST_SCOPE_SIZE])
{
    char parent[ST_SCOPE_SIZE];
    bool is_group;
    struct st_landing_rule rule;
    enum st_code code = st_landing_place_after(s, r, entity, &is_group, parent);
    if (code == ST_OK)
        code = st_landing_rule_after(s, r, entity, &rule);
    return code == ST_OK ? find_lifted(s, r, parent, &rule, out) : code;
}

/* If the part has had less of a rule before, a person has wanted that. */
static int check_moved_part(strata *s, const struct st_record *r, const char *entity)
{
    char before[ST_SCOPE_SIZE] = "", after[ST_SCOPE_SIZE] = "";
    int code = st_task_code(s, find_lifted_by(s, r, entity, after));
    if (code != STRATA_OK || after[0] == '\0')
        return code;

    code = st_task_code(s, find_lifted_by(s, NULL, entity, before));
    return code == STRATA_OK && strcmp(before, after) != 0 ? refuse_part(s, after) : code;
}

static int check_new_part(strata *s, const struct st_record *r, const struct st_op *link)
{
    struct st_str channel = ST_STR(ST_CHANNEL_DEFAULT);
    for (size_t i = 0; i < r->op_count; i++) {
        const struct st_op *op = &r->ops[i];
        if (op->new_entity == link->new_entity && is_about(op, "channel") && op->value.n > 0)
            channel = op->value;
    }

    char parent[ST_SCOPE_SIZE], lifted[ST_SCOPE_SIZE] = "";
    snprintf(parent, sizeof parent, "%.*s", (int)link->value.n, link->value.p);

    struct st_landing_rule rule;
    int code = st_task_code(s, st_landing_rule_of_new(s, r, link->value, channel, &rule));
    if (code == STRATA_OK)
        code = st_task_code(s, find_lifted(s, r, parent, &rule, lifted));
    return code == STRATA_OK && lifted[0] != '\0' ? refuse_part(s, lifted) : code;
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

static bool keeps_restraints(const struct st_landing_rule *before,
                             const struct st_landing_rule *after)
{
    for (enum st_landing_part part = ST_LAND_CONFINE; part < ST_LAND_PARTS; part++)
        if (!keeps_part(before, after, part))
            return false;
    return true;
}

static bool keeps_way_to_target(const struct st_landing_rule *before,
                                const struct st_landing_rule *after)
{
    return keeps_part(before, after, ST_LAND_TARGET) && keeps_part(before, after, ST_LAND_FROM) &&
           keeps_part(before, after, ST_LAND_AUTO_MERGE);
}

/* Another scope may have a weaker check. And a new target would let `--no-code` skip the check. */
static bool keeps_rule(const struct st_landing_rule *before, const struct st_landing_rule *after)
{
    if (st_landing_restrains(before) && !keeps_restraints(before, after))
        return false;

    bool keeps_target = before->lands ? keeps_way_to_target(before, after) : !after->lands;
    return keeps_target && (!before->checks || keeps_check(before, after));
}

static int check_rule_stays(strata *s, const struct st_record *r, const char *entity)
{
    struct st_landing_rule before, after;
    int code = st_task_code(s, st_landing_rule_read(s, entity, &before));
    bool has_rule = st_landing_applies(&before) || st_landing_restrains(&before);
    if (code != STRATA_OK || !has_rule)
        return code;

    code = st_task_code(s, st_landing_rule_after(s, r, entity, &after));
    if (code != STRATA_OK || keeps_rule(&before, &after))
        return code;
    return refuse_change(s, entity);
}

/* The tasks whose rule a move can change. Parents can form a cycle, so each is listed once. */
struct affected {
    struct st_map tasks;
    struct st_arena names;
};

static void affected_release(struct affected *a)
{
    (void)st_map_release(&a->tasks);
    st_arena_reset(&a->names);
}

static enum st_code add_affected(struct affected *a, const char *entity)
{
    const char *name = st_arena_text(&a->names, st_str_of(entity));
    if (name == NULL)
        return ST_NO_MEMORY;

    *st_map_at(&a->tasks, 0, st_str_of(name)) = true;
    return a->tasks.failed ? ST_NO_MEMORY : ST_OK;
}

static enum st_code add_parts(strata *s, struct affected *a, const char *entity)
{
    char part[ST_NUMBERED_SIZE + 1] = "";
    for (;;) {
        enum st_code code = st_task_list_next(s, st_task_key_parts, entity, part);
        if (code != ST_OK)
            return code == ST_NOT_FOUND ? ST_OK : code;

        code = add_affected(a, part);
        if (code != ST_OK)
            return code;
    }
}

/* Checks the task, and all that are below it. */
static int check_move(strata *s, const struct st_record *r, const char *entity)
{
    ST_AUTO(affected_release) struct affected affected = {0};
    int code = st_task_code(s, add_affected(&affected, entity));
    for (size_t i = 0; code == STRATA_OK && i < affected.tasks.count; i++) {
        const char *task = affected.tasks.list[i].text.p;
        code = check_rule_stays(s, r, task);
        if (code == STRATA_OK)
            code = check_moved_part(s, r, task);
        if (code == STRATA_OK)
            code = st_task_code(s, add_parts(s, &affected, task));
    }
    return code;
}

/* A group lands nothing, so work that was handed in must not become one. */
static int check_new_group(strata *s, const char *entity)
{
    ST_AUTO(st_read_scratch_release) struct st_read_scratch scratch;
    struct st_attribute work;
    st_read_scratch_init(&scratch, st_alloc_libc());
    int code = st_task_code(s, st_attribute_read(st_index_kv(s->index), st_str_of(entity),
                                                 ST_STR("work_tree"), &scratch, &work));
    if (code != STRATA_OK || !work.present)
        return code;
    return refuse_change(s, entity);
}

/* For a task that has a rule. */
static int check_work(strata *s, const struct st_record *r, const struct st_op *op,
                      const char *entity, const struct st_task *t)
{
    if (is_about(op, "group") && op->value.n > 0 && !t->is_group)
        return check_new_group(s, entity);
    if (!sets_done(op))
        return STRATA_OK;

    bool stays_group = st_landing_written(r, op->entity, "group") == NULL;
    bool done_by_parts = t->is_group && stays_group && t->parts > 0;
    if (done_by_parts || st_landing_written(r, op->entity, "landed") != NULL)
        return STRATA_OK;
    return st_task_refuse_unlanded(s, entity);
}

static int check_task(strata *s, const struct st_record *r, const struct st_op *op)
{
    char entity[ST_NUMBERED_SIZE + 1];
    snprintf(entity, sizeof entity, "%.*s", (int)op->entity.n, op->entity.p);

    struct st_task t;
    enum st_code got = st_task_summary(s, entity, &t);
    if (got == ST_NOT_FOUND || (got == ST_OK && !t.is_task))
        return STRATA_OK;

    bool has_rule = false;
    if (got == ST_OK)
        got = st_landing_is_required(s, entity, &has_rule);
    int code = st_task_code(s, got);
    if (code == STRATA_OK && moves_task(op))
        code = check_move(s, r, entity);
    if (code != STRATA_OK || !has_rule)
        return code;

    /* A task that is done may be said to be so again. */
    bool is_done_again = t.state == ST_TASK_DONE && sets_done(op);
    return is_done_again ? STRATA_OK : check_work(s, r, op, entity, &t);
}

static int check_record(strata *s, const struct st_record *r)
{
    if (!st_landing_is_used(s))
        return STRATA_OK;

    int code = STRATA_OK;
    for (size_t i = 0; i < r->op_count && code == STRATA_OK; i++) {
        if (is_suspect(&r->ops[i]))
            code = check_task(s, r, &r->ops[i]);
        else if (adds_part(&r->ops[i]))
            code = check_new_part(s, r, &r->ops[i]);
    }
    return code;
}

static int check_leaving(strata *s, struct st_str entity)
{
    char task[STRATA_NAME_SIZE_MAX + 1];
    (void)st_take_text(&entity, "#");
    bool is_moving = st_composed_find_move(s, task) && st_str_equal(entity, st_str_of(task));
    return is_moving ? st_composed_refuse_move(s, task) : STRATA_OK;
}

void st_landing_guard_install(strata *s)
{
    s->needs_guard = needs_guard;
    s->guard = check_record;
    s->queue_guard = check_leaving;
}
