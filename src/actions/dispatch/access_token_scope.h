/* access_token_scope.h - what a caller with a secret may do. action_run() checks it, so each front end does. */
#ifndef ST_ACTIONS_SECRET_SCOPE_H
#define ST_ACTIONS_SECRET_SCOPE_H

#include "actions/dispatch/action.h"
#include "api/internal/service_access_tokens.h"

/* Refuses what caller.secret does not allow. If the secret has channels and the call names none, it
 * gives those to the call. Then checks agent_scope.h, for any caller. Reads call->s. Returns a code. */
int rights_check(struct action_call *call);

/* Whether a listing or a search may show this entity. `channel`: that of the task, or NULL if the
 * entity is no task or its channel is unknown. */
bool rights_allow_entity(const struct action_call *call, const char *entity, const char *channel);
/* Whether the caller may see tasks of all channels. */
bool rights_span_channels(const struct action_call *call);

/* For an action that takes or renews a lock. Refuses a secret if Strata itself uses that name. Returns a
 * code. */
int rights_check_lock(struct action_call *call, const char *name);
/* For an action that ends or renews what `holder` holds. Refuses a secret if that is not one of its
 * own agents. Returns a code. */
int rights_check_holder(struct action_call *call, const char *holder);
/* For an action that edits a task unless the caller holds it. Refuses a secret that may not edit tasks,
 * if none of its agents holds this one. Returns a code. */
int rights_check_own_task(struct action_call *call, const char *id);

#endif
