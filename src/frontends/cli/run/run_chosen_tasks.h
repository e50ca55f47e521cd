/* run_chosen_tasks.h - the tasks of `run --task`. A group stands for its subtasks too. */
#ifndef ST_CLI_RUN_CHOSEN_TASKS_H
#define ST_CLI_RUN_CHOSEN_TASKS_H

#include "frontends/cli/run/work_options.h"

/* Replaces what was typed in settings->tasks by ids. Returns 0 or an exit code. */
int run_find_chosen_tasks(struct cli *c, struct work_settings *settings);

#endif
