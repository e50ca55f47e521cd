/*
 * task_attempts.c - which rounds of work on a task use one of its attempts.
 *
 * Each round costs a run of a model. So if a rule limits the attempts, a round that gets nowhere must
 * count, however it ends. A round that ends for a reason outside the task must not.
 */
#include "api/tasks/task_attempts.h"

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

/* --- for workers ------------------------------------------------------------------------------ */

int strata_task_set_aside(strata *s, const char *id, uint64_t token, const char **why)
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

int strata_task_refund(strata *s, const char *id, const char *reason)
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
