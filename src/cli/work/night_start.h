/* night_start.h - what `run` and `land` do first under the rule --from; see landing/land_night.h. */
#ifndef ST_CLI_NIGHT_START_H
#define ST_CLI_NIGHT_START_H

#include "cli/base/cli.h"

/* Creates each night's branch that is missing, and merges its source in. `run_setup`: see tree_rules_read().
 * Returns an exit status. */
int cli_start_nights(struct cli *c, const char *run_setup, bool serves_run);

#endif
