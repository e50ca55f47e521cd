/* next_claim.h - the action `next`, as the second step of `done --next`. */
#ifndef ST_ACTIONS_TAKING_H
#define ST_ACTIONS_TAKING_H

#include "actions/tasks/task_answers.h"

/* Records `end` (NULL: none), and takes the next task in the same step. Returns a code. */
int task_take_next(struct action_call *call, const strata_task_end *end);
void task_taken_text(struct action_call *call, FILE *f);

#endif
