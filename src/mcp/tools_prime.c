/* tools_prime.c - the tool prime. */
#include "mcp/tools.h"

#include "mcp/actions.h"

const struct mcp_field prime_input[] = {
    {"agent", MCP_STRING, .optional = true,
     .about = "your name; give it to every tool if agents share this server"},
    {0},
};

int tool_prime(struct mcp_call *call)
{
    ST_AUTO(action_release) struct action_call action;
    mcp_action_begin(call, "prime", &action);
    action.out = mcp_say(call);
    return mcp_action_run(call, &action);
}
