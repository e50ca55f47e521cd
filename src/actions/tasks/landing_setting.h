/* landing_setting.h - the part of the action `rules` that sets the rules of landing. */
#ifndef ST_ACTIONS_LANDING_SETTING_H
#define ST_ACTIONS_LANDING_SETTING_H

#include "actions/dispatch/action.h"

extern const struct param param_target, param_check, param_check_timeout, param_check_retries,
    param_check_jobs, param_method, param_setup, param_setup_when, param_folder,
    param_commit_message, param_confine, param_no_confine, param_confine_with, param_confine_read,
    param_confine_write, param_confine_env, param_guard, param_guard_existing, param_ruled_task,
    param_reuse_trees, param_no_reuse_trees, param_hold_added, param_no_hold_added;

bool landing_names_something(const char *text); /* not NULL, "" or "none" */
bool landing_is_changed(const struct action_call *call);
/* The caller has made sure that a person asks. Returns a code. */
int landing_change(struct action_call *call);

/* Why the only value of this change would be refused; lent. NULL: it is fine. */
const char *landing_fault_of_value(struct action_call *call, const strata_landing_change *one);

#endif
