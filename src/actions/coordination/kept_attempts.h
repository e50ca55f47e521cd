/* kept_attempts.h - the part of the action `output` that shows attempts. */
#ifndef ST_ACTIONS_KEPT_ATTEMPTS_H
#define ST_ACTIONS_KEPT_ATTEMPTS_H

#include "actions/dispatch/action.h"

extern const struct param param_attempt, param_attempt_raw, param_attempt_check, param_attempt_from;
extern const struct param param_attempt_list;

/* Whether the call has a parameter of one attempt. */
bool kept_attempt_is_wanted(const struct action_call *call);
int kept_attempt_answer(struct action_call *call, const char *task);
/* Without a task, it lists those that run now. */
int kept_attempts_list(struct action_call *call, const char *task);

#endif
