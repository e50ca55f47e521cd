/*
 * cmd_task.h - what the commands about tasks and messages share.
 */
#ifndef ST_CLI_CMD_TASK_H
#define ST_CLI_CMD_TASK_H

#include "cli/base/cli.h"
#include "output/tasks.h"

#define task_json_name out_json_task_name
#define task_json      out_json_task
/* --token; 0 when not given. */
uint64_t task_token(struct cli *c);
/* A line such as "data       TEXT", unless the text is empty. */
void task_put_field(const char *name, const char *text, size_t size);
/* `next`, with `end` (NULL: none) in the same step; prints what was taken. */
int task_take_next(struct cli *c, const strata_task_end *end);

#endif
