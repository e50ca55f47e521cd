/*
 * stage_moves.c - holds each record against the moves of engine/causal/stage.h.
 *
 * A writer checks the task's stage itself, because it can say best what the caller should do instead.
 * So this check refuses only if a writer has forgotten a case, or has not named its role.
 */
#include "api/handle/handle.h"

static bool writes_state(const struct st_op *op)
{
    struct st_task_id id;
    return (op->kind == ST_OP_SET || op->kind == ST_OP_UNSET) &&
           st_str_equal(op->attribute, ST_STR("state")) && st_task_id_parse(op->entity, &id);
}

bool st_record_moves_task(const struct st_record *r)
{
    for (size_t i = 0; i < r->op_count; i++)
        if (writes_state(&r->ops[i]))
            return true;
    return false;
}

/* --- the stage before ------------------------------------------------------------------------- */

struct stored_task {
    const struct st_kv *kv;
    struct st_str entity;
    struct st_read_scratch state_scratch; /* lends facts.word */
    struct st_read_scratch other_scratch;
    struct st_stage_facts facts;
};

static void stored_task_release(struct stored_task *t)
{
    st_read_scratch_release(&t->state_scratch);
    st_read_scratch_release(&t->other_scratch);
}

static bool shows_value(const struct st_attribute *a)
{
    return a->shown < a->count && a->items[a->shown].kind == ST_ITEM_VALUE;
}

static enum st_code read_schedule(struct stored_task *t)
{
    struct st_attribute every;
    enum st_code code =
        st_attribute_read(t->kv, t->entity, ST_STR("every"), &t->other_scratch, &every);
    t->facts.has_schedule = code == ST_OK && shows_value(&every);
    return code;
}

static enum st_code read_hold(struct stored_task *t)
{
    struct st_attribute a;
    enum st_code code = st_attribute_read(t->kv, t->entity, ST_STR("state"), &t->state_scratch, &a);
    if (code != ST_OK || !shows_value(&a))
        return code;

    t->facts.word = a.items[a.shown].value;
    struct st_dot written = a.items[a.shown].dot;

    code = st_attribute_read(t->kv, t->entity, ST_STR("landing"), &t->other_scratch, &a);
    for (size_t i = 0; code == ST_OK && i < a.count; i++)
        if (a.items[i].kind == ST_ITEM_VALUE && st_dot_compare(a.items[i].dot, written) == 0)
            t->facts.marked_landing = true;
    return code;
}

/* --- the stage after -------------------------------------------------------------------------- */

static bool record_sets(const struct st_record *r, struct st_str entity, const char *attribute)
{
    for (size_t i = 0; i < r->op_count; i++) {
        const struct st_op *op = &r->ops[i];
        if (op->kind == ST_OP_SET && st_str_equal(op->attribute, st_str_of(attribute)) &&
            st_str_equal(op->entity, entity))
            return true;
    }
    return false;
}

static enum strata_stage stage_after(const struct st_record *r, const struct st_op *op,
                                     bool had_schedule)
{
    struct st_stage_facts facts = {
        .word = op->kind == ST_OP_SET ? op->value : ST_STR(""),
        .marked_landing = record_sets(r, op->entity, "landing"),
        .has_schedule = had_schedule || record_sets(r, op->entity, "every"),
    };
    struct st_task summary = {
        .state = st_task_state_of(facts.word),
        .says_review = st_stage_named(facts.word) == STRATA_STAGE_REVIEW,
        .submitted = record_sets(r, op->entity, "submitted"),
    };
    return st_stage_of(&summary, &facts);
}

/* --- the check -------------------------------------------------------------------------------- */

static int check_move(strata *s, const struct st_record *r, const struct st_op *op,
                      enum st_mover by)
{
    ST_AUTO(stored_task_release)
    struct stored_task stored = {.kv = st_index_kv(s->index), .entity = op->entity};
    st_read_scratch_init(&stored.state_scratch, st_alloc_libc());
    st_read_scratch_init(&stored.other_scratch, st_alloc_libc());

    ST_AUTO(st_buf_release) struct st_buf key = st_buf_new();
    struct st_task summary;
    enum st_code code = st_task_read(stored.kv, op->entity, &key, &summary);
    if (code == ST_NOT_FOUND || (code == ST_OK && !summary.is_task))
        return STRATA_OK; /* a new task may begin in any stage */

    if (code == ST_OK)
        code = read_schedule(&stored);
    if (code == ST_OK && summary.state == ST_TASK_HELD)
        code = read_hold(&stored);
    if (code != ST_OK)
        return st_lib_index_fault(s, code);

    stored.facts.now_ms = s->log.env->wall_ms(s->log.env->ctx);
    enum strata_stage from = st_stage_of(&summary, &stored.facts);
    enum strata_stage to = stage_after(r, op, stored.facts.has_schedule);
    bool is_taken_from_queue = from == STRATA_STAGE_LANDING && by != ST_BY_LANDER;
    if (by != 0 && st_stage_may_move(from, to, by))
        return is_taken_from_queue ? s->queue_guard(s, op->entity) : STRATA_OK;

    int id_size = (int)op->entity.n - 1;
    const char *id = op->entity.p + 1;
    st_lib_fail(s, ST_CONFLICT, "this command cannot change the state of %.*s from %s to %s",
                id_size, id, st_stages[from].word, st_stages[to].word);
    st_lib_hint_format(s, "nothing was recorded; `strata show %.*s` shows the task", id_size, id);
    return STRATA_CONFLICT;
}

int st_record_check_moves(strata *s, const struct st_record *r, enum st_mover by)
{
    int code = STRATA_OK;
    for (size_t i = 0; i < r->op_count && code == STRATA_OK; i++)
        if (writes_state(&r->ops[i]))
            code = check_move(s, r, &r->ops[i], by);
    return code;
}
