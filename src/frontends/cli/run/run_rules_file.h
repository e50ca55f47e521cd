/* run_rules_file.h - what a run does about the committed rules file before it starts. */
#ifndef ST_CLI_RUN_RULES_FILE_H
#define ST_CLI_RUN_RULES_FILE_H

#include "api/internal/front_rules.h"
#include "frontends/cli/common/cli.h"
#include "runner/scheduler/trial.h"

/* Approves the file for this run if --rules-hash names it, or else asks an operator who is there. If it stays
 * unapproved, *point says so, and whether the run can do without it. Otherwise point->text is NULL.
 * Returns an exit code. */
[[nodiscard]] int run_settle_rules_file(struct cli *c, struct st_run_approval *approval,
                                        struct trial_point *point);

#endif
