/*
 * task_claims.c - claiming a given task, reporting on it, ending it.
 *
 * The ledger first accepts a claim, a checkpoint or an end (claims.h). Then task_outcomes.c copies
 * the result into the channel. A task for `agent@copy` belongs to that agent on that copy, without
 * a claim. If another copy decides, the channel keeps an end as `reported`.
 */
#include "lib/tasks/tasks.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

/* Reads a task, with all that the ledger has accepted. */
static int read_settled(strata *s, const char *id, char entity[ST_NUMBERED_SIZE + 1],
                        strata_task *t)
{
    int code = st_task_settle(s);
    return code == STRATA_OK ? st_task_look(s, id, entity, t) : code;
}

static int finished_already(strata *s, const strata_task *t)
{
    st_lib_fail(s, ST_CONFLICT, "not accepted: %s is %s already%s%.*s", t->id, t->state,
                t->result_size > 0 ? ": " : "", (int)(t->result_size < 200 ? t->result_size : 200),
                t->result);
    st_lib_hint(s, "nothing was recorded; go on with other work");
    return ST_CONFLICT;
}

/* --- live claims ------------------------------------------------------------------------------ */

static int compare_held(const void *a, const void *b)
{
    return strcmp(((const struct st_held_one *)a)->entity, ((const struct st_held_one *)b)->entity);
}

int st_task_held(strata *s)
{
    strata_error kept = s->error;
    s->held.count = 0;
    size_t cap = 0;
    struct st_leases *l;
    int code = st_lib_leases(s, ST_LEASE_CLAIM, NULL, &l);
    for (; l != NULL; l = l->next) {
        if (!st_ledger_lease_holds(s->ledger, &l->lease))
            continue;
        if (!st_grow(&s->held.list, &cap, s->held.count + 1, sizeof *s->held.list))
            return st_lib_no_memory(s);
        struct st_held_one *one = &s->held.list[s->held.count++];
        one->token = l->lease.token;
        one->left_ms = st_ledger_term(s->ledger, &l->lease.term).left_ms;
        snprintf(one->entity, sizeof one->entity, "%s", l->lease.name.p);
        snprintf(one->holder, sizeof one->holder, "%s", l->lease.holder.p);
    }
    if (s->held.count > 1)
        qsort(s->held.list, s->held.count, sizeof *s->held.list, compare_held);
    if (code != STRATA_UNAVAILABLE)
        return code;
    s->error = kept;
    return STRATA_OK;
}

const struct st_held_one *st_task_holder(const strata *s, struct st_str entity)
{
    struct st_held_one key;
    if (s->held.count == 0)
        return NULL;
    snprintf(key.entity, sizeof key.entity, "%.*s", (int)entity.n, entity.p);
    return bsearch(&key, s->held.list, s->held.count, sizeof key, compare_held);
}

/* No agent can claim the task on this copy, so the hint must not advise that. */
static int unclaimed_elsewhere(strata *s, const char *entity)
{
    st_lib_fail(s, ST_UNAVAILABLE,
                "not accepted: you have not claimed %s, and another copy decides", entity + 1);
    st_lib_hint(
        s,
        "nothing was recorded; claim it on the copy that decides (`strata coordinator show` says "
        "`this copy decides` there), or report its end here with `strata done` or `strata fail`");
    return ST_UNAVAILABLE;
}

/* The claim that a command without a token means: the live one of this agent. If the task is
 * unclaimed and no claim is `needed`, *token stays 0. */
static int own_token(strata *s, const char *entity, bool needed, uint64_t *token)
{
    struct st_claim c;
    if (*token != 0)
        return STRATA_OK;
    int code = st_claims_look(s, entity, &c);
    if (code != STRATA_OK || (!c.held && !needed))
        return code;
    bool mine = c.held && strcmp(c.holder, s->agent) == 0 &&
                (s->incarnation == 0 || c.incarnation == s->incarnation);
    if (mine) {
        *token = c.token;
        return STRATA_OK;
    }
    if (!c.held && st_lib_decides(s) == STRATA_UNAVAILABLE)
        return unclaimed_elsewhere(s, entity);
    if (c.held)
        st_lib_fail(s, ST_CONFLICT, "not accepted: %s is claimed by %s", entity + 1, c.holder);
    else
        st_lib_fail(s, ST_CONFLICT, "not accepted: you have not claimed %s", entity + 1);
    st_lib_hint(s, c.held ? "nothing was recorded; go on with other work"
                          : "nothing was recorded; `strata claim N` takes it");
    return ST_CONFLICT;
}

/* --- taking ----------------------------------------------------------------------------------- */

void st_task_taken(const struct st_claim *c, strata_task_taken *out)
{
    snprintf(out->id, sizeof out->id, "%s", c->name + 1);
    out->token = c->token;
    out->left_ms = c->left_ms;
}

int st_task_give_back(strata *s, const char *entity, strata_task_taken *taken, int why)
{
    strata_error kept = s->error;
    int code = st_claims_release(s, entity, taken->token);
    *taken = (strata_task_taken){.ended = taken->ended};
    /* A conflict: the term is over already, and another agent has the task. */
    if (code == STRATA_OK || code == STRATA_CONFLICT) {
        s->error = kept;
        return why;
    }
    st_lib_fail(s, ST_OUTCOME_UNKNOWN,
                "%s was claimed for you, but could be neither confirmed nor given back (%s)",
                entity + 1, strata_code_name(code));
    st_lib_hint(s, "do not work on it yet: `strata release N` gives it back");
    return STRATA_OUTCOME_UNKNOWN;
}

/* Fails if the task is available to no agent. */
static int check_open(strata *s, const strata_task *t)
{
    if (t->finished)
        return finished_already(s, t);
    if (t->waits > 0) {
        st_lib_fail(s, ST_CONFLICT, "%s waits for %" PRIu64 " other task%s", t->id, t->waits,
                    t->waits == 1 ? "" : "s");
        st_lib_hint(s, "nothing was recorded; `strata list --blocked` shows what it waits for");
        return ST_CONFLICT;
    }
    return STRATA_OK;
}

int strata_task_claim(strata *s, const char *id, uint64_t term_ms, uint64_t run,
                      strata_task_taken *out)
{
    char entity[ST_NUMBERED_SIZE + 1];
    strata_task t;
    struct st_claim c;
    *out = (strata_task_taken){.token = 0};
    int code = read_settled(s, id, entity, &t);
    if (code == STRATA_OK)
        code = check_open(s, &t);
    if (code != STRATA_OK)
        return code;
    if (st_task_assigned(t.agent)) {
        snprintf(out->id, sizeof out->id, "%s", entity + 1);
        return STRATA_OK;
    }
    const char *const names[] = {entity};
    code = st_claims_take(s, names, 1, 1, term_ms, run, &c);
    if (code != STRATA_OK)
        return code;
    st_task_taken(&c, out);
#ifdef ST_DEFECT_CLAIM_UNCHECKED
    return STRATA_OK;
#endif
    /* The task may have changed between the read and the claim. */
    code = read_settled(s, id, entity, &t);
    if (code == STRATA_OK)
        code = check_open(s, &t);
    bool assigned = code == STRATA_OK && st_task_assigned(t.agent);
    if (code == STRATA_OK && !assigned)
        return STRATA_OK;
    code = st_task_give_back(s, entity, out, code);
    if (assigned)
        snprintf(out->id, sizeof out->id, "%s", entity + 1);
    return code;
}

/* --- with a claim ----------------------------------------------------------------------------- */

int strata_task_release(strata *s, const char *id, uint64_t token)
{
    char entity[ST_NUMBERED_SIZE + 1];
    strata_task t;
    int code = st_task_look(s, id, entity, &t);
    if (code == STRATA_OK)
        code = own_token(s, entity, true, &token);
    return code == STRATA_OK ? st_claims_release(s, entity, token) : code;
}

int strata_task_renew(strata *s, const char *id, uint64_t token, uint64_t term_ms)
{
    char entity[ST_NUMBERED_SIZE + 1];
    if (snprintf(entity, sizeof entity, "#%s", id[0] == '#' ? id + 1 : id) >= (int)sizeof entity)
        return st_lib_fail(s, ST_INVALID, "'%.90s' is not the name of a task", id);
    int code = own_token(s, entity, true, &token);
    return code == STRATA_OK ? st_claims_renew(s, entity, token, term_ms) : code;
}

/* The ledger has accepted the command, so it is recorded. If copying it into the channel fails now,
 * the next command that reads tasks does it. */
static int accepted_now(strata *s)
{
#ifdef ST_DEFECT_UNTOLD_IS_FAILURE
    return st_task_copy_all(s);
#endif
    (void)st_task_copy_all(s);
    return STRATA_OK;
}

int strata_task_checkpoint(strata *s, const char *id, uint64_t token, const char *text, size_t size,
                           uint64_t term_ms)
{
    char entity[ST_NUMBERED_SIZE + 1];
    strata_task t;
    struct st_str v = st_lib_text(text, size);
    int code = st_lib_value(s, "checkpoint", v);
    if (code == STRATA_OK)
        code = read_settled(s, id, entity, &t);
    if (code != STRATA_OK)
        return code;
    if (t.finished)
        return finished_already(s, &t);
    if (st_task_assigned(t.agent)) {
        struct st_op op = st_task_op(ST_OP_SET, entity, "checkpoint", v);
        struct st_record r = st_task_record(s, &op, 1);
        return st_lib_append(s, &r, NULL, NULL, 0);
    }
    code = own_token(s, entity, true, &token);
    if (code == STRATA_OK)
        code = st_claims_checkpoint(s, entity, token, v.p, v.n, term_ms);
    return code == STRATA_OK ? accepted_now(s) : code;
}

/* --- ending ----------------------------------------------------------------------------------- */

/* Room for the time that precedes the reason of a retry. */
#define RETRY_HEAD 24

/* Sets the state without the ledger. `text` (may be NULL) is the result or the reason. */
static int set_state(strata *s, const char *id, const char *state, const char *text)
{
    bool done = strcmp(state, "done") == 0;
    strata_task_change c = {.size = sizeof c,
                            .state = state,
                            .result = done ? text : NULL,
                            .result_size = STRATA_NUL,
                            .reason = done ? NULL : text,
                            .priority = STRATA_PRIORITY_NONE,
                            .not_before_ms = UINT64_MAX};
    return strata_task_update(s, id, &c, 0);
}

static int finish_claimed(strata *s, struct st_claim_end *end, bool *accepted)
{
    int code = own_token(s, end->name, false, &end->token);
#ifdef ST_DEFECT_END_WITHOUT_TOKEN
    if (code == STRATA_OK)
        return set_state(s, end->name, "done", end->result);
#endif
    if (code == STRATA_OK)
        code = st_claims_finish(s, end);
    if (code != STRATA_UNAVAILABLE)
        return code == STRATA_OK ? accepted_now(s) : code;
    if (accepted != NULL)
        *accepted = false;
    return st_task_report(s, end);
}

/* `text` is that of the end, fit for storing, or NULL. */
static int finish(strata *s, const strata_task_end *asked, const char *text, bool *accepted)
{
    ST_AUTO(st_buf_release) struct st_buf timed = {.alloc = st_alloc_libc()};
    char entity[ST_NUMBERED_SIZE + 1];
    strata_task t;
    bool done = strcmp(asked->state, "done") == 0, retry = strcmp(asked->state, "retry") == 0;
    int code = read_settled(s, asked->id, entity, &t);
    if (code != STRATA_OK)
        return code;
    bool assigned = st_task_assigned(t.agent); /* it needs no claim, and so no ledger */
    if (t.finished && (retry || !assigned)) {
        /* Repeating the same end counts as accepted. */
        bool same = asked->token == 0 && strcmp(t.state, asked->state) == 0;
        return same ? set_state(s, entity, asked->state, text) : finished_already(s, &t);
    }
    struct st_claim_end end = {entity, asked->token,
                               done ? ST_OUTCOME_COMMITTED : ST_OUTCOME_FAILED, text,
                               st_str_of(text).n};
    /* If no retry is left, a retry becomes a failure. */
    if (!retry || t.retries + 1 >= STRATA_TASK_RETRIES)
        return assigned ? set_state(s, entity, done ? "done" : "failed", text)
                        : finish_claimed(s, &end, accepted);

    uint64_t now_ms = s->log.env->wall_ms(s->log.env->ctx);
    st_buf_add_u64(&timed, asked->retry_in_ms > 0 ? now_ms + asked->retry_in_ms : 0);
    st_buf_add_char(&timed, '\n');
    st_buf_add_str(&timed, st_str_of(text));
    if (timed.failed)
        return st_lib_fail(s, ST_NO_MEMORY, "out of memory; nothing was recorded");
    end = (struct st_claim_end){entity, asked->token, ST_OUTCOME_RETRY, timed.p, timed.n};
    return assigned ? st_task_write_retry(s, entity, t.retries, st_buf_str(&timed))
                    : finish_claimed(s, &end, accepted);
}

int strata_task_finish(strata *s, const strata_task_end *end, bool *accepted)
{
    ST_AUTO(st_buf_release) struct st_buf text = {.alloc = st_alloc_libc()};
    const char *what = strcmp(end->state, "done") == 0 ? "result" : "reason";
    size_t max = ST_VALUE_SIZE_MAX - (strcmp(end->state, "retry") == 0 ? RETRY_HEAD : 0);
    int code = STRATA_OK;
    if (accepted != NULL)
        *accepted = true;
    if (end->text != NULL)
        code = st_lib_fit(s, what, st_lib_text(end->text, end->text_size), max, &text);
    return code == STRATA_OK ? finish(s, end, text.p, accepted) : code;
}

int strata_task_reopen(strata *s, const char *id, const char *reason)
{
    char entity[ST_NUMBERED_SIZE + 1];
    strata_task t;
    int code = read_settled(s, id, entity, &t);
    if (code != STRATA_OK)
        return code;
    code = st_claims_reopen(s, entity, reason);
    bool accepted = code == STRATA_OK;
    if (code == STRATA_UNAVAILABLE)
        code = STRATA_OK; /* reopen it in the channel, which the deciding copy receives */
    if (code == STRATA_OK)
        code = st_task_settle(s);
    if (code == STRATA_OK)
        code = set_state(s, id, "open", NULL);
    return accepted ? st_lib_after_write(s, code, "the task is open in the ledger",
                                         "`strata show N` shows whether it is still finished")
                    : code;
}
