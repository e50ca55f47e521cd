/*
 * cmd_task.h - what the commands about tasks and messages share.
 */
#ifndef ST_CLI_CMD_TASK_H
#define ST_CLI_CMD_TASK_H

#include "cli/base/cli.h"
#include "output/task_output.h"

/* A shorter term would end between two commands of an agent. */
#define TASK_TERM_MS_MIN 1000

/* --token; 0 when not given. */
uint64_t task_token(struct cli *c);
/* --for, or --agent where that names the assignee. */
extern const struct cli_option opt_for;
const char *task_assignee(const struct cli *c);
/* Warns of a name that may be misspelled. */
void task_note_unknown(struct cli *c, const char *agent);
/* For an answer: the number of the task that an argument such as "key:57" names. Any other argument
 * is returned as it is. */
const char *task_number(struct cli *c, const char *name);
strata_task_change task_no_change(void);
/* Ends a command that changed the task of its first argument, and returned `code`. Prints `said`
 * after its number. If that is NULL, prints its state, and what is ready now. */
int task_changed(struct cli *c, int code, const char *said);

/* The options that set rules (cmd_plan.c). */
extern const struct cli_option opt_review, opt_no_review, opt_rule_term, opt_rule_timeout,
    opt_attempts, opt_at_once;
#define TASK_RULE_OPTIONS                                                                          \
    &opt_review, &opt_no_review, &opt_rule_term, &opt_rule_timeout, &opt_attempts, &opt_at_once
strata_rules task_rules(struct cli *c);

/* `next`, with `end` (NULL: none) in the same step; prints what was taken. */
int task_take_next(struct cli *c, const strata_task_end *end);

#endif
