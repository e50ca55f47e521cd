/* run_branch_start.h - what `run` and `land` do first under the rule --from; see runner/merge_queue/land_run_branch.h. */
#ifndef ST_CLI_NIGHT_START_H
#define ST_CLI_NIGHT_START_H

#include "frontends/cli/common/cli.h"

/* Creates each night's branch that is missing, and merges its source in. `run_setup`: see tree_rules_read().
 * Returns an exit status. */
int cli_start_nights(struct cli *c, const char *run_setup, bool serves_run);

#endif
