/* fact_write.c - writing: one call is one record, all or nothing. */
#include "api/facts/facts.h"

#include <stdlib.h>

/* --- checking ------------------------------------------------------------------------------------
 */

static int convert_op(strata *s, const strata_op *from, struct st_op *to)
{
    static const enum st_op_kind kinds[] = {
        [STRATA_SET] = ST_OP_SET,       [STRATA_UNSET] = ST_OP_UNSET, [STRATA_ADD] = ST_OP_ADD,
        [STRATA_REMOVE] = ST_OP_REMOVE, [STRATA_COUNT] = ST_OP_COUNT,
    };
    if (from->kind < STRATA_SET || from->kind > STRATA_COUNT)
        return st_lib_fail(s, ST_USAGE, "no operation has the kind %d", from->kind);
    bool count = from->kind == STRATA_COUNT;
    int code = st_lib_name(s, count ? "counter's name" : "entity", from->entity);
    if (code == STRATA_OK && !count)
        code = st_lib_name(s, "attribute", from->attribute);
    if (code != STRATA_OK)
        return code;
    if (!count && strata_entity_kind(from->entity) == STRATA_ENTITY_NUMBERED) {
        st_lib_fail(s, ST_DENIED, "%s is a task or a message: it cannot be written as a fact",
                    from->entity);
        return st_lib_hint(s, "change a task with `strata update`");
    }
    if (count && (from->delta > STRATA_DELTA_MAX || from->delta < -STRATA_DELTA_MAX))
        return st_lib_fail(s, ST_LIMIT, "a counter changes by at most %lld at a time",
                           (long long)STRATA_DELTA_MAX);
    *to = (struct st_op){
        .kind = kinds[from->kind],
        .entity = st_str_of(from->entity),
        .attribute = st_str_of(count ? NULL : from->attribute),
        .value_kind = from->link ? ST_VALUE_LINK : ST_VALUE_TEXT,
        .delta = from->delta,
    };
    if (!count && from->kind != STRATA_UNSET) {
        to->value = st_lib_text(from->value, from->value_size);
        code = st_lib_value(s, "value", to->value);
        if (code == STRATA_OK && from->link && st_name_check(to->value) != ST_OK)
            code = st_lib_fail(s, ST_INVALID,
                               "a link must name an entity, and '%.80s' is not a valid entity name",
                               from->value);
    }
    if (from->kind == STRATA_SET || from->kind == STRATA_UNSET)
        st_mark_get(s, from->entity, from->attribute, &to->dot);
    return code;
}

/* --- conditional writes ----------------------------------------------------------------------- */

struct expectation {
    const strata_op *op;
    const strata_expect *expect;
    struct st_dot *read; /* of the record's operation */
};

static int check_expected(strata *s, void *arg)
{
    const struct expectation *x = arg;
    const char *entity = x->op->entity, *attribute = x->op->attribute;
    const strata_expect *e = x->expect;
    struct st_attribute a;
    enum st_code code = st_fact_read(s, entity, attribute, &a);
    if (code != ST_OK)
        return st_lib_index_fault(s, code);
    /* An agent that expects the value knows it. Of several equal ones, the record can name none. */
    *x->read = a.count == 1 ? a.items[0].dot : (struct st_dot){0};
    const struct st_item *shown = a.shown < a.count ? &a.items[a.shown] : NULL;
    bool expected = e->absent
                        ? !a.present
                        : shown != NULL && shown->kind == ST_ITEM_VALUE &&
                              st_str_equal(shown->value, st_lib_text(e->value, e->value_size));
    if (a.pending)
        st_lib_fail(s, ST_CONFLICT, "%s %s has conflicting values", entity, attribute);
    else if (expected)
        return STRATA_OK;
    else if (!a.present)
        st_lib_fail(s, ST_CONFLICT, "%s %s has no value", entity, attribute);
    else if (shown == NULL)
        st_lib_fail(s, ST_CONFLICT, "%s %s is a set of values", entity, attribute);
    else
        st_lib_fail(s, ST_CONFLICT, "%s %s is '%.*s'%s%.*s", entity, attribute,
                    (int)(shown->value.n < 200 ? shown->value.n : 200), shown->value.p,
                    shown->agent.n > 0 ? ", set by " : "", (int)shown->agent.n, shown->agent.p);
    return st_lib_hint(s, "nothing was recorded; read the value again, then decide");
}

/* --- the answer ------------------------------------------------------------------------------- */

static bool is_about_member(const struct st_op *op)
{
    return op->kind == ST_OP_ADD || op->kind == ST_OP_REMOVE;
}

static enum st_code is_unseen(strata *s, struct st_dot dot, uint32_t op, bool *out)
{
    const struct st_kv *kv = st_index_kv(s->index);
    ST_AUTO(st_buf_release) struct st_buf key = st_buf_new();
    struct st_str value;
    st_unseen_key(&key, dot, op);
    enum st_code code = key.failed ? ST_NO_MEMORY : kv->get(kv->ctx, st_buf_str(&key), &value);
    *out = code == ST_OK;
    return code == ST_NOT_FOUND ? ST_OK : code;
}

static enum st_code has_member(strata *s, const struct st_op *op, bool *there)
{
    struct st_item member = {
        .kind = ST_ITEM_MEMBER, .value_kind = op->value_kind, .value = op->value};
    struct st_attribute a;
    enum st_code code = st_fact_read(s, op->entity.p, op->attribute.p, &a);
    for (size_t k = 0; code == ST_OK && k < a.count; k++)
        *there |= st_item_same(&a.items[k], &member);
    return code;
}

static enum st_code had_member(strata *s, const struct st_record *r, uint32_t i, bool *there)
{
    const struct st_op *op = &r->ops[i];
    strata_attribute before;
    enum st_code code = st_history_before(s, r, i, &before);
    for (size_t k = 0; code == ST_OK && k < before.count; k++) {
        const strata_item *item = &before.items[k];
        *there |= item->kind == STRATA_ITEM_MEMBER &&
                  item->link == (op->value_kind == ST_VALUE_LINK) &&
                  st_str_equal((struct st_str){item->value, item->value_size}, op->value);
    }
    return code;
}

/* Whether an add or a remove changes anything, judged by the state before the write. If the record is
 * in the log already, only the history has that state. */
static enum st_code answer_before(strata *s, const struct st_record *r, uint32_t i,
                                  strata_written *w)
{
    bool there = false;
    enum st_code code =
        r->dot.counter == 0 ? has_member(s, &r->ops[i], &there) : had_member(s, r, i, &there);
    w->changed = r->ops[i].kind == ST_OP_ADD ? !there : there;
    return code;
}

/* The total of a counter, or what a set or an unset replaced. */
static enum st_code answer_after(strata *s, const struct st_record *r, uint32_t i,
                                 strata_written *w)
{
    const struct st_op *op = &r->ops[i];
    struct st_attribute a;
    bool exists;
    if (op->kind == ST_OP_COUNT)
        return st_counter_read(st_index_kv(s->index), op->entity, &w->total, &exists);
    w->changed = true;
    enum st_code code = is_unseen(s, r->dot, i, &w->unseen);
    if (code == ST_OK)
        code = st_fact_read(s, op->entity.p, op->attribute.p, &a);
    if (code != ST_OK)
        return code;
    for (size_t k = 0; k < a.count; k++) {
        const struct st_item *mine = &a.items[k];
        if (st_dot_compare(mine->dot, r->dot) != 0 || mine->op != i)
            continue;
        if (mine->over_count > 0)
            code = st_history_item(s, op->entity, op->attribute, mine->over, mine->over_op,
                                   &w->replaced);
        w->replaced_count = code == ST_OK ? mine->over_count : 0;
        return code;
    }
    /* Another write has already replaced this one. So the history says what this one replaced. */
    strata_attribute before;
    code = st_history_before(s, r, i, &before);
    if (code == ST_OK && before.count > 0) {
        w->replaced_count = (uint32_t)before.count;
        w->replaced = before.items[0];
    }
    return code;
}

/* Fills the answers that are due before the write, or those after it. */
static int answer(strata *s, const struct st_record *r, bool before, strata_written *written)
{
    enum st_code got = ST_OK;
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;
    for (uint32_t i = 0; got == ST_OK && i < r->op_count; i++)
        if (is_about_member(&r->ops[i]) == before)
            got = before ? answer_before(s, r, i, &written[i]) : answer_after(s, r, i, &written[i]);
    return st_lib_end_with(s, got);
}

/* --- writing ---------------------------------------------------------------------------------- */

static void note_own(strata *s, const strata_op *ops, const struct st_record *r,
                     strata_written *written)
{
    for (size_t i = 0; i < r->op_count; i++) {
        if (ops[i].kind == STRATA_SET || ops[i].kind == STRATA_UNSET)
            st_mark_set(s, ops[i].entity, ops[i].attribute, r->dot);
        if (written == NULL)
            continue;
        st_id_format(r->dot, (uint32_t)i, written[i].id);
        written[i].time_ms = r->time.ms;
    }
}

static int write_record(strata *s, const strata_op *ops, struct st_record *r, unsigned flags,
                        const strata_expect *expect, strata_written *written)
{
    bool want = written != NULL && (flags & STRATA_ANSWER) != 0;
    struct expectation x = {ops, expect, &r->ops[0].dot};
    size_t members = 0;
    for (size_t i = 0; i < r->op_count; i++)
        members += is_about_member(&r->ops[i]);

    bool was_written = st_earlier_record_recall(&s->request, r);
    int code = want && members > 0 ? answer(s, r, true, written) : STRATA_OK;
    if (code == STRATA_OK && was_written)
        code = strata_flush(s);
    else if (code == STRATA_OK)
        code =
            st_lib_append(s, r, expect != NULL ? check_expected : NULL, &x, flags | ST_APPEND_ONCE);
    if (r->dot.counter != 0) /* it is in the log, whether on disk or not */
        note_own(s, ops, r, written);
    if (code != STRATA_OK || !want || members == r->op_count)
        return code;
    /* The write is kept whatever happens to the answer. */
    if (answer(s, r, false, written) != STRATA_OK)
        st_lib_notice(s, "the write is kept, but what it replaced could not be read: %s",
                      s->error.message);
    return STRATA_OK;
}

int strata_write(strata *s, const strata_op *ops, size_t count, unsigned flags,
                 const strata_expect *expect, strata_written *written)
{
    ST_ENTER(s);
    if (count == 0 || count > ST_RECORD_OPS_MAX)
        return st_lib_fail(s, ST_LIMIT,
                           "%zu operations in one write; the number must be from 1 to %d", count,
                           ST_RECORD_OPS_MAX);
    if (expect != NULL && (count != 1 || (ops->kind != STRATA_SET && ops->kind != STRATA_UNSET)))
        return st_lib_fail(s, ST_USAGE, "only a single set or unset can expect a value");
    if (written != NULL)
        memset(written, 0, count * sizeof *written);
    struct st_op *list = calloc(count, sizeof *list);
    if (list == NULL)
        return st_lib_fail(s, ST_NO_MEMORY, "out of memory; nothing was recorded");
    int code = STRATA_OK;
    for (size_t i = 0; i < count && code == STRATA_OK; i++)
        code = convert_op(s, &ops[i], &list[i]);
    struct st_record r = st_lib_record(s, list, count);
    if (code == STRATA_OK)
        code = write_record(s, ops, &r, flags, expect, written);
    free(list);
    return code;
}
