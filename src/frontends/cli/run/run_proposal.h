/* run_proposal.h - proposes a rule of landing from the files of a project. */
#ifndef ST_CLI_RUN_PROPOSAL_H
#define ST_CLI_RUN_PROPOSAL_H

#include "frontends/cli/run/work_options.h"

/* If a person is there, and the repository has no rule of landing, shows one and asks. Sets it only
 * after a yes, and runs none of its commands. With a rule, it may offer the sandbox.
 * Returns 0 or an exit status. */
int run_propose_rule(struct cli *c, const struct work_settings *settings);

#endif
