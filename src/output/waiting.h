/* waiting.h - what waits for a person: the source of `pending`, `status`, `prime` and
 * strata://pending. */
#ifndef ST_OUTPUT_WAITING_H
#define ST_OUTPUT_WAITING_H

#include "strata.h"

/* One visitor for each kind, called in this order; NULL skips the kind. A visitor that returns 1
 * ends only its kind. */
struct waiting_visitors {
    int (*conflict)(void *arg, const strata_pending *p); /* written in two places at once */
    int (*in_doubt)(void *arg, const strata_operation *o);
    int (*to_approve)(void *arg, const strata_operation *o);
    int (*given_up)(void *arg, const strata_task *t); /* failed STRATA_TASK_RETRIES times */
    void *arg;
};

/* Visits at most `limit` conflicts and tasks (0: all), and every operation. A copy without a ledger
 * has no operations. Returns a code of strata.h. */
int waiting_each(strata *s, size_t limit, struct waiting_visitors *v);

#endif
