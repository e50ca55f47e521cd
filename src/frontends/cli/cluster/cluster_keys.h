/* cluster_keys.h - what `cluster leave` says about locking a machine out. */
#ifndef ST_CLI_CLUSTER_KEYS_H
#define ST_CLI_CLUSTER_KEYS_H

#include "frontends/cli/cluster/cli_cluster.h"

/* Warns of what a copy of that machine's files can still do. Returns whether there is anything. */
bool cli_warn_of_remaining_access(struct cli *c, const struct machine *m, const char *name);
/* Ends `leave` of another machine, once all reachable machines refuse its key. */
[[nodiscard]] int cli_finish_removal(struct cli *c, const struct machine *m, const char *name);

#endif
