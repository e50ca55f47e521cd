/* remote_open.c - see remote_open.h. */
#include "frontends/cli/common/remote_open.h"

#include "actions/remote/remote_call.h"

static void warn_of_delay(void *c, const char *why)
{
    cli_warn(c, "%s", why);
}

int cli_open_remote(struct cli *c, strata_error *why)
{
    const struct remote_caller caller = {.agent = c->agent, .on_delay = warn_of_delay, .arg = c};
    return remote_open(&caller, why);
}

int cli_needs_state(struct cli *c, const char *what)
{
    return cli_refuse(
        c, STRATA_DENIED,
        "an operator can run it on the server's machine; for a workspace here, unset STRATA_URL",
        "`%s` needs a local replica of the workspace, and does not work through STRATA_URL", what);
}
