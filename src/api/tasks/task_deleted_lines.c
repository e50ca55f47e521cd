/*
 * task_deleted_lines.c - see task_deleted_lines.h.
 *
 * An edit of a file does not wait for the ledger, so it may cancel a task whose claim has not arrived yet.
 * Every replica that knows of both opens the task again. If the holder has ended the task meanwhile, its
 * outcome conflicts with the cancellation or with that reopening. Then the outcome wins, without a question.
 */
#include "api/tasks/task_deleted_lines.h"

#include <stdio.h>

/* The author of these records, by which a reopening is recognised. */
#define AUTHOR "strata"
/* If more replicas delete a line at once, an operator decides. */
#define DELETIONS_MAX 16

bool st_reason_is_deleted_line(struct st_str reason)
{
    size_t size = strlen(ST_LINE_DELETED);
    return reason.n >= size && memcmp(reason.p + reason.n - size, ST_LINE_DELETED, size) == 0;
}

bool st_task_go_to_group(strata *s, char entity[ST_NUMBERED_SIZE + 1])
{
    if (st_lib_begin(s) != STRATA_OK)
        return false;

    struct st_task t;
    bool has_group = st_task_summary(s, entity, &t) == ST_OK && t.parent.n > 0;
    if (has_group) {
        snprintf(entity, ST_NUMBERED_SIZE + 1, "%.*s", (int)t.parent.n, t.parent.p);
        has_group = st_task_is_group(s, entity);
    }
    st_lib_end(s);
    return has_group;
}

const struct st_held_one *st_task_holder_within(strata *s, const char *entity)
{
    for (size_t i = 0; i < s->held.count; i++) {
        char outer[ST_NUMBERED_SIZE + 1];
        strcpy(outer, s->held.list[i].entity);
        for (int depth = 0; depth < ST_GROUP_DEPTH_MAX && strcmp(outer, entity) != 0; depth++)
            if (!st_task_go_to_group(s, outer))
                break;
        if (strcmp(outer, entity) == 0)
            return &s->held.list[i];
    }
    return NULL;
}

struct task_restoring {
    const char *entity;
    bool is_claimed;
    struct st_op ops[2]; /* the new state and reason; their values are lent by the arena */
};

struct task_reasons {
    struct st_dot deletions[DELETIONS_MAX];
    size_t deletion_count;
    struct st_str other; /* such as that of a failure */
};

static enum st_code read_reasons(strata *s, const char *entity, struct task_reasons *out)
{
    struct st_str shown;
    struct st_attribute a;
    enum st_code code = st_task_shown(s, entity, "reason", &shown, &a);
    for (size_t i = 0; code == ST_OK && i < a.count && out->deletion_count < DELETIONS_MAX; i++) {
        if (st_reason_is_deleted_line(a.items[i].value))
            out->deletions[out->deletion_count++] = a.items[i].dot;
        else if (a.items[i].value.n > 0)
            out->other = a.items[i].value;
    }
    return st_lib_keep(s, &out->other) ? code : ST_NO_MEMORY;
}

static bool is_deletion(const struct task_reasons *reasons, struct st_dot record)
{
    for (size_t i = 0; i < reasons->deletion_count; i++)
        if (st_dot_compare(reasons->deletions[i], record) == 0)
            return true;
    return false;
}

bool st_line_was_deleted_by(strata *s, const char *entity, struct st_dot record)
{
    struct task_reasons reasons = {0};
    return read_reasons(s, entity, &reasons) == ST_OK && is_deletion(&reasons, record);
}

/* Within a read. STRATA_EXISTS: the task stays as it is. */
static int plan_restoring(strata *s, void *arg)
{
    struct task_restoring *r = arg;
    struct task_reasons reasons = {0};
    struct st_str shown;
    struct st_attribute a;
    enum st_code code = read_reasons(s, r->entity, &reasons);
    if (code == ST_OK)
        code = st_task_shown(s, r->entity, "state", &shown, &a);
    if (code != ST_OK)
        return st_task_code(s, code);

    bool is_deleted = false, is_reopened = false;
    struct st_str other = {0}; /* the state that a worker or an operator has written */
    for (size_t i = 0; i < a.count; i++) {
        const struct st_item *item = &a.items[i];
        bool is_reopening = st_str_equal(item->agent, ST_STR(AUTHOR)) &&
                            st_task_state_of(item->value) == ST_TASK_OPEN;
        if (is_deletion(&reasons, item->dot))
            is_deleted = true;
        else if (is_reopening)
            is_reopened = true;
        else if (other.n > 0 && !st_str_equal(other, item->value))
            return STRATA_EXISTS;
        else
            other = item->value;
    }

    enum strata_stage stage = st_stage_named(other);
    bool is_outcome = st_task_finished(st_task_state_of(other)) || stage == STRATA_STAGE_REVIEW ||
                      stage == STRATA_STAGE_LANDING;
    bool other_wins = a.pending && other.n > 0 && (is_deleted ? is_outcome : is_reopened);
    bool claim_wins = is_deleted && r->is_claimed && !is_outcome;
    if (!other_wins && !claim_wins)
        return STRATA_EXISTS;
    if (!st_lib_keep(s, &other))
        return st_lib_no_memory(s);

    enum st_op_kind of_reason = reasons.other.n > 0 ? ST_OP_SET : ST_OP_UNSET;
    r->ops[0] = st_task_op(ST_OP_SET, r->entity, "state", other.n > 0 ? other : ST_STR("open"));
    r->ops[1] = st_task_op(of_reason, r->entity, "reason", reasons.other);
    return STRATA_OK;
}

/* Nearly always there is nothing to do, so the append lock is taken only after a first look. */
static int restore(strata *s, const char *entity, bool is_claimed)
{
    struct task_restoring r = {.entity = entity, .is_claimed = is_claimed};
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;
    code = plan_restoring(s, &r);
    st_lib_end(s);
    if (code != STRATA_OK)
        return code;

    struct st_record record = {.agent = ST_STR(AUTHOR), .ops = r.ops, .op_count = 2};
    code = st_lib_append(s, &record, plan_restoring, &r,
                         ST_APPEND_UNGUARDED | ST_APPEND_BY(ST_BY_DECREE));
    if (code == STRATA_OK && is_claimed)
        st_lib_notice(s,
                      "task %s is not cancelled: its line was deleted, but an agent works on it; "
                      "`strata cancel` does it",
                      entity + 1);
    return code;
}

static int restore_with_groups(strata *s, const char *claimed)
{
    char entity[ST_NUMBERED_SIZE + 1];
    strcpy(entity, claimed);
    int code = restore(s, entity, true);
    while (code == STRATA_OK && st_task_go_to_group(s, entity))
        code = restore(s, entity, true);
    return code == STRATA_EXISTS ? STRATA_OK : code;
}

static enum st_code list_state_conflict(void *entities, struct st_str key, struct st_str value)
{
    (void)value;
    (void)st_take_text(&key, "p");
    struct st_str entity = st_take_until(&key, '\0');
    if (st_str_equal(st_take_until(&key, '\0'), ST_STR("state")))
        st_buf_add_item(entities, entity);
    return ST_OK;
}

int st_deleted_lines_follow_claims(strata *s)
{
    ST_AUTO(st_buf_release) struct st_buf conflicts = st_buf_new();
    struct st_task_totals totals = {0};
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    const struct st_kv *kv = st_index_kv(s->index);
    enum st_code got = st_task_totals_read(kv, &totals);
    if (got == ST_OK)
        got = kv->scan(kv->ctx, ST_STR("p#"), ST_STR(""), list_state_conflict, &conflicts);
    code = st_lib_end_with(s, conflicts.failed ? ST_NO_MEMORY : got);

    for (struct st_str rest = st_buf_str(&conflicts); rest.n > 0 && code == STRATA_OK;) {
        code = restore(s, st_take_until(&rest, '\0').p, false);
        if (code == STRATA_EXISTS)
            code = STRATA_OK;
    }
    if (code != STRATA_OK || totals.cancelled == 0)
        return code;

    code = st_task_held(s);
    for (size_t i = 0; i < s->held.count && code == STRATA_OK; i++)
        code = restore_with_groups(s, s->held.list[i].entity);
    return code;
}
