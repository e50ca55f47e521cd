/* task_params.h - the parameters that the actions of several files about tasks share. */
#ifndef ST_ACTIONS_TASK_PARAMS_H
#define ST_ACTIONS_TASK_PARAMS_H

#include "actions/dispatch/action.h"

/* A shorter term would end between two commands of an agent. */
#define CLAIM_TERM_MS_MIN 1000

/* The argument N: the task that the action is about. */
extern const struct param param_task;
/* The argument AGENT: whom the task is for from now on. */
extern const struct param param_task_assignee;
extern const struct param param_task_for, param_task_channel, param_task_parent, param_task_token;

/* `--agent` behind some commands does not name the caller, but means the same as `--for`. Scripts
 * rely on that, so it stays. */
extern const struct param param_task_for_agent;

/* The value of `--for`, or else of `--agent` in its place. NULL: neither is given. */
const char *task_assignee(const struct action_call *call);

/* `--channel` for an action that takes from several channels. */
extern const struct param param_task_channels;
/* Limits the query to those channels, if any are given. It borrows them from the call. */
void task_query_channels(const struct action_call *call, strata_task_query *query);

/* The name to record for the person who calls. NULL: an agent or a script calls. */
const char *task_caller_person(const struct action_call *call);

#endif
