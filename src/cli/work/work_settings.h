/* work_settings.h - the options of `work` and `run`. The two differ only in their defaults. */
#ifndef ST_CLI_WORK_SETTINGS_H
#define ST_CLI_WORK_SETTINGS_H

#include "cli/base/cli.h"
#include "clients/headless_command.h"

/* Each job is three processes and an agent. No machine or account bears more. */
#define WORK_JOBS_MAX 256

extern const struct cli_option opt_work_channel, opt_work_limit, opt_work_assigned, opt_work_jobs,
    opt_work_follow, opt_work_dry_run, opt_work_try, opt_work_trees, opt_work_setup, opt_work_brief,
    opt_work_template, opt_work_attempts, opt_work_silence, opt_work_not_now, opt_work_land,
    opt_work_reviews, opt_work_link;

/* Strings live until the program ends. */
struct work_settings {
    const struct client *client;
    const char *const *arguments; /* for the client; without one, the whole command */
    const char *program;

    bool is_run;     /* the command is `run`: it prints events, and not what its agents print */
    bool has_leader; /* the work is done by jobs (run_leader.h) */
    unsigned jobs;
    uint64_t limit; /* of attempts; 0: none */
    uint64_t term_ms;

    bool follows;
    bool has_trees;
    const char *setup;    /* NULL: none */
    bool gives_brief;     /* instead of JSON */
    const char *template; /* its text; NULL: the usual one */
    uint64_t attempts;    /* for a task without such a rule; 0: as --retry-in says */
    uint64_t silence_ms;  /* 0: no limit */
    bool knows_not_now;
    bool lands;
    bool reviews;
};

/* A wrong option sets c->status. */
struct work_settings work_settings_of(struct cli *c);
/* The tasks of the chosen channels that are free, or assigned to `taker`. */
strata_task_query work_query(struct cli *c, const char *taker);

#endif
