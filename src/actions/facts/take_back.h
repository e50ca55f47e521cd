/* take_back.h - the part of the action `revert` that takes back selected changes. `diff --by` is its dry run. */
#ifndef ST_ACTIONS_TAKE_BACK_H
#define ST_ACTIONS_TAKE_BACK_H

#include "actions/dispatch/action.h"
#include "api/internal/taking_back.h"

/* Sets the request's visitor, and call->result. Returns a code. */
int take_back_run(struct action_call *call, struct st_take_back *request);
/* Prints that result for people. */
void take_back_put(strata *s, FILE *f, const json_t *result, bool with_diffs);
/* Only its tasks. */
void take_back_put_queue(FILE *f, const json_t *result);

#endif
