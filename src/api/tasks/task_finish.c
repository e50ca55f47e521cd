/*
 * task_finish.c - ending a task: done, failed, or to be tried again.
 *
 * The ledger accepts the end, and task_ledger_to_log.c repeats it in the log. If another copy
 * decides, the log keeps the end as `reported`. A group and a task for `agent@copy` have no claim,
 * and end in the log alone.
 */
#include "api/tasks/tasks.h"

#include "engine/store/log/lanes.h"

#include <inttypes.h>
#include <stdio.h>

/* Room for the time that precedes the reason of a retry. */
#define RETRY_HEAD 24

struct st_acting st_act_as(strata *s, const char *agent)
{
    struct st_acting a = {.s = s, .incarnation = s->incarnation};
    strcpy(a.own, s->agent);
    if (st_agent_check(st_str_of(agent)) == ST_OK) {
        strcpy(s->agent, agent);
        s->incarnation = 0;
    }
    return a;
}

void st_acting_end(struct st_acting *a)
{
    strcpy(a->s->agent, a->own);
    a->s->incarnation = a->incarnation;
}

/* --- ending ----------------------------------------------------------------------------------- */

int st_task_divert_done(strata *s, const char *entity, const char *agent, struct st_record *r)
{
    const char *state;
    struct st_op marker;
    int code = st_task_code(s, s->task_hooks->instead_of_done(s, entity, agent, &state, &marker));
    if (code != STRATA_OK || marker.attribute.n == 0)
        return code;

    for (size_t i = 0; i < r->op_count; i++)
        if (st_str_equal(r->ops[i].attribute, ST_STR("state")))
            r->ops[i].value = st_str_of(state);
    r->ops[r->op_count++] = marker;
    return STRATA_OK;
}

/* The outcome that the caller asks for. A word that we do not know counts as a failure. */
static enum st_outcome outcome_of(const strata_task_end *asked)
{
    struct st_str outcome = st_str_of(asked->state);
    if (st_task_state_of(outcome) == ST_TASK_DONE)
        return ST_OUTCOME_COMMITTED;
    return st_str_equal(outcome, ST_STR("retry")) ? ST_OUTCOME_RETRY : ST_OUTCOME_FAILED;
}

/* Whether the ledger will refuse this token. */
static bool is_stale(strata *s, const struct st_claim_end *end)
{
    struct st_claim claim;
    if (st_claims_look(s, end->name, &claim) != STRATA_OK || !st_ledger_here(s->ledger))
        return false;
    return claim.token != end->token || claim.outcome != ST_CLAIM_NONE;
}

/* The end lets other agents start, so the commit is recorded first. A holder that has lost the task
 * must not record one. */
static int record_commit(strata *s, const struct st_task_now *now, const struct st_claim_end *end,
                         const strata_task_end *asked)
{
    if (end->outcome != ST_OUTCOME_COMMITTED)
        return STRATA_OK;
    if (asked->token != 0 && is_stale(s, end))
        return STRATA_OK;
    if (now->may_land)
        return s->task_hooks->hand_in(s, now, asked);
    return st_task_record_done(s, now, ST_HAS(asked, commit) ? asked->commit : NULL);
}

static int finish_claimed(strata *s, const struct st_task_now *now, struct st_claim_end *end,
                          const strata_task_end *asked, bool *accepted)
{
    int code = st_task_own_token(s, end->name, false, &end->token);
    if (code == STRATA_UNAVAILABLE)
        code = STRATA_OK; /* the ledger says so again below, and the end becomes a report */

    /* If an earlier report makes this copy refuse the end, the commit of that report must stay. */
    if (code == STRATA_OK && now->reported && st_lib_decides(s) == STRATA_UNAVAILABLE)
        code = st_task_may_report(s, end);
    if (code == STRATA_OK)
        code = record_commit(s, now, end, asked);
    if (code == STRATA_OK && end->token == 0)
        code = st_task_complete_reopening(s, end->name);
    if (code == STRATA_OK)
        code = st_claims_finish(s, end);

    /* If the cluster has ordered the end after all, the ledger takes the report for a repeat. */
    if (st_task_undecided(s, code)) {
        *accepted = false;
        return st_task_report(s, end);
    }
    if (code != STRATA_OK)
        return code;

    if (end->token != 0 && st_task_release_paths(s, end->name, s->agent, NULL) != STRATA_OK)
        st_lib_notice(s, "your reservations were not released: %s", s->error.message);
    return st_task_accepted(s);
}

static int finish_unclaimed(strata *s, const struct st_task_now *now,
                            const struct st_claim_end *end, const strata_task_end *asked)
{
    if (end->outcome == ST_OUTCOME_RETRY)
        return st_task_write_retry(s, end->name, now->t.retries,
                                   (struct st_str){end->result, end->result_size});
    int code = now->t.group ? STRATA_OK : record_commit(s, now, end, asked);
    if (code == STRATA_OK)
        code = st_task_set_state(s, end->name,
                                 end->outcome == ST_OUTCOME_COMMITTED ? "done" : "failed",
                                 end->result, ST_BY_WORKER);
    if (code == STRATA_OK && !now->t.group) /* this fails if another copy decides */
        (void)st_task_release_paths(s, end->name, s->agent, NULL);
    return code;
}

/* Work that is handed in counts as done. */
static enum st_task_state end_of(const strata_task *t)
{
    return st_task_is_handed_in(t) ? ST_TASK_DONE : st_task_state_of(st_str_of(t->state));
}

/* Repeating the same end counts as accepted, but not for an agent that has lost the task. */
static int finish_again(strata *s, const struct st_task_now *now, const strata_task_end *asked,
                        const char *text)
{
    const strata_task *t = &now->t;
    bool handed_in = st_task_is_handed_in(t);
    bool same = asked->token == 0 && end_of(t) == st_task_state_of(st_str_of(asked->state));
    if (handed_in && text != NULL && strcmp(text, t->result) != 0)
        same = false;
    int code = st_task_over(s, t);
    if (!same || st_task_loss(s, now->entity) != NULL)
        return code;
    return handed_in ? STRATA_OK
                     : st_task_set_state(s, now->entity, asked->state, text, ST_BY_WORKER);
}

static int still_waits(strata *s, const strata_task *t)
{
    st_lib_fail(s, ST_CONFLICT, "not accepted yet: %s still waits for %" PRIu64 " other task%s",
                t->id, t->waits, t->waits == 1 ? "" : "s");
    st_lib_hint(s, "nothing was recorded; save a checkpoint. `strata wait` keeps your claim, and "
                   "tells you when to submit the task");
    st_lib_recommend(s, "wait");
    return STRATA_CONFLICT;
}

static int check_may_end(strata *s, const struct st_task_now *now, bool done)
{
    const strata_task *t = &now->t;
    if (st_task_recurs(t))
        return st_task_refuse_recurring(s, t);
    if (done && now->ahead)
        return still_waits(s, t);
    return STRATA_OK;
}

int st_task_check_saved_end(strata *s, const struct st_claim_end *end)
{
    struct st_task_now now;
    int code = st_task_as_logged(s, end->name, &now);
    if (code != STRATA_OK)
        return code;

    const strata_task *t = &now.t;
    bool done = end->outcome == ST_OUTCOME_COMMITTED;
    if (!st_task_has_ended(t))
        return done && t->group ? st_task_refuse_group(s, t->id) : check_may_end(s, &now, done);

    /* Only the ledger can tell a repeat from the same end by another agent. */
    enum st_task_state asked = done ? ST_TASK_DONE : ST_TASK_FAILED;
    bool is_same_end = end->outcome != ST_OUTCOME_RETRY && end_of(t) == asked;
    return is_same_end ? STRATA_OK : st_task_over(s, t);
}

/* For a resumed request, the task's state and attempts may show its own end already. */
static bool has_ended_it(const strata *s, const char *entity)
{
    return st_earlier_lease_ended(&s->request, entity) ||
           st_earlier_record_writes(&s->request, entity, "state") ||
           st_earlier_record_writes(&s->request, entity, "retries");
}

/* `text` is that of the end, fit for storing, or NULL. */
static int finish(strata *s, const struct st_task_now *now, const strata_task_end *asked,
                  const char *text, bool *accepted)
{
    ST_AUTO(st_buf_release) struct st_buf timed = st_buf_new();
    const strata_task *t = &now->t;
    bool done = outcome_of(asked) == ST_OUTCOME_COMMITTED;
    bool retry = outcome_of(asked) == ST_OUTCOME_RETRY;
    bool unclaimed = t->group || st_task_assigned(t->agent);
    if (has_ended_it(s, now->entity))
        return strata_flush(s);

    /* Without a claim, the record of the end is checked against the earlier one. */
    bool log_decides = t->finished && unclaimed && !retry;
    if (st_task_has_ended(t) && !log_decides)
        return finish_again(s, now, asked, text);
    int code = check_may_end(s, now, done);
    if (code != STRATA_OK)
        return code;

    struct st_claim_end end = {now->entity, asked->token,
                               done ? ST_OUTCOME_COMMITTED : ST_OUTCOME_FAILED, text,
                               st_str_of(text).n};
    if (retry && !st_task_last_attempt(&now->rules, t->retries)) {
        uint64_t now_ms = s->log.env->wall_ms(s->log.env->ctx);
        st_buf_add_u64(&timed, asked->retry_in_ms > 0 ? now_ms + asked->retry_in_ms : 0);
        st_buf_add_char(&timed, '\n');
        st_buf_add_str(&timed, st_str_of(text));
        end = (struct st_claim_end){now->entity, asked->token, ST_OUTCOME_RETRY, timed.p, timed.n};
    }
    if (timed.failed)
        return st_lib_fail(s, ST_NO_MEMORY, "out of memory; nothing was recorded");
    return unclaimed ? finish_unclaimed(s, now, &end, asked)
                     : finish_claimed(s, now, &end, asked, accepted);
}

/* A `done` for work that is handed in, or has landed, may bring a fix. */
static bool may_bring_fix(const strata *s, const struct st_task_now *now,
                          const strata_task_end *end)
{
    bool has_work = st_task_is_handed_in(&now->t) || st_task_is(&now->t, ST_TASK_DONE);
    return now->may_land && has_work && !now->t.group && st_task_can_hand_in(s) &&
           outcome_of(end) == ST_OUTCOME_COMMITTED && !has_ended_it(s, now->entity);
}

int strata_task_finish(strata *s, const strata_task_end *end, bool *accepted)
{
    ST_ENTER(s);
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    const char *what = outcome_of(end) == ST_OUTCOME_COMMITTED ? "result" : "reason";
    size_t max = ST_VALUE_SIZE_MAX - (outcome_of(end) == ST_OUTCOME_RETRY ? RETRY_HEAD : 0);
    struct st_task_now now;
    int code = STRATA_OK;
    bool here = true;
    if (end->text != NULL)
        code = st_lib_fit(s, what, st_lib_text(end->text, end->text_size), max, &text);

    /* Nothing fetches in the background of a job, so it would miss a cancellation of any age. */
    if (code == STRATA_OK && st_log_is_ephemeral(&s->log))
        code = st_lib_refresh(s, ST_RECORDS_DUE_MS);
    if (code == STRATA_OK)
        code = st_task_now(s, end->id, &now);

    bool is_left = true;
    if (code == STRATA_OK && may_bring_fix(s, &now, end)) {
        code = s->task_hooks->hand_in_again(s, &now, end, text.p, &is_left);
        if (code == STRATA_OK) /* its reads have ended the loan of the task's strings */
            code = st_task_now(s, end->id, &now);
    }
    if (code == STRATA_OK && is_left)
        code = st_task_explain_loss(s, now.entity, finish(s, &now, end, text.p, &here));
    if (accepted != NULL)
        *accepted = here;
    return code;
}

int st_task_attempt_failed(strata *s, const char *entity, uint64_t token, const char *reason)
{
    struct st_claim_end end = {entity, token, ST_OUTCOME_FAILED, reason, strlen(reason)};
    strata_rules rules;
    uint64_t retries = 0;
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;
    enum st_code got = st_task_rules(s, entity, &rules);
    code = st_lib_end_with(
        s, got == ST_OK ? st_task_shown_number(s, entity, "retries", &retries, NULL) : got);
    if (rules.attempts != 0 && !st_task_last_attempt(&rules, retries))
        end.outcome = ST_OUTCOME_RETRY;
    if (code == STRATA_OK)
        code = st_claims_finish(s, &end);
    return code == STRATA_OK ? st_task_accepted(s) : code;
}
