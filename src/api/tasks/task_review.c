/*
 * task_review.c - comments and reviews.
 *
 * For the ledger, work in review is done. Only the log says "review" (task_ledger_to_log.c), and a
 * decision is a record of the log. So of two decisions on one copy, the first wins.
 */
#include "api/tasks/review_claims.h"
#include "api/tasks/task_if_failed.h"
#include "api/tasks/tasks.h"
#include "base/os/job_note.h"
#include "engine/core/stored_phrases.h"

#include <inttypes.h>
#include <stdio.h>

int st_comment_check(strata *s, const char *what, const char *text)
{
    if (st_task_blank(text))
        return st_lib_fail(s, ST_INVALID, "the %s is empty", what);
    return st_lib_value(s, what, st_str_of(text));
}

void st_comment_release(struct st_comment *c)
{
    st_buf_release(&c->text);
}

/* Comments are members, and a member replaces an equal one. So newlines make a repeated text distinct.
 * Readers drop them. */
int st_comment_make_distinct(strata *s, void *comment)
{
    ST_AUTO(st_buf_release) struct st_buf key = st_buf_new();
    const struct st_kv *kv = st_index_kv(s->index);
    struct st_comment *c = comment;
    struct st_str row;
    for (st_buf_add_str(&c->text, c->op->value);; st_buf_add_char(&c->text, '\n')) {
        c->op->value = st_buf_str(&c->text);
        st_buf_reset(&key);
        st_key_member(&key, c->op->entity, c->op->attribute, ST_VALUE_TEXT, c->op->value);
        if (key.failed || c->text.failed)
            return st_lib_no_memory(s);
        if (c->text.n == ST_VALUE_SIZE_MAX || kv->get(kv->ctx, st_buf_str(&key), &row) != ST_OK)
            return STRATA_OK;
    }
}

/* The task has the text already, so a full inbox is no error. */
static void tell(strata *s, const char *agent, const char *lead, const char *entity,
                 const char *text)
{
    ST_AUTO(st_buf_release) struct st_buf message = st_buf_new();
    char id[STRATA_TASK_SIZE];
    if (st_agent_check(st_str_of(agent)) != ST_OK || strcmp(agent, s->agent) == 0)
        return;
    st_buf_printf(&message, "%s%s: %s", lead, entity + 1, text);
    if (strata_message_send(s, agent, message.p, message.n, true, id) != STRATA_OK)
        st_lib_notice(s, "%s was not notified: %s", agent, s->error.message);
}

void st_comment_tell(strata *s, const char *holder, const char *entity, const char *text)
{
    tell(s, holder, ST_PHRASE_COMMENT, entity, text);
}

int strata_task_comment(strata *s, const char *id, const char *text)
{
    ST_ENTER(s);
    char entity[ST_NUMBERED_SIZE + 1], holder[ST_AGENT_SIZE_MAX + 1];
    strata_task t;
    int code = st_comment_check(s, "comment", text);
    if (code == STRATA_OK)
        code = strata_task_get(s, id, &t);
    if (code != STRATA_OK)
        return code;
    snprintf(entity, sizeof entity, "#%s", t.id);
    snprintf(holder, sizeof holder, "%s", t.holder);
    struct st_op op = st_task_op(ST_OP_ADD, entity, "comment", st_str_of(text));
    struct st_record r = st_lib_record(s, &op, 1);
    ST_AUTO(st_comment_release) struct st_comment comment = {&op, st_buf_new()};
    code = st_lib_append(s, &r, st_comment_make_distinct, &comment, ST_APPEND_ONCE);
    if (code == STRATA_OK)
        st_comment_tell(s, holder, entity, text);
    return code;
}

struct review {
    const char *entity;
    struct st_comment *comment;
    struct st_record *acceptance; /* NULL: it is a rejection */
    bool agent_accepts;
    char submitter[ST_AGENT_SIZE_MAX + 1];
};

static int check_review(strata *s, void *arg)
{
    struct review *r = arg;
    struct st_attribute a;
    struct st_str by;
    strata_task t;
    int code = st_task_code(s, st_task_fill(s, st_str_of(r->entity), &t));
    const char *decision = t.finished ? "accepted" : "rejected";
    if (code == STRATA_OK)
        code = st_task_code(
            s, st_task_shown(s, r->entity, t.in_review ? "submitted" : decision, &by, &a));
    if (code != STRATA_OK)
        return code;
    snprintf(r->submitter, sizeof r->submitter, "%.*s", (int)by.n, by.p);
    if (!t.in_review) {
        if (by.n > 0)
            st_lib_fail(s, ST_CONFLICT, "%s is not in review: %.*s has %s it", t.id, (int)by.n,
                        by.p, decision);
        else
            st_lib_fail(s, ST_CONFLICT, "%s is not in review", t.id);
        st_lib_hint(s, "nothing was recorded; `strata list --review` lists the tasks in review");
        return STRATA_CONFLICT;
    }
    if (r->agent_accepts && strcmp(r->submitter, s->agent) == 0) {
        st_lib_fail(s, ST_DENIED, "%s is your own work", t.id);
        st_lib_hint(s, "nothing was recorded; another agent or an operator has to accept it");
        return STRATA_DENIED;
    }

    code = st_comment_make_distinct(s, r->comment);
    if (code == STRATA_OK && r->acceptance != NULL)
        code = st_task_divert_done(s, r->entity, r->submitter, r->acceptance);
    return code;
}

/* The history begins with the newest, so this stops at the last agent that handed the work in. */
static int note_submitter(void *arg, const strata_event *e)
{
    struct review *r = arg;
    snprintf(r->submitter, sizeof r->submitter, "%s", e->value);
    return e->kind == STRATA_SET;
}

/* An agent of `run` may not grant attempts. */
static void name_last_attempt(strata *s, const char *id)
{
    struct st_job_note job;
    if (st_job_note_of_caller(s->log.dir, s->agent, &job))
        st_lib_notice(s, "%s has failed: that was its last attempt", id);
    else
        st_lib_notice(s, "%s has failed: that was its last attempt; `strata reopen %s` grants more",
                      id, id);
}

int strata_task_review(strata *s, const char *id, bool accept, const char *person, const char *text)
{
    ST_ENTER(s);
    struct st_task_now now;
    struct review review = {.entity = now.entity, .agent_accepts = accept && person == NULL};
    bool comments = !accept || !st_task_blank(text);
    int code = comments ? st_comment_check(s, "reason", text) : STRATA_OK;
    if (code == STRATA_OK && person != NULL)
        code = st_lib_name(s, "operator's name", person);
    if (code == STRATA_OK)
        code = st_task_now(s, id, &now);
    if (code != STRATA_OK)
        return code;

    /* If a rule limits the attempts, a rejection uses one. Else two agents could go on for ever. */
    bool counts = !accept && now.rules.attempts != 0 && !now.t.group;
    bool fails = counts && st_task_last_attempt(&now.rules, now.t.retries);
    const char *if_rejected = fails ? "failed" : "open";
    char retries[24];
    snprintf(retries, sizeof retries, "%" PRIu64, now.t.retries + 1);

    struct st_op ops[] = {
        st_task_op(ST_OP_SET, now.entity, "state", st_str_of(accept ? "done" : if_rejected)),
        st_task_op(ST_OP_SET, now.entity, accept ? "accepted" : "rejected",
                   st_task_submitter(person != NULL ? person : s->agent)),
        st_task_op(ST_OP_ADD, now.entity, "comment", st_str_of(text)),
        st_task_op(ST_OP_UNSET, now.entity, "submitted", st_str_of(NULL)),
        st_task_op(ST_OP_UNSET, now.entity, "result", st_str_of(NULL)),
        fails ? st_task_op(ST_OP_SET, now.entity, "reason", st_str_of(text))
              : st_task_op(ST_OP_SET, now.entity, "retries", st_str_of(retries)),
    };
    size_t rejecting_count = sizeof ops / sizeof *ops - !counts;
    struct st_record r = st_lib_record(s, ops, accept ? 2U + comments : rejecting_count);
    ST_AUTO(st_comment_release) struct st_comment comment = {&ops[2], st_buf_new()};
    review.comment = &comment;
    review.acceptance = accept ? &r : NULL;

    /* If a resumed request has decided already, the task shows that decision, and no submitter. */
    bool was_decided = st_earlier_record_writes(&s->request, now.entity, "state");
    bool is_next_review = was_decided && now.t.in_review;
    if (was_decided)
        (void)strata_history(s, now.entity, "submitted", 0, note_submitter, &review);
    code =
        st_lib_append(s, &r, check_review, &review, ST_APPEND_ONCE | ST_APPEND_BY(ST_BY_REVIEWER));
    if (code != STRATA_OK)
        return code;
    if (!is_next_review)
        st_review_end_claim(s, now.entity + 1);

    /* If these steps fail, a later command takes them. */
    if (fails && !was_decided) {
        name_last_attempt(s, now.entity + 1);
        st_task_open_fallbacks(s, now.entity);
    }
    if (!accept) {
        st_task_offer_reopening(s, now.entity);
        tell(s, review.submitter, ST_PHRASE_REJECTION, now.entity, text);
    }
    (void)st_task_upkeep(s);
    return STRATA_OK;
}
