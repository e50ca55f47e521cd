/* cluster_supervisor.h - the cluster's part of strata-serve runs in a process of its own. */
#ifndef SERVE_CLUSTER_SUPERVISOR_H
#define SERVE_CLUSTER_SUPERVISOR_H

#include <stdbool.h>

/* False: the arguments are not for that process. */
bool cluster_main(int argc, char **argv, int *status);

enum cluster_kept { CLUSTER_IS_OVER, CLUSTER_HAS_NEW_PROGRAM };
/* Runs that process whenever the workspace is in a cluster. Stops it before it returns. */
enum cluster_kept cluster_keep(const char *program, const char *tree, const char *state_dir);

#endif
