/* landing_advice.h - what the answers of other actions say about landing. */
#ifndef ST_ACTIONS_LANDING_ADVICE_H
#define ST_ACTIONS_LANDING_ADVICE_H

#include "actions/base/action.h"

/* These call the library, and so end what it has lent. The texts live as long as the call. NULL:
 * there is nothing to say. */

/* For `done`, before it ends the task: the files that its commit lacks. */
const char *landing_uncommitted_note(struct action_call *call, const strata_task_end *end);
/* That tasks wait to land, and nothing will land them. */
const char *landing_stalled_note(struct action_call *call);

/* For a task that was just handed in: whether a lander will come. Keeps what the library has lent. */
const char *landing_handed_in_text(struct action_call *call);

#endif
