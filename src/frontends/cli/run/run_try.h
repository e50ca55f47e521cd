/* run_try.h - finds out whether a run would work, before any agent is paid. */
#ifndef ST_CLI_RUN_TRY_H
#define ST_CLI_RUN_TRY_H

#include "frontends/cli/run/work_options.h"
#include "runner/scheduler/trial.h"

/* `run --try`: prints each point. Returns 0 if the run would work, and otherwise an exit status. */
int run_try(struct cli *c, const struct work_settings *settings,
            const struct trial_point *of_rules_file);
/* After run_preflight(). Prints only what is wrong, to standard error, and skips what has passed for
 * the same files. Returns 0 if the run is to go on, and otherwise an exit status. */
int run_try_before_agents(struct cli *c, const struct work_settings *settings);

#endif
