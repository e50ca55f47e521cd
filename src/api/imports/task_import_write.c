/* task_import_write.c - writes what the merge has changed in each task, and reports it. */
#include "api/imports/task_import.h"

#include "api/tasks/task_unclear_dependencies.h"
#include "base/util/text_scan.h"

/* --- links ------------------------------------------------------------------------------------ */

static int add_unclear(struct task_import *m, const struct merged_task *t, const char *name)
{
    if (!st_unclear_ops(&m->texts, t->entity, st_str_of(name), &m->ops[m->op_count]))
        return st_lib_no_memory(m->s);
    m->op_count += ST_UNCLEAR_OPS;
    m->bytes += ST_UNCLEAR_OPS * (strlen(name) + 150);

    bool waits = !st_task_finished(st_task_version_state(&t->merge.result));
    if (waits && !m->plan.dry_run && !m->has_unclear) {
        st_unclear_report(m->s, t->entity, st_str_of(name));
        m->has_unclear = true;
    }
    return STRATA_OK;
}

/* Adds an operation of this kind for each entity of `set` that `other` lacks. */
static int add_difference(struct task_import *m, const struct merged_task *t, enum st_op_kind kind,
                          struct st_task_set set, struct st_task_set other, unsigned *changed)
{
    struct st_map has = {0};
    for (size_t i = 0; i < other.count; i++)
        *st_map_at(&has, 0, st_str_of(other.entities[i])) = 1;

    int code = has.failed ? st_lib_no_memory(m->s) : STRATA_OK;
    for (size_t i = 0; i < set.count && code == STRATA_OK; i++) {
        if (st_map_get(&has, 0, st_str_of(set.entities[i])) != 0)
            continue;

        struct st_str name = st_str_of(set.entities[i]);
        if (kind == ST_OP_ADD && st_take_text(&name, ST_MISSING_LINK))
            code = add_unclear(m, t, name.p);
        else
            st_import_add_link(m, kind, t->entity, "depends", set.entities[i]);
        *changed |= ST_MERGE_BIT(ST_MERGE_DEPENDS);
        if (code == STRATA_OK)
            code = st_import_write_if_full(m);
    }
    (void)st_map_release(&has);
    return code;
}

/* Whether the link is an attribute of the task, other than its dependencies. */
static bool is_attribute(const struct strata_task_link *link)
{
    static const char *const others[] = {"depends",       STRATA_LINK_GROUP, STRATA_LINK_FORMER_KEY,
                                         ST_LINK_PLANNED, ST_LINK_EXPORTED,  ST_LINK_AWAITED};
    for (size_t i = 0; i < sizeof others / sizeof *others; i++)
        if (strcmp(link->kind, others[i]) == 0)
            return false;
    return true;
}

static int add_other_link(struct task_import *m, const struct merged_task *t,
                          const struct strata_task_link *link)
{
    if (strcmp(link->kind, ST_LINK_UNCLEAR) == 0)
        return add_unclear(m, t, link->key);

    if (strcmp(link->kind, ST_LINK_WRITTEN_AS) == 0) {
        st_import_add_link(m, ST_OP_ADD, ST_LINES_ENTITY, link->key, t->entity);
    } else if (is_attribute(link)) {
        const char *target = st_import_target_of(m, link->key);
        m->out->unknown += target == NULL;
        if (target != NULL)
            st_import_add_link(m, ST_OP_ADD, t->entity, link->kind, target);
    }
    return STRATA_OK;
}

/* Only a new task gets these. */
static int add_other_links(struct task_import *m, const struct merged_task *t)
{
    const strata_task_item *item = t->source->item;
    int code = STRATA_OK;
    for (size_t i = 0; i < item->link_count && code == STRATA_OK; i++) {
        code = add_other_link(m, t, &item->links[i]);
        if (code == STRATA_OK)
            code = st_import_write_if_full(m);
    }
    return code;
}

/* --- values ----------------------------------------------------------------------------------- */

static void add_unless_stored(struct task_import *m, const struct merged_task *t,
                              const char *attribute, struct st_str value)
{
    struct st_str stored = t->exists ? st_import_stored_value(m, t->entity, attribute) : ST_STR("");
    if (!st_str_equal(stored, value))
        st_import_add_op(m, value.n > 0 ? ST_OP_SET : ST_OP_UNSET, t->entity, attribute, value);
}

static struct st_str reason_of(const struct merged_task *t)
{
    bool was_held = t->stage == STRATA_STAGE_HELD;
    if (t->is_cancelled_now)
        return was_held ? ST_STR(ST_REPLACED ST_REPLACED_ON_HOLD) : ST_STR(ST_REPLACED);
    if (t->reason.n > 0 || st_task_version_state(&t->merge.result) != ST_TASK_HELD)
        return t->reason;
    return st_str_of(st_import_linked_key(t->source->item, ST_LINK_PLANNED));
}

/* As after `strata reopen`, a task that is to be done again has no result, and all its attempts. */
static void add_state(struct task_import *m, const struct merged_task *t)
{
    struct st_str state = t->merge.result.values[ST_MERGE_STATE];
    st_import_add_text(m, t->entity, "state", state.n > 0 ? state : ST_STR("open"));

    bool is_unfinished = !st_task_finished(st_task_version_state(&t->merge.result));
    if (is_unfinished || reason_of(t).n > 0)
        add_unless_stored(m, t, "reason", reason_of(t));
    if (is_unfinished && st_task_finished(st_task_version_state(&t->merge.ours))) {
        add_unless_stored(m, t, "result", ST_STR(""));
        add_unless_stored(m, t, "retries", ST_STR(""));
    }
}

static void add_value(struct task_import *m, const struct merged_task *t, enum st_merge_field field)
{
    struct st_str value = t->merge.result.values[field];
    const char *attribute = st_merge_attribute(field);
    if (field == ST_MERGE_STATE)
        add_state(m, t);
    else if (value.n == 0)
        st_import_add_op(m, ST_OP_UNSET, t->entity, attribute, ST_STR(""));
    else if (field == ST_MERGE_PARENT)
        st_import_add_link(m, ST_OP_SET, t->entity, attribute, value.p);
    else
        st_import_add_text(m, t->entity, attribute, value);
}

static void add_base(struct task_import *m, const struct merged_task *t)
{
    ST_AUTO(st_buf_release) struct st_buf base = st_buf_new();
    struct st_task_base next = t->merge.next_base;

    /* If a group outlasts the file's change, a later import may still end it. */
    bool stays_group = t->merge.base.is_group && t->is_group && !t->is_ungrouped_now;
    next.is_group = stays_group || (t->source != NULL && st_import_is_group(t->source->item));
    st_task_base_write(&next, STRATA_VALUE_SIZE_MAX - ST_TIME_SIZE, &base);
    m->lacks_memory |= base.failed;
    st_import_add_dated(m, t->entity, ST_IMPORT_BASE_FIELD, t->stored_base, st_buf_str(&base));
}

/* What tells where the task comes from. None of it counts as a change. */
static int add_origin(struct task_import *m, const struct merged_task *t)
{
    const struct imported *source = t->source;
    if (!t->exists)
        st_import_add_text(m, t->entity, "key", st_str_of(source->key));
    if (!t->exists || source->takes_name)
        st_import_add_text(m, t->entity, "imported", st_str_of(m->from));

    const char *decision = st_import_linked_key(source->item, ST_LINK_PLANNED);
    if (decision != NULL)
        add_unless_stored(
            m, t, ST_PLANNED_FIELD,
            st_str_of(decision[0] != '\0' ? ST_PLANNED_FOR_PERSON : ST_PLANNED_PLAIN));
    if (m->is_three_way)
        add_base(m, t);

    struct st_str place;
    int code = st_import_new_place(m, (size_t)(source - m->tasks), &place);
    if (code == STRATA_OK)
        st_import_add_text(m, t->entity, ST_IN_PLAN_FIELD, place);
    return code;
}

/* If the links fill several records, the task must not be ready in between. So new dependencies come first. */
static int write_task(struct task_import *m, const struct merged_task *t, unsigned *changed)
{
    ST_ASSERT(t->exists || t->source != NULL);
    const struct st_task_version *ours = &t->merge.ours, *result = &t->merge.result;
    size_t link_count = t->exists ? ours->depends.count : t->source->item->link_count;
    int code = st_import_make_room(m, link_count + result->depends.count);
    if (code == STRATA_OK)
        code = add_difference(m, t, ST_OP_ADD, result->depends, ours->depends, changed);
    if (code == STRATA_OK)
        code = add_difference(m, t, ST_OP_REMOVE, ours->depends, result->depends, changed);
    if (code == STRATA_OK && !t->exists)
        code = add_other_links(m, t);
    if (code == STRATA_OK)
        code = st_import_add_inherited(m, t);
    if (code != STRATA_OK)
        return code;

    size_t count_before = m->op_count;
    for (enum st_merge_field f = 0; f < ST_MERGE_VALUES; f++) {
        if (st_str_equal(result->values[f], ours->values[f]))
            continue;

        add_value(m, t, f);
        *changed |= ST_MERGE_BIT(f);
    }
    if (t->source != NULL && st_import_is_group(t->source->item) && !t->is_group) {
        st_import_add_text(m, t->entity, "group", ST_STR("yes"));
        *changed |= ST_MERGE_BIT(ST_MERGE_GROUP);
    }
    if (t->is_ungrouped_now) {
        st_import_add_op(m, ST_OP_UNSET, t->entity, "group", ST_STR(""));
        *changed |= ST_MERGE_BIT(ST_MERGE_GROUP);
    }

    m->changes_known_task |= t->exists && m->op_count > count_before;
    if (t->source == NULL && t->merge.next_base.has_left)
        add_base(m, t);
    return t->source != NULL ? add_origin(m, t) : STRATA_OK;
}

/* --- the report ------------------------------------------------------------------------------- */

static const char *text_or_null(struct st_str value)
{
    return value.n > 0 ? value.p : NULL;
}

static const char *name_of(const struct task_import *m, const char *entity)
{
    const struct merged_task *t = entity != NULL ? st_import_task_at(m, entity) : NULL;
    return t != NULL && t->source != NULL ? t->source->item->key : entity;
}

static bool is_settled(struct task_import *m, const char *entity)
{
    const struct merged_task *t = st_import_task_at(m, entity);
    struct st_task summary;
    if (t != NULL)
        return st_import_is_settled(&t->merge.result);
    return st_task_summary(m->s, entity, &summary) == ST_OK && st_task_settled(&summary);
}

static enum strata_stage stage_after(struct task_import *m, const struct merged_task *t)
{
    const struct st_task_version *result = &t->merge.result;
    enum st_task_state state = st_task_version_state(result);
    bool keeps_state =
        st_str_equal(result->values[ST_MERGE_STATE], t->merge.ours.values[ST_MERGE_STATE]);
    if (t->exists && keeps_state && (state != ST_TASK_OPEN || t->merge.is_running))
        return t->stage;

    const struct st_env *env = m->s->log.env;
    struct st_task summary = {.is_task = true, .state = state};
    summary.waits =
        t->source != NULL && t->source->has_open_part && st_import_is_group(t->source->item);
    for (size_t i = 0; i < result->depends.count; i++)
        summary.waits += !is_settled(m, result->depends.entities[i]);
    (void)st_time_parse(result->values[ST_MERGE_NOT_BEFORE], &summary.not_before_ms);
    return st_stage_of(&summary, &(struct st_stage_facts){.now_ms = env->wall_ms(env->ctx)});
}

static void describe_depends(struct task_import *m, const struct merged_task *t,
                             struct st_import_report *r)
{
    struct st_task_set depends = t->merge.result.depends;
    const char **names = st_import_take(m, depends.count, sizeof *names);
    for (size_t i = 0; i < depends.count && names != NULL; i++) {
        const struct merged_task *on = st_import_task_at(m, depends.entities[i]);
        names[r->depends_count++] = name_of(m, depends.entities[i]);
        if (on != NULL && on->is_cancelled_now && on->heir_count == 0 && r->lost_dependency == NULL)
            r->lost_dependency = on->entity + 1;
    }

    r->depends = names;
    r->has_own_depends = depends.count != t->merge.file_depends_count ||
                         depends.count != t->merge.theirs.depends.count;
    if (st_import_is_settled(&t->merge.result))
        r->lost_dependency = NULL;
    if (t->dropped_dependency != NULL)
        r->dropped_dependency = t->dropped_dependency + 1;
}

static const char *removed_dependency(struct task_import *m, const struct merged_task *t,
                                      unsigned changed)
{
    struct st_task_set ours = t->merge.ours.depends;
    if ((changed & ST_MERGE_BIT(ST_MERGE_DEPENDS)) == 0 || t->dropped_dependency != NULL)
        return NULL;

    for (size_t i = 0; i < ours.count; i++)
        if (!st_task_set_has(t->merge.result.depends, ours.entities[i]) &&
            !is_settled(m, ours.entities[i]))
            return ours.entities[i] + 1;
    return NULL;
}

/* A group ends with its subtasks, and a task that was settled before needs no word. */
static bool has_left_file(const struct task_import *m, const struct merged_task *t)
{
    return t->is_of_plan && !t->is_group && !st_import_is_settled(&t->merge.ours) &&
           !m->options.is_excerpt;
}

static struct st_import_report describe(struct task_import *m, const struct merged_task *t,
                                        unsigned changed)
{
    const struct st_str *values = t->merge.result.values;
    struct st_import_report r = {
        .place = has_left_file(m, t) ? ST_LEFT_FILE : ST_OUTSIDE_FILE,
        .effect = changed != 0 ? STRATA_IMPORT_CHANGES : STRATA_IMPORT_KEEPS,
        .id = t->exists || !m->plan.dry_run ? t->entity + 1 : "",
        .key = t->key,
        .title = values[ST_MERGE_TITLE].p,
        .state = values[ST_MERGE_STATE].n > 0 ? values[ST_MERGE_STATE].p : "open",
        .stage = stage_after(m, t),
        .priority = ST_PRIORITY_DEFAULT,
        .agent = text_or_null(values[ST_MERGE_AGENT]),
        .channel = text_or_null(values[ST_MERGE_CHANNEL]),
        .not_before = text_or_null(values[ST_MERGE_NOT_BEFORE]),
        .parent = name_of(m, text_or_null(values[ST_MERGE_PARENT])),
        .changed = t->exists ? changed : 0,
        .overwritten = t->merge.overwritten,
        .kept = t->merge.kept,
        .withheld = t->merge.withheld,
        .stage_before = t->stage,
        .was_edited = st_task_is_edited(&t->merge, ST_MERGE_TITLE) ||
                      st_task_is_edited(&t->merge, ST_MERGE_TEXT),
        .inherits_from = t->bequests != NULL ? t->bequests->from->entity + 1 : NULL,
        .inherits_hold = t->reason.n > 0 && t->may_repeat == NULL && !t->awaits_decision,
        .hold_reason = t->awaits_decision ? t->reason.p : NULL,
        .removed_dependency = removed_dependency(m, t, changed),
        .has_heirs = t->heir_count > 0,
    };
    if (values[ST_MERGE_PRIORITY].n > 0)
        r.priority = (int)st_task_number_in(values[ST_MERGE_PRIORITY]);
    if (t->may_repeat != NULL) {
        r.may_repeat = t->may_repeat->entity + 1;
        r.repeated_stage =
            st_import_is_frozen(t->may_repeat) ? t->may_repeat->stage : STRATA_STAGE_HELD;
    }
    describe_depends(m, t, &r);
    if (t->source == NULL)
        return r;

    r.place = ST_IN_FILE;
    r.index = (size_t)(t->source - m->tasks);
    r.effect = t->exists ? r.effect : STRATA_IMPORT_ADDS;
    r.key = t->source->key;
    r.unknown = t->source->unknown;
    r.stays_finished = !t->is_group && st_task_finished(st_task_version_state(&t->merge.result)) &&
                       !st_task_finished(st_task_version_state(&t->merge.theirs));
    return r;
}

/* The public functions tell the file's state, and not the task's. */
static void tell_outcome(const struct task_import *m, const struct merged_task *t,
                         const struct st_import_report *r)
{
    const strata_task_item *item = t->source->item;
    struct st_str state = t->merge.theirs.values[ST_MERGE_STATE];
    bool is_items = st_task_state_of(state) == st_task_state_of(st_str_of(item->state));
    strata_import_outcome outcome = {.index = r->index,
                                     .effect = r->effect,
                                     .id = r->id,
                                     .key = r->key,
                                     .state = is_items ? item->state : text_or_null(state),
                                     .unknown = r->unknown};
    m->plan.tell(m->plan.arg, &outcome);
}

static void report(struct task_import *m, const struct merged_task *t, unsigned changed)
{
    if (t->source != NULL) {
        m->out->added += !t->exists;
        m->out->changed += t->exists && changed != 0;
        m->out->same += t->exists && changed == 0;
    }
    if (!m->is_three_way && m->plan.tell == NULL)
        return;

    struct st_import_report r = describe(m, t, changed);
    bool concerns_user = r.place != ST_OUTSIDE_FILE || changed != 0 || r.lost_dependency != NULL ||
                         r.dropped_dependency != NULL;
    if (m->is_three_way && concerns_user)
        m->options.report(m->plan.arg, &r);
    else if (!m->is_three_way && t->source != NULL)
        tell_outcome(m, t, &r);
}

/* --- all tasks -------------------------------------------------------------------------------- */

static int write_and_report(struct task_import *m, const struct merged_task *t)
{
    unsigned changed = 0;
    int code = write_task(m, t, &changed);
    if (code == STRATA_OK && m->lacks_memory)
        code = st_lib_no_memory(m->s);
    if (code == STRATA_OK)
        report(m, t, changed);
    return code;
}

static int write_others(struct task_import *m, bool are_cancelled)
{
    int code = STRATA_OK;
    for (size_t i = 0; i < m->merged_count && code == STRATA_OK; i++)
        if (m->merged[i]->source == NULL && m->merged[i]->is_cancelled_now == are_cancelled)
            code = write_and_report(m, m->merged[i]);
    return code;
}

int st_import_write_tasks(struct task_import *m)
{
    int code = STRATA_OK;
    for (size_t i = 0; i < m->count && code == STRATA_OK; i++)
        code = write_and_report(m, m->tasks[i].task);

    /* A cancelled task frees those that wait for it, so they get their new dependencies first. */
    if (code == STRATA_OK)
        code = write_others(m, false);
    return code == STRATA_OK ? write_others(m, true) : code;
}
