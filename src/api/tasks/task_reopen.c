/*
 * task_reopen.c - opening a finished task again.
 *
 * Both the ledger and the log know that the task has ended, and no step writes both. A plain
 * reopening begins in the ledger. One that also changes fields begins in the log, because no agent
 * may get the task before those fields are set. The ledger then follows, at the latest when an agent
 * asks for the task.
 */
#include "api/tasks/task_cancel_undo.h"
#include "api/tasks/task_duplicates.h"

#include <stdio.h>

/* The ledger follows only if the log opened the task after its last end. The token is read before
 * the position. So if the task ends once more meanwhile, the ledger refuses. */
int st_task_follow_reopening(strata *s, const char *entity, bool *opened)
{
    uint64_t position = 0, mirrored = 0;
    struct st_claim c;
    struct st_task t;
    *opened = false;
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;
    enum st_code got = st_task_summary(s, entity, &t);
    code = st_lib_end_with(s, got == ST_OK ? st_task_mirrored(s, entity, &mirrored, NULL) : got);
    if (code != STRATA_OK || mirrored == 0 || t.state != ST_TASK_OPEN)
        return code;
    code = st_claims_look(s, entity, &c);
    if (code == STRATA_OK)
        code = st_claims_position(s, entity, &position);
    if (code != STRATA_OK || mirrored != position || !st_claim_is_over(c.outcome))
        return code;
    code = st_claims_reopen_at(s, entity, c.token);
    *opened = code == STRATA_OK;

    /* The entry has yet to be sent, and mirroring may need others that cannot wait. */
    if (st_git_ledger_gathered_size(s->ledger) > 0)
        return code;
    return code == STRATA_OK || code == STRATA_CONFLICT ? st_task_accepted(s) : code;
}

void st_task_offer_reopening(strata *s, const char *entity)
{
    bool opened;
    if (!st_lib_is_slow(s))
        (void)st_task_follow_reopening(s, entity, &opened);
}

int st_task_complete_reopening(strata *s, const char *entity)
{
    bool opened;
    return st_lib_is_slow(s) ? st_task_follow_reopening(s, entity, &opened) : STRATA_OK;
}

/* A cancellation leaves the claim as it is, and takes the open parts of a group along. Those parts
 * must open before their group, or it would be done at once. */
static int undo_cancellation(strata *s, const struct st_task_now *now)
{
    if (!st_task_is(&now->t, ST_TASK_CANCELLED))
        return STRATA_OK;
    if (st_task_is_called_off(&now->t))
        return st_task_refuse_called_off(s, &now->t);
    if (now->t.group)
        return st_task_reopen_parts(s, now->entity);

    (void)strata_task_free(s, now->entity); /* it fails if there is no claim */
    return STRATA_OK;
}

/* The ledger does not reopen a task that is claimed. Our view of the claim may be out of date. So we
 * ask, and the ledger gives both the verdict and its words. */
static int refuse_if_claimed(strata *s, const char *entity)
{
    struct st_claim claim;
    int code = st_claims_look(s, entity, &claim);
    if (code == STRATA_OK && claim.held)
        code = st_claims_reopen(s, entity, "reopened");

    return code == STRATA_UNAVAILABLE ? STRATA_OK : code;
}

int st_task_prepare_reopening(strata *s, const char *entity)
{
    struct st_task_now now;
    int code = st_twins_before_reopening(s, entity);
    if (code == STRATA_OK)
        code = st_task_now(s, entity, &now);
    if (code == STRATA_OK && strata_task_is_landing(&now.t))
        code = s->queue_guard(s, st_str_of(entity));
    if (code != STRATA_OK)
        return code;

    if (st_task_is(&now.t, ST_TASK_CANCELLED))
        return undo_cancellation(s, &now);
    return refuse_if_claimed(s, entity);
}

/* For a resumed request: the task may have ended again since, and that end must stay. A cancellation
 * is in the log alone, so it outlasts the ledger's entry until our record follows. */
static bool has_reopened_it(const strata *s, const struct st_task_now *now)
{
    bool has_ended_again = st_task_has_ended(&now->t) && !st_task_is(&now->t, ST_TASK_CANCELLED) &&
                           st_earlier_command_done(&s->request, ST_CMD_CLAIM_REOPEN, now->entity);
    return has_ended_again || st_earlier_record_writes(&s->request, now->entity, "state");
}

int strata_task_reopen(strata *s, const char *id, const char *reason)
{
    ST_ENTER(s);
    struct st_task_now now;
    int code = st_task_now(s, id, &now);
    if (code == STRATA_OK && has_reopened_it(s, &now))
        return strata_flush(s);
    if (code == STRATA_OK)
        code = st_lib_text_check(s, "reason", reason, false);
    if (code == STRATA_OK && strata_task_is_landing(&now.t))
        code = s->queue_guard(s, st_str_of(now.entity));
    if (code == STRATA_OK)
        code = undo_cancellation(s, &now);
    if (code == STRATA_OK)
        code = st_twins_before_reopening(s, now.entity);
    if (code != STRATA_OK)
        return code;

    /* If another copy decides, the record below reaches it, and its ledger follows. */
    code = st_claims_reopen(s, now.entity, reason);
    bool accepted = code == STRATA_OK;
    if (accepted || code == STRATA_UNAVAILABLE)
        code = st_task_settle(s);
    if (code == STRATA_OK)
        code = st_task_set_state(s, id, "open", NULL, ST_BY_PLANNER);
    if (!accepted)
        return code;

    char hint[sizeof s->error.hint];
    snprintf(hint, sizeof hint, "`strata show %s` shows whether it is still finished",
             now.entity + 1);
    return st_lib_after_write(s, code, "the task is open in the ledger", hint);
}
