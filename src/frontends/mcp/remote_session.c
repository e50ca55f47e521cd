/* remote_session.c - a session that lasts for one message; see remote_session.h. */
#include "frontends/mcp/remote_session.h"

#include "api/internal/service_access_tokens.h"
#include "frontends/mcp/session.h"

static struct mcp_service agent_service;

static int run_tool(const struct mcp_tool *tool, struct mcp_call *call)
{
    struct mcp_session *x = call->context;
    call->agent = &x->agents[0];

    int code = tool->run(call);
    if (code < 0)
        code = mcp_call_error(call, strata_last_error(call->agent->s));

    /* Showing a message marks it as shown, and that is a write. */
    if (code != MCP_WAIT && !x->remote->caller.secret->read_only)
        mcp_say_news(tool, call);
    return code;
}

void mcp_remote_prepare(void)
{
    mcp_agent_service(NULL, &agent_service);
    agent_service.run = run_tool;
    agent_service.look = NULL;
    agent_service.changed = NULL;
    agent_service.tick = NULL;
}

static void add_reply(void *reply, const char *line, size_t size)
{
    st_buf_add(reply, line, size);
}

void mcp_remote_answer(const struct mcp_remote *remote, struct st_str message, struct st_buf *reply)
{
    const struct mcp_options options = {.agent = remote->caller.agent};
    struct mcp_session session = {.options = &options, .remote = remote, .agent_count = 1};
    session.agents[0] = (struct mcp_agent){.s = remote->s, .run_fd = -1};
    (void)snprintf(session.agents[0].name, sizeof session.agents[0].name, "%s", options.agent);

    struct mcp_service service = agent_service;
    service.context = &session;
    struct mcp_server *server = mcp_server_new(&service, add_reply, reply);
    out_need_memory(server != NULL);

    mcp_server_resume(server, remote->version);
    mcp_server_line(server, message.p, message.n, 0);
    mcp_server_free(server);
}
