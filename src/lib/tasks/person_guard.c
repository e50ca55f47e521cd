/*
 * person_guard.c - see person_guard.h.
 *
 * The record may borrow from s->read and from the arena. So each read here has a scratch of its own.
 */
#include "lib/tasks/person_guard.h"

#include "core/own_entities.h"
#include "lib/tasks/task_pauses.h"

#include <stdio.h>

struct guarded_read {
    strata *s;
    struct st_read_scratch scratch;
    enum st_code code; /* of the first read that has failed */
};

static struct st_attribute read_attribute(struct guarded_read *g, struct st_str entity,
                                          struct st_str name)
{
    struct st_attribute a = {0};
    if (g->code == ST_OK)
        g->code = st_attribute_read(st_index_kv(g->s->index), entity, name, &g->scratch, &a);
    return g->code == ST_OK ? a : (struct st_attribute){0};
}

/* Empty if the attribute shows no value. Lent until the next read. */
static struct st_str shown_value(struct guarded_read *g, struct st_str entity, struct st_str name)
{
    struct st_attribute a = read_attribute(g, entity, name);
    bool has_value = a.shown < a.count && a.items[a.shown].kind == ST_ITEM_VALUE;
    return has_value ? a.items[a.shown].value : ST_STR("");
}

static bool sets(const struct st_op *op, struct st_str value)
{
    return op->kind == ST_OP_SET && st_str_equal(op->value, value);
}

/* --- what an operation would do --------------------------------------------------------------- */

static bool lifts_review(struct guarded_read *g, const struct st_op *op)
{
    struct st_str channel = op->attribute;
    struct st_str rule = st_take_until(&channel, ' ');
    if (st_task_field_of(rule) != ST_TASK_FIELD_REVIEW || sets(op, ST_STR("yes")))
        return false;

    /* A channel without a rule of its own follows that of the workspace. */
    struct st_str now = shown_value(g, op->entity, op->attribute);
    if (now.n == 0)
        now = shown_value(g, op->entity, rule);
    return st_str_equal(now, ST_STR("yes"));
}

static bool changes_pause(struct guarded_read *g, const struct st_op *op)
{
    if (!st_pause_is_attribute(op->attribute))
        return false;

    struct st_attribute a = read_attribute(g, op->entity, op->attribute);
    struct st_str pause;
    return st_pause_of_person(g->s, &a, &pause) && !sets(op, pause);
}

/* No fact can be written to a task. So a record that also writes the task comes from its command. */
static bool writes_entity(const struct st_record *r, struct st_str entity)
{
    for (size_t i = 0; i < r->op_count; i++)
        if (st_str_equal(r->ops[i].entity, entity))
            return true;
    return false;
}

/* Without its entry, a question is no case any more, although its task still waits for the answer. */
static bool changes_question(struct guarded_read *g, const struct st_record *r,
                             const struct st_op *op)
{
    char entity[ST_NAME_SIZE_MAX + 2];
    snprintf(entity, sizeof entity, "#%.*s", (int)op->attribute.n, op->attribute.p);
    if (writes_entity(r, st_str_of(entity)))
        return false;

    struct st_str question = shown_value(g, op->entity, op->attribute);
    if (question.n == 0 || sets(op, question))
        return false;

    struct st_task t;
    enum st_code code = st_task_summary(g->s, entity, &t);
    if (code != ST_OK) {
        g->code = code == ST_NOT_FOUND ? ST_OK : code;
        return false;
    }

    struct st_stage_facts facts = {.word = shown_value(g, st_str_of(entity), ST_STR("state"))};
    return st_stage_of(&t, &facts) == STRATA_STAGE_ASKING;
}

/* What the operation would do that only a person may. NULL: nothing. */
static const char *deed_of(struct guarded_read *g, const struct st_record *r,
                           const struct st_op *op, const struct st_own_entity *own)
{
    switch (own->for_people) {
    case ST_PEOPLE_NOTHING:
        break;
    case ST_PEOPLE_LIFT_RULES:
        if (changes_pause(g, op))
            return "change a person's pause";
        return lifts_review(g, op) ? "lift the rule for reviews" : NULL;
    case ST_PEOPLE_CHANGE_QUESTIONS:
        return changes_question(g, r, op) ? "change an open question" : NULL;
    case ST_PEOPLE_ANSWER_CASES:
        return "answer a case";
    case ST_PEOPLE_ORDER_REDACTIONS:
        /* No command withdraws an order, so scripts do that by removing its fact. */
        return op->kind != ST_OP_UNSET ? "give an order to redact" : NULL;
    }
    return NULL;
}

/* --- the guard -------------------------------------------------------------------------------- */

static int check_op(strata *s, const struct st_record *r, const struct st_op *op)
{
    const struct st_own_entity *own = st_lib_own_entity_of(op);
    if (own == NULL)
        return STRATA_OK;

    struct guarded_read g = {.s = s};
    st_read_scratch_init(&g.scratch, st_alloc_libc());
    const char *deed = deed_of(&g, r, op, own);
    st_read_scratch_release(&g.scratch);
    if (g.code != ST_OK || deed == NULL)
        return st_task_code(s, g.code);

    st_lib_fail(s, ST_DENIED, "writing %s %.*s would %s, which is for a person at a terminal",
                own->name, (int)op->attribute.n, op->attribute.p, deed);
    return st_lib_hint(s, "nothing was recorded; ask a person");
}

static int check_record(strata *s, const struct st_record *r)
{
    int code = STRATA_OK;
    for (size_t i = 0; i < r->op_count && code == STRATA_OK; i++)
        code = check_op(s, r, &r->ops[i]);
    return code;
}

void st_person_guard_install(strata *s)
{
    s->person_guard = check_record;
}

bool strata_person_asks(strata *s, bool asks)
{
    bool before = s->person_asks;
    s->person_asks = asks;
    return before;
}

/* The guard tells only a set and an unset from all other writes. */
static enum st_op_kind kind_for_guard(const strata_op *op)
{
    if (op->kind == STRATA_SET)
        return ST_OP_SET;
    return op->kind == STRATA_UNSET ? ST_OP_UNSET : ST_OP_ADD;
}

int strata_person_check(strata *s, const strata_op *op)
{
    struct st_op tried = {.kind = kind_for_guard(op),
                          .entity = st_str_of(op->entity),
                          .attribute = st_str_of(op->attribute),
                          .value = st_lib_text(op->value, op->value_size)};
    struct st_record r = st_lib_record(s, &tried, 1);
    if (op->kind == STRATA_COUNT || !st_lib_may_need_person(s, &r))
        return STRATA_OK;

    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    code = check_record(s, &r);
    st_lib_end(s);
    return code;
}
