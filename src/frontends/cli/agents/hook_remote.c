/*
 * hook_remote.c - the hooks with STRATA_URL. A job has no files of the workspace, and no names for
 * its sessions. What remains is priming, messages, and the listed tools. Each request is a sign of
 * life, which extends the agent's claims.
 */
#include "frontends/cli/agents/hook.h"

#include "actions/remote/local_or_remote.h"
#include "frontends/cli/common/remote_open.h"

#include <stdlib.h>

bool hook_open_remote(struct hook *h, strata_error *error)
{
    /* The job's name comes from its work tree, which the agent may have left. */
    struct cli *c = h->c;
    if (c->dir == NULL)
        c->dir = hook_project_dir();
    return cli_find_agent(c) == 0 && cli_open_remote(c, error) == STRATA_OK;
}

/* Only the server knows the rules. If it does not answer, a tool that acts on the world may be listed,
 * so it is refused. The client's own tools go on, or else an outage would stop all work. */
bool hook_may_be_listed_remotely(struct hook *h, bool is_before_call)
{
    strata_error error;
    if (h->tool_name == NULL)
        return false;
    if (is_before_call && h->tool == TOOL_OTHER)
        return true;
    return hook_open_remote(h, &error) && hook_once_is_listed(h);
}

static void pass_on_text(struct hook *h, const char *action)
{
    struct remote_request step = step_of(action);
    step.only_reads = true;
    if (hook_run_step(h, &step) == STRATA_OK)
        (void)fputs(out_json_get(step_result(), "text"), h->say);
}

void hook_remote_session_start(struct hook *h)
{
    hook_once_close_all(h);
    if (hook_shares_name(h))
        return;

    h->verdict = HOOK_STARTS;
    hook_tell_environment(h);
    reach_beat(NULL);
    pass_on_text(h, "prime");
}

void hook_remote_pre_tool(struct hook *h)
{
    if (h->is_listed)
        hook_once_begin(h);
}

void hook_remote_post_tool(struct hook *h)
{
    if (h->is_listed)
        hook_once_report(h);

    /* The caller cannot pass a text on, so the messages have to stay unread. */
    if (!json_is_true(json_object_get(h->input, "quiet")))
        pass_on_text(h, "hook news");
}
