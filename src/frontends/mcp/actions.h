/* actions.h - MCP as a front end of the actions: a tool names an action, and words its answer. */
#ifndef ST_MCP_ACTIONS_H
#define ST_MCP_ACTIONS_H

#include "actions/dispatch/action.h"
#include "frontends/mcp/session.h"

/* Begins a call of an action that is offered to MCP, for the agent of the tool's call. The tool then
 * gives the parameters with action_give_json() or mcp_pass(). Release it with action_release(). */
void mcp_action_begin(struct mcp_call *call, const char *name, struct action_call *action);

/* Gives the tool's argument to the action as its parameter `param`. If the action has no such
 * parameter, the argument does not apply to this use of the tool, and is ignored. */
void mcp_pass(const struct mcp_call *call, const char *argument, struct action_call *action,
              const char *param);

/* Refuses the tool's call with the error of the action. Returns MCP_REFUSED. */
int mcp_action_refuse(struct mcp_call *call, const struct action_call *action);

/* Runs the action. MCP_DONE: the tool words the result. MCP_REFUSED: the call has its answer. */
int mcp_action_run(struct mcp_call *call, struct action_call *action);

#endif
