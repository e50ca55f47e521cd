/* plan_screen.h - shows the proposal of `strata plan`, and the wait for it. */
#ifndef ST_CLI_PLAN_SCREEN_H
#define ST_CLI_PLAN_SCREEN_H

#include "frontends/cli/common/cli.h"
#include "runner/planner/plan.h"

/* For plan_client.progress; `cli` is the struct cli. */
void plan_show_progress(void *cli, uint64_t spent_ms);
/* After plan_take_outcome(), as plan_overview_json() is. */
void plan_show(struct plan *p);
void plan_warn_of_flaws(struct cli *c, const struct plan *p);
/* "0.12 USD, 5400 tokens", or "" if the client has named no cost. See cli_format(). */
const char *plan_cost_text(struct cli *c, const struct plan_client *client);
/* What plan_show() tells beyond the proposal itself, and the cost. The caller owns the result. */
json_t *plan_overview_json(struct plan *p, const struct plan_client *client);

#endif
