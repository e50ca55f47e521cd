/* run_preflight.h - what a person should hear about the repository before they leave a run alone. */
#ifndef ST_CLI_RUN_PREFLIGHT_H
#define ST_CLI_RUN_PREFLIGHT_H

#include "cli/work/work_settings.h"

/* Refuses a target that does not exist, and names the person's work that no agent would see.
 * Returns 0 or an exit status. */
int run_preflight(struct cli *c, const struct work_settings *settings);

#endif
