/*
 * task_import_heirs.c - lets what users have set follow the lines that it was about.
 *
 * If a task is split, or two are joined, lines move to a task that the merge knows nothing of. That *heir* gets
 * the hold, the comments and the dependencies, and tasks that waited for those lines wait for it too. Unless it
 * has its own, it also gets the priority, the assignment and the rules.
 */
#include "api/imports/task_import.h"

static void note_bequest(struct task_import *m, struct merged_task *from, struct merged_task *heir)
{
    /* A task inherits once, when the file moves the lines. Otherwise a lifted hold would come back. */
    const struct st_task_merge *merge = &heir->merge;
    bool has_new_text = merge->next_base.hashes[ST_MERGE_TEXT] != merge->base.hashes[ST_MERGE_TEXT];
    bool gets_lines_now = !heir->exists || heir->is_replaced || has_new_text;
    bool can_inherit =
        gets_lines_now && !st_import_is_frozen(heir) && !st_import_is_settled(&merge->result);
    if (!can_inherit || st_import_is_frozen(from) || from->is_replaced)
        return;

    struct task_bequest *bequest = st_import_take(m, 1, sizeof *bequest);
    if (bequest == NULL)
        return;

    *bequest = (struct task_bequest){from, heir, heir->bequests};
    heir->bequests = bequest;
    from->heir_count++;
}

/* --- values ----------------------------------------------------------------------------------- */

/* Lines that a user has cancelled may now be mixed with others, so an operator has to decide about the heir. */
static void pass_hold(struct task_import *m, const struct merged_task *from,
                      struct merged_task *heir)
{
    bool is_held = from->stage == STRATA_STAGE_HELD;
    bool is_stopped = is_held || from->stage == STRATA_STAGE_CANCELLED;
    bool file_may_lift = !m->options.by_model && !st_task_is_edited(&from->merge, ST_MERGE_STATE);
    if (!is_stopped || file_may_lift || st_task_version_state(&heir->merge.result) != ST_TASK_OPEN)
        return;

    char reason[ST_NUMBERED_SIZE + 64];
    (void)snprintf(reason, sizeof reason, "it has lines of task %s, which was %s", from->entity + 1,
                   is_held ? "on hold" : "cancelled");
    heir->reason = st_import_stored_value(m, from->entity, "reason");
    if (heir->reason.n == 0 || !is_held)
        heir->reason = st_import_keep(m, st_str_of(reason));
    heir->merge.result.values[ST_MERGE_STATE] =
        is_held ? from->merge.ours.values[ST_MERGE_STATE] : ST_STR("held");
}

static void pass_values(const struct merged_task *from, struct merged_task *heir)
{
    static const enum st_merge_field fields[] = {ST_MERGE_PRIORITY, ST_MERGE_AGENT,
                                                 ST_MERGE_CHANNEL};
    for (size_t i = 0; i < sizeof fields / sizeof *fields; i++)
        if (st_task_is_edited(&from->merge, fields[i]) && heir->merge.ours.values[fields[i]].n == 0)
            heir->merge.result.values[fields[i]] = from->merge.ours.values[fields[i]];
}

/* --- dependencies ----------------------------------------------------------------------------- */

static void inherit_dependency(struct task_import *m, struct merged_task *t, const char *on)
{
    struct st_task_set *depends = &t->merge.result.depends;
    if (strcmp(t->entity, on) == 0 || st_task_set_has(*depends, on))
        return;

    const char **more = st_import_take(m, depends->count + 1, sizeof *more);
    if (more == NULL)
        return;

    for (size_t i = 0; i < depends->count; i++)
        more[i] = depends->entities[i];
    more[depends->count++] = on;
    depends->entities = more;
    t->inherited_depends_count++;
}

static void pass_depends(struct task_import *m, const struct merged_task *from,
                         struct merged_task *heir)
{
    struct st_task_set ours = from->merge.ours.depends;
    for (size_t i = 0; i < ours.count; i++)
        if (!st_task_set_has(from->merge.base.depends, ours.entities[i]))
            inherit_dependency(m, heir, ours.entities[i]);
}

/* For the entity of a task, `heirs` has their count in the scope 0, and the item of the nth in the scope n. */
static void wait_for_heirs(struct task_import *m, const struct st_map *heirs,
                           struct merged_task *waiter)
{
    struct st_task_set depends = waiter->merge.result.depends;
    for (size_t i = waiter->merge.file_depends_count; i < depends.count; i++) {
        struct st_str entity = st_str_of(depends.entities[i]);
        for (size_t n = 1; n <= st_map_get(heirs, 0, entity); n++)
            inherit_dependency(m, waiter, m->tasks[st_map_get(heirs, n, entity)].entity);
    }
}

int st_import_pass_to_heirs(struct task_import *m)
{
    if (m->of_plan.count == 0)
        return STRATA_OK;
    if (!st_import_find_heirs(m, note_bequest))
        return st_lib_no_memory(m->s);

    struct st_map heirs = {0};
    for (size_t i = 0; i < m->count; i++) {
        for (const struct task_bequest *b = m->tasks[i].task->bequests; b != NULL; b = b->next) {
            pass_hold(m, b->from, b->heir);
            pass_values(b->from, b->heir);
            pass_depends(m, b->from, b->heir);

            size_t n = ++*st_map_at(&heirs, 0, st_str_of(b->from->entity));
            *st_map_at(&heirs, n, st_str_of(b->from->entity)) = i;
        }
    }

    for (size_t i = 0; i < m->merged_count; i++)
        if (!st_import_is_frozen(m->merged[i]) &&
            !st_import_is_settled(&m->merged[i]->merge.result))
            wait_for_heirs(m, &heirs, m->merged[i]);
    return st_map_release(&heirs) ? STRATA_OK : st_lib_no_memory(m->s);
}

/* --- comments and rules ----------------------------------------------------------------------- */

static int add_comments(struct task_import *m, const struct task_bequest *b)
{
    struct st_attribute a;
    struct st_str shown;
    int code = st_task_code(m->s, st_task_shown(m->s, b->from->entity, "comment", &shown, &a));
    if (code != STRATA_OK)
        return code;

    /* To write a record reads the index, and so ends the loan of the attribute. */
    size_t count = a.count;
    struct st_str *comments = st_import_take(m, count, sizeof *comments);
    if (comments == NULL)
        return st_lib_no_memory(m->s);
    for (size_t i = 0; i < count; i++)
        comments[i] = st_import_keep(m, a.items[i].value);

    for (size_t i = 0; i < count && code == STRATA_OK; i++) {
        if (comments[i].n > 0)
            st_import_add_op(m, ST_OP_ADD, b->heir->entity, "comment", comments[i]);
        code = st_import_write_if_full(m);
    }
    return code;
}

static void add_rule(struct task_import *m, const struct merged_task *heir, const char *rule)
{
    struct st_str value = st_import_stored_value(m, heir->entity, rule);
    if (value.n > 0)
        return;

    for (const struct task_bequest *b = heir->bequests; b != NULL && value.n == 0; b = b->next)
        value = st_import_stored_value(m, b->from->entity, rule);
    st_import_add_text(m, heir->entity, rule, value);
}

int st_import_add_inherited(struct task_import *m, const struct merged_task *heir)
{
    int code = STRATA_OK;
    for (const struct task_bequest *b = heir->bequests; b != NULL && code == STRATA_OK; b = b->next)
        code = add_comments(m, b);

    for (size_t i = 0; i < st_task_field_count && heir->bequests != NULL; i++)
        if ((st_task_fields[i].flags & STRATA_FIELD_RULE) != 0)
            add_rule(m, heir, st_task_fields[i].name);
    return code;
}
