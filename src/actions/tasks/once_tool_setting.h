/* once_tool_setting.h - the part of the action `rules` that lists tools as once-only. */
#ifndef ST_ACTIONS_ONCE_TOOL_SETTING_H
#define ST_ACTIONS_ONCE_TOOL_SETTING_H

#include "actions/dispatch/action.h"

extern const struct param param_once_tool, param_tool_key_from, param_tool_only_with_key,
    param_tool_approval, param_tool_window, param_tool_report, param_tool_lift;

/* Sets or lifts the rule that the call names, if any. Returns a code. */
int once_tool_change(struct action_call *call);
/* Adds the rules to the listing. Returns a code. */
int once_tool_list(struct action_call *call);

#endif
