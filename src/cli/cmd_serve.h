/* cmd_serve.h - what `serve` shares with `notify test`. */
#ifndef ST_CMD_SERVE_H
#define ST_CMD_SERVE_H

#include "cli/cluster/cli_cluster.h"

#endif
