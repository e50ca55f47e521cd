/*
 * run_budget.h - which budget a run counts against.
 *
 * Without --budget, that is the one named run-CLIENT, if it exists. Clients report different units, so each has
 * its own. The ledger has it, so it also limits later runs and other machines.
 */
#ifndef ST_CLI_RUN_BUDGET_H
#define ST_CLI_RUN_BUDGET_H

#include "frontends/cli/run/work_options.h"

/* The limit to propose. `budget` is NULL if the run has one, or if its cost cannot be counted. */
strata_budget_change run_budget_proposed(struct cli *c, const struct work_settings *settings);
/* Takes the client's budget. Without one, it refuses if the user may have meant another, and warns of the
 * rest. Returns 0 or an exit code. */
int run_budget_choose(struct cli *c, struct work_settings *settings);
/* The same for `plan`. */
int run_budget_choose_for_plan(struct cli *c, struct budget_settings *budget);

#endif
