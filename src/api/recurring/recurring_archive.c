/*
 * recurring_archive.c - taking old occurrences out of the live data, before an archive is made.
 *
 * An occurrence loses its title and its texts, so it is no task any more; its history keeps them.
 * Its state stays. That keeps any copy from writing it again, and its dependents from waiting.
 */
#include "api/recurring/recurring.h"

static const char *const removed[] = {"title", "data", "key", "result", "reason", "checkpoint"};

#define REMOVED_COUNT (sizeof removed / sizeof *removed)

struct archived_task {
    const char *entity;
    struct st_op ops[REMOVED_COUNT + 1];
    struct st_record record;
};

/* Makes the record under the append lock, because a person may reopen the task. */
static int plan_removal(strata *s, void *arg)
{
    struct archived_task *task = arg;
    struct st_task t;
    enum st_code code = st_task_summary(s, task->entity, &t);
    if (code == ST_OK && (!t.is_task || !st_task_settled(&t)))
        return STRATA_EXISTS;

    struct st_record *r = &task->record;
    r->ops[r->op_count++] = st_task_op(ST_OP_SET, task->entity, "archived", ST_STR("yes"));
    for (size_t i = 0; i < REMOVED_COUNT && code == ST_OK; i++) {
        struct st_attribute a;
        struct st_str value;
        code = st_task_shown(s, task->entity, removed[i], &value, &a);
        if (value.n > 0)
            r->ops[r->op_count++] = st_task_op(ST_OP_UNSET, task->entity, removed[i], ST_STR(""));
    }
    return st_task_code(s, code);
}

static int remove_tasks(strata *s, struct st_str entities)
{
    int code = STRATA_OK;
    while (entities.n > 0 && (code == STRATA_OK || code == STRATA_EXISTS)) {
        struct archived_task task = {.entity = st_take_until(&entities, '\0').p};
        task.record = st_lib_record(s, task.ops, 0);
        code = st_lib_append(s, &task.record, plan_removal, &task,
                             STRATA_NO_FLUSH | ST_APPEND_BY(ST_BY_STRATA));
    }
    return code == STRATA_EXISTS ? STRATA_OK : code;
}

/* The last occurrence stays, and so does the one whose result the next agent gets. A failed one
 * stays too, since a person has yet to decide about it. */
static enum st_code collect_old(strata *s, const char *recurring, int64_t until_s,
                                struct st_buf *out)
{
    struct st_task_id id;
    (void)st_task_id_parse(st_str_of(recurring), &id);
    struct st_series series = st_series_of(id);

    struct st_occurrence last, ran, old = {.time_s = until_s + 1};
    enum st_code code = st_occurrence_last(s, series, ST_ANY_STATE, st_recurring_now(s), &last);
    if (code == ST_OK)
        code = st_occurrence_last(s, series, ST_RAN, last.time_s, &ran);

    while (code == ST_OK) {
        code = st_occurrence_last(s, series, ST_SETTLED, old.time_s - 1, &old);
        if (code != ST_OK || old.time_s == 0)
            break;
        if (old.is_task && old.time_s != last.time_s && old.time_s != ran.time_s)
            code = st_recurring_tree(s, old.entity, out);
    }
    return code;
}

int st_recurring_archive(strata *s, uint64_t until_ms)
{
    ST_AUTO(st_buf_release) struct st_buf recurring_tasks = st_buf_new();
    ST_AUTO(st_buf_release) struct st_buf old = st_buf_new();
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    int64_t until_s = st_recurring_now(s);
    if (until_ms / 1000 < (uint64_t)until_s)
        until_s = (int64_t)(until_ms / 1000);

    enum st_code got = st_recurring_list(s, &recurring_tasks);
    for (struct st_str rest = st_buf_str(&recurring_tasks); rest.n > 0 && got == ST_OK;)
        got = collect_old(s, st_take_until(&rest, '\0').p, until_s, &old);
    code = st_lib_end_with(s, got);
    if (code != STRATA_OK || old.n == 0)
        return code;

    code = remove_tasks(s, st_buf_str(&old));
    return code == STRATA_OK ? strata_flush(s) : code;
}
