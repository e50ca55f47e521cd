/* task_unclear_dependencies.c - see task_unclear_dependencies.h. */
#include "api/tasks/task_unclear_dependencies.h"

#include "api/tasks/task_deleted_lines.h"
#include "api/tasks/task_duplicates.h"
#include "engine/markdown/queue_rows.h"

/* The record of a step has a link for each task, and four more operations. If a name fits more tasks,
 * it stays missing until the operator decides. */
#define FITS_MAX     60
#define STEP_OPS_MAX (FITS_MAX + 4)

enum st_code st_task_fits(strata *s, struct st_str name, struct st_str *fits)
{
    struct st_view_source source = {.kv = st_index_kv(s->index)};
    struct st_view_call call = st_view_call_begin(&source, NULL);
    const char *text = st_arena_text(&s->arena, st_queue_fits(&call, name));
    st_view_allocated(&call, text != NULL);
    *fits = st_str_of(text);
    return st_view_call_end(&call);
}

static struct st_op link_op(enum st_op_kind kind, const char *entity, struct st_str target)
{
    struct st_op op = st_task_op(kind, entity, "depends", target);
    op.value_kind = ST_VALUE_LINK;
    return op;
}

static struct st_op entry_op(enum st_op_kind kind, struct st_str entry)
{
    return st_task_op(kind, ST_LINES_ENTITY, ST_UNCLEAR_ATTRIBUTE, entry);
}

/* Within a read: whether the member that `removal` removes exists. */
static bool has_member(strata *s, struct st_view_call *c, const struct st_op *removal)
{
    const struct st_kv *kv = st_index_kv(s->index);
    st_buf_reset(&c->text);
    st_key_member(&c->text, removal->entity, removal->attribute, removal->value_kind,
                  removal->value);
    if (!st_view_allocated(c, !c->text.failed))
        return false;

    struct st_str row;
    enum st_code code = kv->get(kv->ctx, st_buf_str(&c->text), &row);
    return code != ST_NOT_FOUND && st_view_check(c, code);
}

/* --- adding and dropping ---------------------------------------------------------------------- */

bool st_unclear_ops(struct st_arena *arena, const char *entity, struct st_str name,
                    struct st_op ops[ST_UNCLEAR_OPS])
{
    ST_AUTO(st_view_call_end) struct st_view_call call = st_view_call_begin(NULL, NULL);
    struct st_unclear u = {st_str_of(entity + 1), ST_STR(""), name};
    const char *entry = st_arena_text(arena, st_unclear_entry(&call, u));
    const char *link = st_arena_text(arena, st_queue_missing_link(&call, name));

    ops[0] = entry_op(ST_OP_ADD, st_str_of(entry));
    ops[1] = link_op(ST_OP_ADD, entity, st_str_of(link));
    return call.code == ST_OK && entry != NULL && link != NULL;
}

void st_unclear_report(strata *s, const char *entity, struct st_str name)
{
    st_lib_notice(s,
                  "task %s waits for `%.*s`, which is unknown or ambiguous; see `strata pending`",
                  entity + 1, (int)st_text_cut(name, 60).n, name.p);
}

int st_unclear_add(strata *s, const char *entity, struct st_str name)
{
    ST_AUTO(st_arena_reset) struct st_arena arena = {NULL};
    struct st_op ops[ST_UNCLEAR_OPS];
    if (!st_unclear_ops(&arena, entity, name, ops))
        return st_lib_no_memory(s);

    struct st_record r = st_task_record(s, ops, ST_UNCLEAR_OPS);
    int code = st_lib_append(s, &r, NULL, NULL, ST_APPEND_UNGUARDED);
    if (code == STRATA_OK)
        st_unclear_report(s, entity, name);
    return code;
}

int st_unclear_drop(strata *s, const char *entity, const char *name, bool *dropped)
{
    ST_AUTO(st_view_call_end) struct st_view_call call = st_view_call_begin(NULL, NULL);
    struct st_str bare = st_str_of(name);
    st_take_text(&bare, ST_MISSING_ID);
    struct st_str link = st_queue_missing_link(&call, bare);

    *dropped = false;
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    /* A task also waits for what its twins wait for. */
    ST_AUTO(st_buf_release) struct st_buf tasks = st_buf_new();
    st_buf_add(&tasks, entity, strlen(entity) + 1);
    st_view_check(&call, st_twins_list(s, entity, &tasks));

    struct st_op ops[STEP_OPS_MAX];
    size_t count = 0;
    for (struct st_str rest = st_buf_str(&tasks); rest.n > 0 && count < STEP_OPS_MAX;) {
        ops[count] = link_op(ST_OP_REMOVE, st_take_until(&rest, '\0').p, link);
        if (has_member(s, &call, &ops[count]))
            count++;
    }
    code = st_lib_end_with(s, call.code);
    if (code != STRATA_OK || count == 0)
        return code;

    struct st_record r = st_task_record(s, ops, count);
    code = st_lib_append(s, &r, NULL, NULL, 0);
    *dropped = code == STRATA_OK;
    return code;
}

/* --- deleted lines ---------------------------------------------------------------------------- */

/* Within a read: the task, or its lead, if that is cancelled because its line was deleted. NULL: it is not. */
static const char *deleted_task(strata *s, struct st_str entity)
{
    const char *lead = st_twins_lead(s, entity);
    struct st_task t;
    struct st_str reason;
    bool is_deleted =
        lead != NULL && st_task_summary(s, lead, &t) == ST_OK && t.state == ST_TASK_CANCELLED &&
        st_task_shown(s, lead, "reason", &reason, &(struct st_attribute){0}) == ST_OK &&
        st_reason_is_deleted_line(reason);
    return is_deleted ? lead : NULL;
}

/* Appends the target and the dependent of a row 'v' (engine/causal/task.h). */
static enum st_code note_link(void *arg, struct st_str key, struct st_str value)
{
    struct st_buf *links = arg;
    struct st_task_id id;
    (void)value;
    struct st_str target = st_str_of(key.p + strlen("qv"));
    if (st_task_id_take(key, strlen("qv") + target.n + 1, &id)) {
        st_buf_add_item(links, target);
        st_task_id_add(links, id);
        st_buf_add_char(links, '\0');
    }
    return links->failed ? ST_NO_MEMORY : ST_OK;
}

int st_unclear_follow_deleted(strata *s)
{
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    ST_AUTO(st_arena_reset) struct st_arena arena = {NULL};
    ST_AUTO(st_buf_release) struct st_buf links = st_buf_new(), steps = st_buf_new();
    const struct st_kv *kv = st_index_kv(s->index);
    enum st_code got = kv->scan(kv->ctx, ST_STR("qv"), ST_STR(""), note_link, &links);
    for (struct st_str rest = st_buf_str(&links); got == ST_OK && rest.n > 0;) {
        struct st_str target = st_take_until(&rest, '\0');
        const char *entity = st_take_until(&rest, '\0').p, *deleted = deleted_task(s, target);
        struct st_task t;
        if (deleted == NULL || st_task_summary(s, entity, &t) != ST_OK || st_task_settled(&t))
            continue;
        struct st_op ops[1 + ST_UNCLEAR_OPS] = {link_op(ST_OP_REMOVE, entity, target)};
        steps.failed |= !st_unclear_ops(&arena, entity, st_str_of(deleted + 1), ops + 1);
        st_buf_add(&steps, ops, sizeof ops);
    }
    code = st_lib_end_with(s, steps.failed ? ST_NO_MEMORY : got);

    struct st_op(*list)[1 + ST_UNCLEAR_OPS] = (void *)steps.p;
    for (size_t i = 0; code == STRATA_OK && i < steps.n / sizeof *list; i++) {
        struct st_record r = st_lib_record(s, list[i], 1 + ST_UNCLEAR_OPS);
        code = st_lib_append(s, &r, NULL, NULL, ST_APPEND_UNGUARDED);
    }
    return code;
}

/* --- the step of one entry -------------------------------------------------------------------- */

struct unclear_step {
    strata *s;
    struct st_view_source source;
    struct st_view_call call;
    const struct st_item *entry;
    struct st_unclear u;
    const char *entity;
    struct st_op ops[STEP_OPS_MAX];
    struct st_record record;
};

static void step_add(struct unclear_step *x, struct st_op op)
{
    ST_ASSERT(x->record.op_count < STEP_OPS_MAX);
    x->ops[x->record.op_count++] = op;
}

static size_t count_ids(struct st_str list)
{
    size_t count = 0;
    for (struct st_str id; st_task_line_next(&list, &id);)
        count++;
    return count;
}

static bool closes_cycle(const struct unclear_step *x, const char *target)
{
    strata_error kept = x->s->error;
    int code = st_task_may_precede(x->s, (struct st_moment){target, true},
                                   (struct st_moment){x->entity, false});
    x->s->error = kept;
    return code == STRATA_CONFLICT;
}

enum cycles { WITHOUT_CYCLES, WITH_CYCLES };

/* The operator may have removed the link to an earlier fit, so only new ones count. Returns how many. */
static size_t link_new_fits(struct unclear_step *x, struct st_str fits, enum cycles cycles)
{
    size_t count = 0;
    for (struct st_str id; st_task_line_next(&fits, &id);) {
        struct st_str target = st_queue_entity(&x->call, id);
        bool is_new = !st_queue_lists(x->u.fits, id) && deleted_task(x->s, target) == NULL;
        if (is_new && (cycles == WITH_CYCLES || !closes_cycle(x, target.p))) {
            step_add(x, link_op(ST_OP_ADD, x->entity, target));
            count++;
        }
    }
    return count;
}

static void explain_ambiguity(struct unclear_step *x, struct st_str fits)
{
    struct st_view_call *c = &x->call;
    st_buf_reset(&c->text);
    st_buf_printf(&c->text, "[depends:%s] is ambiguous: it may mean any of the tasks %s",
                  x->u.name.p, fits.p);
    st_view_allocated(c, !c->text.failed);
    step_add(x, st_task_op(ST_OP_ADD, x->entity, "comment", st_view_keep(c, st_buf_str(&c->text))));
}

static void plan_links(struct unclear_step *x, struct st_op end_of_missing)
{
    struct st_unclear next = x->u;
    next.fits = st_queue_fits_later(&x->call, x->u, x->entry->time);
    if (st_str_equal(next.fits, x->u.fits) || count_ids(next.fits) > FITS_MAX)
        return;

    /* A task that waits for this one is hardly meant, unless no other fits. */
    bool was_missing = x->u.fits.n == 0;
    size_t linked = link_new_fits(x, next.fits, WITHOUT_CYCLES);
    if (was_missing && linked == 0)
        linked = link_new_fits(x, next.fits, WITH_CYCLES);
    if (was_missing && linked == 0)
        return;
    if (was_missing)
        step_add(x, end_of_missing);
    if (count_ids(next.fits) > 1)
        explain_ambiguity(x, next.fits);

    step_add(x, entry_op(ST_OP_REMOVE, x->entry->value));
    step_add(x, entry_op(ST_OP_ADD, st_unclear_entry(&x->call, next)));
}

static bool waits(struct unclear_step *x)
{
    struct st_task t;
    enum st_code code = st_task_summary(x->s, x->entity, &t);
    if (code == ST_NOT_FOUND || !st_view_check(&x->call, code))
        return false;
    return !st_task_settled(&t) && t.waits > 0;
}

/* Within a read: makes the record. STRATA_EXISTS: there is nothing to write. */
static int plan_step(strata *s, void *arg)
{
    struct unclear_step *x = arg;
    struct st_view_call *c = &x->call;
    x->source.kv = st_index_kv(s->index);
    x->record.op_count = 0;

    struct st_op end_of_entry = entry_op(ST_OP_REMOVE, x->entry->value);
    struct st_op end_of_missing =
        link_op(ST_OP_REMOVE, x->entity, st_queue_missing_link(c, x->u.name));
    bool is_listed = has_member(s, c, &end_of_entry);
    bool is_needed = x->u.fits.n == 0 ? has_member(s, c, &end_of_missing) : waits(x);
    if (is_listed && is_needed)
        plan_links(x, end_of_missing);
    else if (is_listed)
        step_add(x, end_of_entry);

    if (c->code != ST_OK)
        return st_task_code(s, c->code);
    return x->record.op_count > 0 ? STRATA_OK : STRATA_EXISTS;
}

/* Runs plan_step() within the caller's read, or else under the append lock with a write. */
enum step_mode { ONLY_LOOK, WRITE };

static int run_step(strata *s, const struct st_item *entry, enum step_mode mode)
{
    struct unclear_step x = {.s = s, .entry = entry, .u = st_unclear_parse(entry->value)};
    x.call = st_view_call_begin(&x.source, NULL);
    x.entity = st_queue_entity(&x.call, x.u.task).p;
    x.u.name = st_view_keep(&x.call, x.u.name);
    x.record = st_lib_record(s, x.ops, 0);

    int code;
    if (mode == WRITE)
        code = st_lib_append(s, &x.record, plan_step, &x, STRATA_NO_FLUSH | ST_APPEND_UNGUARDED);
    else
        code = plan_step(s, &x);
    st_view_call_end(&x.call);
    return code;
}

/* --- all entries ------------------------------------------------------------------------------ */

static enum st_code read_entries(strata *s, struct st_read_scratch *scratch,
                                 struct st_attribute *out)
{
    return st_attribute_read(st_index_kv(s->index), ST_STR(ST_LINES_ENTITY),
                             ST_STR(ST_UNCLEAR_ATTRIBUTE), scratch, out);
}

static uint64_t record_count(strata *s)
{
    struct st_index_totals totals;
    st_index_totals(s->index, &totals);
    return totals.records;
}

bool st_unclear_is_due(strata *s)
{
    if (s->unclear_followed == record_count(s))
        return false;

    struct st_attribute entries;
    bool is_due = read_entries(s, &s->read, &entries) != ST_OK || entries.count > 0;
    if (!is_due)
        s->unclear_followed = record_count(s);
    return is_due;
}

/* Within a read: appends the entries that need a record, as struct st_item. `scratch` lends their texts. */
static int list_due(strata *s, struct st_read_scratch *scratch, struct st_buf *due)
{
    struct st_attribute entries;
    int code = st_task_code(s, read_entries(s, scratch, &entries));
    for (size_t i = 0; code == STRATA_OK && i < entries.count; i++) {
        code = run_step(s, &entries.items[i], ONLY_LOOK);
        if (code == STRATA_OK)
            st_buf_add(due, &entries.items[i], sizeof *entries.items);
        if (code == STRATA_EXISTS)
            code = STRATA_OK;
    }
    return due->failed ? st_lib_no_memory(s) : code;
}

int st_unclear_follow(strata *s)
{
    ST_AUTO(st_read_scratch_release) struct st_read_scratch scratch;
    st_read_scratch_init(&scratch, st_alloc_libc());
    ST_AUTO(st_buf_release) struct st_buf due = st_buf_new();
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    uint64_t records = record_count(s);
    code = list_due(s, &scratch, &due);
    st_lib_end(s);

    const struct st_item *entries = (const void *)due.p;
    for (size_t i = 0; code == STRATA_OK && i < due.n / sizeof *entries; i++) {
        code = run_step(s, &entries[i], WRITE);
        if (code == STRATA_EXISTS)
            code = STRATA_OK; /* another process was faster */
    }
    if (code == STRATA_OK)
        s->unclear_followed = records;
    return code;
}
