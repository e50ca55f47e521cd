/* pull_request_setting.h - the part of the action `rules` that is about pull requests. */
#ifndef ST_ACTIONS_REQUEST_SETTING_H
#define ST_ACTIONS_REQUEST_SETTING_H

#include "actions/dispatch/action.h"

extern const struct param param_from_branch, param_via, param_auto_merge, param_no_auto_merge,
    param_open_requests;

/* Sets change->auto_merge. Refuses a change after which --from or --via could not work. Returns a code. */
int request_rules_complete(struct action_call *call, strata_landing_change *change);
/* After the change: under --from, creates the target if it is missing. A failure is only a warning. */
void request_rules_make_branch(struct action_call *call, const strata_landing_change *change);

/* Refuses a rules file whose target branch, `from` and `via` do not fit together. Returns a code. */
int request_rules_check_file(struct action_call *call, const strata_landing_change *rules);

#endif
