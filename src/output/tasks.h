/* tasks.h - tasks and messages, as all front ends print them. */
#ifndef ST_OUTPUT_TASKS_H
#define ST_OUTPUT_TASKS_H

#include "output/json.h"
#include "output/text.h"

/* 143 as a number, a name with a suffix as a text, and "" as null. */
json_t *out_json_task_name(const char *id);
/* With `whole`, also what can be large. */
json_t *out_json_task(const strata_task *t, bool whole);
json_t *out_json_task_details(const strata_task_details *d);
/* The answer to a change: the task, and what is ready now. */
json_t *out_json_task_changed(const strata_task_details *d);
json_t *out_json_rules(const strata_rules *r);
json_t *out_json_message(const strata_message *m);

/* The shell command that brings the commit into the work tree. */
#define OUT_COMMAND_SIZE 64
void out_commit_command(const strata_commit *c, char out[OUT_COMMAND_SIZE]);

#endif
