/* landing_advice.h - what the answers of other actions say about landing. */
#ifndef ST_ACTIONS_LANDING_ADVICE_H
#define ST_ACTIONS_LANDING_ADVICE_H

#include "actions/dispatch/action.h"
#include "api/internal/pull_requests.h"

/* For `done`, before it ends the task: the files that its commit lacks, or NULL. The text lives as
 * long as the call. Ends what the library has lent. */
const char *landing_uncommitted_note(struct action_call *call, const strata_task_end *end);
/* For a task that was just handed in: whether a lander will come. Keeps what the library has lent. */
const char *landing_outlook(strata *s);
/* Before a task is reopened or cancelled: the note that code stays on the target, or NULL. The text lives
 * as long as the call. Records a move that a killed lander has made. Ends what the library has lent. */
const char *landing_code_stays(struct action_call *call, const char *id);
/* After a task has ended without landing: no lander looks after its pull request any more. Ends what
 * the library has lent. */
void landing_note_left_request(struct action_call *call, const char *id);
/* The notice of the task's pull request that awaits an answer, or NULL. The text lives as long as the call. */
const char *landing_open_notice(struct action_call *call, const char *id,
                                struct st_landing_request *request);
/* The comment for a task that is reopened: the reason, which may be NULL, and that notice. */
const char *landing_reason_with_notice(struct action_call *call, const char *id,
                                       const char *reason);
/* Below a listing for people: what the queue does, unless it is empty. */
void landing_note_queue(struct action_call *call);

#endif
