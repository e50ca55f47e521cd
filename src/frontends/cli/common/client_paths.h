/* client_paths.h - lets the commands on files reach the workspace of `share --clients` from outside it. */
#ifndef ST_CLIENT_PATHS_H
#define ST_CLIENT_PATHS_H

#include "frontends/cli/common/cli.h"

/* Claude Code's home, as a real path if it exists. NULL: HOME is not set. */
const char *cli_clients_root(struct cli *c);
/* If the command's first path, or else its directory, belongs to that workspace, makes the command run there. */
void cli_follow_client_paths(struct cli *c);

#endif
