/*
 * task_questions.c - an agent asks a person, and its task waits for the answer.
 *
 * One record holds the task with the state STRATA_STATE_ASKING, adds the question as a comment, and
 * lists it in ST_QUESTIONS_ENTITY under the task's name. That list spares `status` a look at each task.
 * The state alone says whether a question is open, so an entry of another task means nothing.
 * Older versions see a task on hold, with a comment.
 */
#include "api/tasks/tasks.h"
#include "engine/core/own_entities.h"

#include <stdlib.h>

struct question_step {
    const char *entity;
    bool asks;
    struct st_comment comment;
};

static enum st_code is_asking(strata *s, const char *entity, bool *asking)
{
    struct st_task t;
    *asking = false;
    enum st_code code = st_task_summary(s, entity, &t);
    if (code != ST_OK || t.state != ST_TASK_HELD)
        return code == ST_NOT_FOUND ? ST_OK : code;

    struct st_attribute a;
    struct st_str state;
    code = st_task_shown(s, entity, "state", &state, &a);
    *asking = st_stage_of(&t, &(struct st_stage_facts){.word = state}) == STRATA_STAGE_ASKING;
    return code;
}

/* --- asking and answering --------------------------------------------------------------------- */

/* Under the append lock, so that of two answers the second is refused. */
static int check_step(strata *s, void *arg)
{
    struct question_step *step = arg;
    bool asking = false;
    strata_task t;
    int code = st_task_code(s, is_asking(s, step->entity, &asking));
    if (code == STRATA_OK)
        code = st_task_code(s, st_task_fill(s, st_str_of(step->entity), &t));
    if (code != STRATA_OK)
        return code;

    if (st_task_has_ended(&t))
        return st_task_over(s, &t);
    if (asking != step->asks)
        return st_comment_make_distinct(s, &step->comment);

    if (asking) {
        st_lib_fail(s, ST_CONFLICT, "%s is already waiting for an answer", t.id);
        st_lib_hint_format(s, "nothing was recorded; `strata comment %s TEXT` adds to it", t.id);
    } else {
        st_lib_fail(s, ST_CONFLICT, "%s has no open question", t.id);
        st_lib_hint_format(s, "nothing was recorded; `strata comment %s TEXT` tells its agent",
                           t.id);
    }
    st_lib_recommend(s, "comment");
    return STRATA_CONFLICT;
}

/* question NULL: the comment is an answer. */
static int write_step(strata *s, const char *entity, const struct st_buf *comment,
                      const char *question)
{
    if (comment->failed)
        return st_lib_no_memory(s);

    bool asks = question != NULL;
    int code = st_lib_value(s, asks ? "question" : "answer", st_buf_str(comment));
    if (code != STRATA_OK)
        return code;

    struct st_op ops[] = {
        st_task_op(ST_OP_SET, entity, "state", st_str_of(asks ? STRATA_STATE_ASKING : "open")),
        st_task_op(ST_OP_ADD, entity, "comment", st_buf_str(comment)),
        st_task_op(asks ? ST_OP_SET : ST_OP_UNSET, ST_QUESTIONS_ENTITY, entity + 1,
                   st_str_of(question)),
    };
    struct question_step step = {entity, asks, {&ops[1], st_buf_new()}};
    struct st_record r = st_lib_record(s, ops, sizeof ops / sizeof *ops);
    enum st_mover by = asks ? ST_BY_WORKER : ST_BY_PLANNER;
    code = st_lib_append(s, &r, check_step, &step, ST_APPEND_ONCE | ST_APPEND_BY(by));
    st_comment_release(&step.comment);
    return code;
}

/* The hold comes before the release, so that no other agent gets the task in between. */
int strata_task_ask(strata *s, const char *id, uint64_t token, const char *question)
{
    ST_ENTER(s);
    struct st_task_now now;
    int code = st_comment_check(s, "question", question);
    if (code == STRATA_OK)
        code = st_task_now(s, id, &now);
    if (code != STRATA_OK || st_earlier_lease_ended(&s->request, now.entity))
        return code;

    if (token != 0)
        code = strata_task_check(s, now.entity, token);
    else
        code = st_task_own_token(s, now.entity, false, &token);

    /* If another copy decides, there is no claim to give back here. The hold reaches that copy. */
    if (code == STRATA_UNAVAILABLE)
        token = 0;
    else if (code != STRATA_OK)
        return st_task_explain_loss(s, now.entity, code);

    ST_AUTO(st_buf_release) struct st_buf comment = st_buf_new();
    st_buf_printf(&comment, "Question for the operator: %s", question);
    code = write_step(s, now.entity, &comment, question);
    if (code != STRATA_OK || token == 0)
        return code;

    return st_lib_after_write(s, strata_task_not_now(s, now.entity, token, NULL),
                              "the question is recorded",
                              "give the task back with `strata release`");
}

int strata_task_answer(strata *s, const char *id, const char *person, const char *answer)
{
    ST_ENTER(s);
    struct st_task_now now;
    int code = st_comment_check(s, "answer", answer);
    if (code == STRATA_OK && person != NULL)
        code = st_lib_name(s, "operator's name", person);
    if (code == STRATA_OK)
        code = st_task_now(s, id, &now);
    if (code != STRATA_OK)
        return code;

    ST_AUTO(st_buf_release) struct st_buf comment = st_buf_new();
    st_buf_printf(&comment, "Answer from %s: %s",
                  person != NULL ? person : st_agent_shown(s->agent), answer);
    return write_step(s, now.entity, &comment, NULL);
}

/* --- listing ---------------------------------------------------------------------------------- */

struct question_list {
    strata *s;
    strata_question *questions; /* `task` is the entity, until it is visited */
    size_t count, cap;
};

static enum st_code keep_question(void *arg, const struct st_attribute *a)
{
    struct question_list *l = arg;
    if (a->shown >= a->count || a->items[a->shown].kind != ST_ITEM_VALUE)
        return ST_OK;

    char entity[ST_NAME_SIZE_MAX + 2] = "#";
    memcpy(entity + 1, a->attribute.p, a->attribute.n);
    struct st_task_id id;
    if (!st_task_id_parse(st_str_of(entity), &id))
        return ST_OK;

    const struct st_item *item = &a->items[a->shown];
    strata_question q = {
        .task = st_arena_text(&l->s->arena, st_str_of(entity)),
        .text = st_arena_text(&l->s->arena, item->value),
        .agent = st_arena_text(&l->s->arena, item->agent),
        .time_ms = item->time.ms,
    };
    if (q.task == NULL || q.text == NULL || q.agent == NULL ||
        !st_grow(&l->questions, &l->cap, l->count + 1, sizeof *l->questions))
        return ST_NO_MEMORY;

    l->questions[l->count++] = q;
    return ST_OK;
}

int strata_question_each(strata *s, int (*visit)(void *arg, const strata_question *q), void *arg)
{
    ST_ENTER(s);
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    struct question_list l = {.s = s};
    enum st_code got = st_attribute_each(st_index_kv(s->index), ST_STR(ST_QUESTIONS_ENTITY),
                                         ST_STR(""), ST_STR(""), &s->read, keep_question, &l);
    int result = 0;
    for (size_t i = 0; i < l.count && got == ST_OK && result == 0; i++) {
        strata_question q = l.questions[i];
        bool asking;
        got = is_asking(s, q.task, &asking);
        q.task++;
        if (got == ST_OK && asking)
            result = visit(arg, &q);
    }

    free(l.questions);
    return st_lib_end_visit(s, got, result);
}
