/*
 * run_leader.h - the process that a person starts with `run`, or with `work --jobs`.
 *
 * The leader holds no claim and runs no agent. It starts jobs (run_jobs.h), and tells one at a time to
 * take a task, as far as its brakes allow (run_brakes.h). A lander runs beside them (run_lander.h).
 * All that matters is in the workspace and the work trees, so a new leader continues where one was
 * killed. Its jobs notice that, and give their tasks back.
 */
#ifndef ST_CLI_RUN_LEADER_H
#define ST_CLI_RUN_LEADER_H

#include "cli/work/work_settings.h"

/* After cli_open(). Returns the exit status. */
int run_lead(struct cli *c, const struct work_settings *settings);

#endif
