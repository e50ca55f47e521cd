/* once_steps.h - what the steps of a remote `once` share with those of a remote `work`. */
#ifndef ST_ACTIONS_ONCE_STEPS_H
#define ST_ACTIONS_ONCE_STEPS_H

#include "actions/dispatch/action.h"

extern const struct param param_kept_output, param_kept_success;

/* Ends a step whose result is empty. Returns `code`. */
int once_answer_nothing(struct action_call *call, int code);
/* Keeps the values of the two parameters above. kind: STRATA_OUTPUT_... Returns a code. */
[[nodiscard]] int once_keep_output(struct action_call *call, int kind, const char *name);

#endif
