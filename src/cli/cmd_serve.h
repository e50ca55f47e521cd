/* cmd_serve.h - what `serve` shares with `notify test`. */
#ifndef ST_CMD_SERVE_H
#define ST_CMD_SERVE_H

#include "cli/base/cli.h"

/* The path of strata-serve, from that of this program. If it is missing, refuses and returns NULL. */
const char *cli_find_server(struct cli *c, const char *program);

#endif
