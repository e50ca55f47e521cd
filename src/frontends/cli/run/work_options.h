/* work_options.h - the options of `work` and `run`. The two differ only in their defaults. */
#ifndef ST_CLI_WORK_OPTIONS_H
#define ST_CLI_WORK_OPTIONS_H

#include "frontends/cli/common/cli.h"
#include "runner/scheduler/run.h"

extern const struct cli_option opt_work_channel, opt_work_limit, opt_work_assigned, opt_work_jobs,
    opt_work_follow, opt_work_dry_run, opt_work_model_for, opt_work_rules_hash, opt_work_try,
    opt_work_trees, opt_work_setup, opt_work_brief, opt_work_template, opt_work_attempts,
    opt_work_silence, opt_work_not_now, opt_work_land, opt_work_reviews, opt_work_link,
    opt_work_budget, opt_work_up_to, opt_work_rate, opt_work_task;

/* All but the display. A wrong option sets c->status. */
struct work_settings work_settings_of(struct cli *c);
/* As if --budget had been given. */
void work_set_budget(struct cli *c, struct work_settings *settings, const char *name);
/* Zeroed room for so many words and a NULL. It lives until the program ends. */
const char **work_new_words(struct cli *c, size_t count);
/* Reads these two options, and --rate. */
struct budget_settings work_budget_settings_of(struct cli *c, const struct cli_option *budget,
                                               const struct cli_option *up_to);
/* That of --agent, or else that of the program: claude, or solve for ./solve.sh. */
const char *work_leader_name(struct cli *c, const struct work_settings *settings);

#endif
