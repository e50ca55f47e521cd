/* run_earlier_rules.h - keeps the rules of an earlier day usable. Each `int` is an exit status. */
#ifndef ST_CLI_RUN_EARLIER_RULES_H
#define ST_CLI_RUN_EARLIER_RULES_H

#include "frontends/cli/common/cli.h"

/* If this clone lacks rules that the workspace had elsewhere, shows them as commands. At a terminal, offers to set them. */
int run_offer_earlier_rules(struct cli *c);
/* At a terminal, offers the current branch in place of a target branch that has been merged. */
int run_offer_new_target(struct cli *c);

#endif
