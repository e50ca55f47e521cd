/*
 * task_attempts.c - which rounds of work on a task use one of its attempts.
 *
 * Each round costs a run of a model. So if a rule limits the attempts, a round that gets nowhere must
 * count, however it ends. A round that ends for a reason outside the task must not.
 */
#include "api/tasks/task_attempts.h"

#include "api/internal/attention.h"
#include "api/internal/worker_attempts.h"
#include "base/os/trace.h"

#include <inttypes.h>
#include <stdio.h>

/* Why no agent would get this unfinished task now; NULL: one would. */
static const char *why_not_ready(const strata *s, const strata_task *t)
{
    enum strata_stage stage = strata_task_stage(t);
    if (stage == STRATA_STAGE_ASKING)
        return "waits for an operator's answer";

    bool is_open = stage == STRATA_STAGE_READY || stage == STRATA_STAGE_CLAIMED ||
                   stage == STRATA_STAGE_WAITING || stage == STRATA_STAGE_DEFERRED;
    if (!is_open)
        return "is on hold";
    if (t->waits > 0)
        return "waits for another task";
    return t->not_before_ms > s->log.env->wall_ms(s->log.env->ctx) ? "is deferred" : NULL;
}

/* --- releases --------------------------------------------------------------------------------- */

struct last_checkpoints {
    size_t count;
    uint64_t sums[2];
};

static int note_checkpoint(void *arg, const strata_event *e)
{
    struct last_checkpoints *last = arg;
    last->sums[last->count++] = st_checksum(e->value, e->value_size);
    return last->count == 2;
}

/* An agent that saves the same checkpoint in each round gets nowhere. */
static bool made_progress(strata *s, const char *entity, uint64_t token)
{
    struct st_claim_kept kept;
    if (st_claims_kept(s, entity, &kept) != STRATA_OK || kept.checkpoint_token != token)
        return false;

    struct last_checkpoints last = {0};
    (void)strata_history(s, entity, "checkpoint", 2, note_checkpoint, &last);
    return last.count < 2 || last.sums[0] != last.sums[1];
}

bool st_release_uses_attempt(strata *s, const char *entity, uint64_t token)
{
    struct st_task_now now;
    if (st_task_now(s, entity, &now) != STRATA_OK || now.rules.attempts == 0)
        return false;
    if (st_task_has_ended(&now.t) || why_not_ready(s, &now.t) != NULL)
        return false;
    return !made_progress(s, entity, token);
}

int st_release_as_attempt(strata *s, const char *entity, uint64_t token, const char *holder)
{
    char reason[ST_AGENT_SIZE_MAX + 64];
    snprintf(reason, sizeof reason, "%s gave it back without a new checkpoint",
             st_agent_shown(holder));
    ST_TRACE("release: uses an attempt of %s: no new checkpoint", entity);
    int code = st_task_attempt_failed(s, entity, token, reason);

    struct st_task_now now;
    if (code != STRATA_OK || st_task_now(s, entity, &now) != STRATA_OK)
        return code;

    if (now.t.finished)
        st_lib_notice(s, "%s has failed: that was its last attempt, and it has no new checkpoint",
                      entity + 1);
    else
        st_lib_notice(s, "%s has no new checkpoint, so that was attempt %" PRIu64 " of %" PRIu64,
                      entity + 1, now.t.retries, now.rules.attempts);
    return STRATA_OK;
}

/* --- lapses ----------------------------------------------------------------------------------- */

struct lapsed_claim {
    const char *entity;
    char holder[ST_AGENT_SIZE_MAX + 1];
    uint64_t claimed_ms, position;
};

/* Within a read of the ledger. */
static bool has_lapsed(strata *s, const struct st_lease *lease, uint64_t *position)
{
    if (lease->token == 0 || lease->outcome != ST_CLAIM_NONE || lease->run != 0)
        return false;

    struct st_claim_kept kept = {0};
    (void)st_claim_kept_read(st_ledger_rules(s->ledger), lease->name, &kept);
    *position = kept.position;

    if (lease->held)
        return !st_claims_holds(s, lease);

    return kept.token != lease->token; /* else a reopening took that token */
}

/* Takes tasks off the list, up to the first with a lapsed claim. A ledger in trouble has its own pending item. */
static bool take_lapsed(strata *s, struct st_str *ready, struct lapsed_claim *out)
{
    if (ready->n == 0 || st_lib_ledger_open(s) != STRATA_OK || st_ledger_peek(s->ledger) != ST_OK)
        return false;

    bool found = false;
    struct st_lease lease;
    while (!found && ready->n > 0) {
        out->entity = st_take_until(ready, '\0').p;
        found = st_lib_lease_get(s, ST_LEASE_CLAIM, out->entity, &lease) == ST_OK &&
                has_lapsed(s, &lease, &out->position);
    }
    if (found) {
        snprintf(out->holder, sizeof out->holder, "%s", lease.holder.p);
        out->claimed_ms = lease.since_ms;
    }
    st_ledger_end(s->ledger);
    return found;
}

int st_lapsed_attempt_each(strata *s, struct st_str ready,
                           int (*visit)(void *arg, const struct st_lapsed_attempt *a), void *arg)
{
    ST_ENTER(s);
    int code = STRATA_OK;
    struct lapsed_claim claim;
    while (code == STRATA_OK && take_lapsed(s, &ready, &claim)) {
        struct st_task_now now;
        code = st_task_as_logged(s, claim.entity, &now);
        if (code == STRATA_OK && now.rules.attempts != 0 &&
            st_task_last_attempt(&now.rules, now.t.retries))
            code = visit(arg, &(struct st_lapsed_attempt){&now.t, claim.holder, claim.claimed_ms,
                                                          claim.position});
    }
    return code;
}

/* --- for workers ------------------------------------------------------------------------------ */

int st_task_set_aside(strata *s, const char *id, uint64_t token, const char **why)
{
    ST_ENTER(s);
    struct st_task_now now;
    *why = NULL;
    int code = st_task_now(s, id, &now);
    if (code != STRATA_OK || st_task_has_ended(&now.t))
        return code;

    *why = why_not_ready(s, &now.t);
    if (*why == NULL || token == 0)
        return STRATA_OK;

    /* A conflict: the agent has given the task back itself. */
    ST_TRACE("work: %s is not done: it %s", now.entity, *why);
    code = strata_task_not_now(s, now.entity, token, NULL);
    return code == STRATA_CONFLICT ? STRATA_OK : code;
}

static int write_retries(strata *s, const char *entity, uint64_t retries)
{
    char count[24];
    snprintf(count, sizeof count, "%" PRIu64, retries);

    struct st_op ops[] = {
        retries > 0 ? st_task_op(ST_OP_SET, entity, "retries", st_str_of(count))
                    : st_task_op(ST_OP_UNSET, entity, "retries", st_str_of(NULL)),
        st_task_op(ST_OP_UNSET, entity, "reason", st_str_of(NULL)),
        st_task_op(ST_OP_UNSET, entity, "not_before", st_str_of(NULL)),
    };
    struct st_record r = st_task_record(s, ops, sizeof ops / sizeof *ops);
    return st_lib_append(s, &r, NULL, NULL, 0);
}

int st_task_refund(strata *s, const char *id, const char *reason)
{
    ST_ENTER(s);
    struct st_task_now now;
    int code = st_task_now(s, id, &now);
    if (code != STRATA_OK)
        return code;

    /* `retries` leaves out the last attempt of a failed task, and a reopening resets it. */
    uint64_t retries = now.t.retries;
    if (st_task_is(&now.t, ST_TASK_FAILED)) {
        code = strata_task_reopen(s, now.entity, reason != NULL ? reason : "attempt given back");
        return code == STRATA_OK && retries > 0 ? write_retries(s, now.entity, retries) : code;
    }

    if (st_task_has_ended(&now.t) || retries == 0)
        return STRATA_OK;
    return write_retries(s, now.entity, retries - 1);
}
