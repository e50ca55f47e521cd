/* remote_open.h - what takes the place of the workspace if STRATA_URL is set. c->s then stays NULL. */
#ifndef ST_CLI_REMOTE_OPEN_H
#define ST_CLI_REMOTE_OPEN_H

#include "actions/remote/remote_settings.h"
#include "frontends/cli/common/cli.h"

/* The part of cli_open() for a server. After cli_find_agent(). Sends nothing. Returns a code. */
int cli_open_remote(struct cli *c, strata_error *why);
/* Refuses `what`, a command or an option, because a server does not offer it. Returns c->status. */
int cli_needs_state(struct cli *c, const char *what);

#endif
