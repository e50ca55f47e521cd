/* mcp.c - `strata mcp`: the session, one of the two services, and the process. */
#include "frontends/mcp/mcp.h"
#include "frontends/mcp/session.h"
#include "frontends/mcp/stdio.h"

int mcp_serve(const struct mcp_options *options, strata_error *error)
{
    struct mcp_session session = {.options = options};
    struct mcp_service service;
    *error = (strata_error){0};
    /* Without a work tree there is no workspace, and each call says so. */
    (void)strata_work_tree(options->dir, session.tree);
    if (options->memory)
        mcp_memory_service(&session, &service);
    else
        mcp_agent_service(&session, &service);
    int code = mcp_stdio(&service, options->wait_ms, error);
    mcp_session_goodbye(&session);
    return code;
}
