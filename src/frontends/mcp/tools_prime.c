/* tools_prime.c - the tool prime. */
#include "frontends/mcp/tools.h"

#include "frontends/mcp/actions.h"

const struct mcp_field prime_input[] = {
    {"agent", MCP_STRING, .optional = true,
     .about = "your name; give it to every tool if agents share this server"},
    {0},
};

bool tool_caller_is_nameless(const struct mcp_call *call)
{
    const struct mcp_remote *remote = mcp_remote_of(call);
    return remote != NULL && remote->spare_name != NULL;
}

/* The server cannot tell such callers apart. Only the model knows what it has begun. */
void tool_offer_name(struct mcp_call *call)
{
    (void)fprintf(
        mcp_say(call),
        "All sessions that give no name are the agent %s. Its tasks and operations are "
        "yours only if you began them in this conversation. If you began none, leave them "
        "alone, and give agent \"%s\" in every call from now on.",
        call->agent->name, mcp_remote_of(call)->spare_name);
}

int tool_prime(struct mcp_call *call)
{
    ST_AUTO(action_release) struct action_call action;
    mcp_action_begin(call, "prime", &action);
    action.out = mcp_say(call);
    int code = mcp_action_run(call, &action);
    if (code == MCP_DONE && tool_caller_is_nameless(call))
        tool_offer_name(call);
    return code;
}
