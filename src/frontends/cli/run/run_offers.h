/* run_offers.h - rules that have a cost, so that `run` asks about each one separately. An `int` is an exit code. */
#ifndef ST_CLI_RUN_OFFERS_H
#define ST_CLI_RUN_OFFERS_H

#include "frontends/cli/run/work_options.h"

bool run_may_ask(const struct cli *c);
/* Offers the sandbox, if it works here. */
bool run_wants_sandbox(struct cli *c);
bool run_wants_guarded_tests(void);

/* These add to the workspace's rule. Each asks only once on a machine. */
int run_offer_sandbox(struct cli *c);
int run_offer_check_jobs(struct cli *c, const struct work_settings *settings, uint64_t check_ms);

#endif
