/* waiting.c - see waiting.h. */
#include "output/waiting.h"

static int visit_proposed(void *arg, const strata_operation *o)
{
    const struct waiting_visitors *v = arg;
    return o->needs_approval && !o->approved ? v->to_approve(v->arg, o) : 0;
}

int waiting_each(strata *s, size_t limit, struct waiting_visitors *v)
{
    strata_task_query q = {.size = sizeof q, .view = STRATA_TASKS_GIVEN_UP, .limit = limit};
    int code = STRATA_OK;
    if (v->conflict != NULL)
        code = strata_pending_each(s, STRATA_PENDING_CONFLICT, limit, v->conflict, v->arg);
    if (code != STRATA_OK)
        return code;
    if (v->in_doubt != NULL)
        code = strata_op_each(s, STRATA_OP_IN_DOUBT, NULL, 0, v->in_doubt, v->arg);
    if (code == STRATA_OK && v->to_approve != NULL)
        code = strata_op_each(s, STRATA_OP_PROPOSED, NULL, 0, visit_proposed, v);
    if (code != STRATA_OK && code != STRATA_UNAVAILABLE)
        return code;
    return v->given_up != NULL ? strata_task_each(s, &q, v->given_up, v->arg) : STRATA_OK;
}
