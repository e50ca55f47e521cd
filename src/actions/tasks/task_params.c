/* task_params.c - see task_params.h. */
#include "actions/tasks/task_params.h"

const struct param param_task = {
    .name = "id",
    .placeholder = "N",
    .type = PARAM_TASK,
    .traits = PARAM_REQUIRED,
};
const struct param param_task_assignee = {
    .name = "for",
    .placeholder = "AGENT",
    .type = PARAM_WORD,
    .traits = PARAM_REQUIRED,
};
const struct param param_task_for = {
    .name = "for",
    .option = "--for",
    .placeholder = "AGENT",
    .help = "for this agent, or for AGENT@REPLICA on one replica",
    .type = PARAM_WORD,
};
const struct param param_task_for_agent = {
    .name = "for_agent",
    .option = "--agent",
    .placeholder = "AGENT",
    .help = "for this agent, or for AGENT@REPLICA on one replica; default: any agent",
    .type = PARAM_WORD,
};
const struct param param_task_channel = {
    .name = "channel",
    .option = "--channel",
    .letter = 'c',
    .placeholder = "NAME",
    .help = "the channel, a separate queue of tasks",
    .type = PARAM_WORD,
    .traits = PARAM_NAMES_CHANNEL,
};
const struct param param_task_channels = {
    .name = "channel",
    .option = "--channel",
    .letter = 'c',
    .placeholder = "NAME",
    .help = "only tasks of this channel; may be repeated; default: all channels",
    .type = PARAM_WORD,
    .traits = PARAM_LIST | PARAM_NAMES_CHANNEL,
};
const struct param param_task_parent = {
    .name = "parent",
    .option = "--parent",
    .placeholder = "N",
    .help = "a subtask of task or group N",
    .type = PARAM_WORD,
    .traits = PARAM_NAMES_TASK,
};
const struct param param_task_token = {
    .name = "token",
    .option = "--token",
    .placeholder = "N",
    .help = "the fencing token of the claim; default: your current claim on the task",
    .type = PARAM_NUMBER,
    .min = 1,
    .max = (uint64_t)1 << 53,
    .traits = PARAM_CLAIM_TOKEN,
};

const char *task_assignee(const struct action_call *call)
{
    if (action_given(call, &param_task_for))
        return action_text(call, &param_task_for);
    return action_text(call, &param_task_for_agent);
}

void task_query_channels(const struct action_call *call, strata_task_query *query)
{
    query->channel_count = action_value(call, &param_task_channels)->count;
    if (query->channel_count > 0)
        query->channels = action_list(call, &param_task_channels);
}

const char *task_caller_person(const struct action_call *call)
{
    const char *person = call->caller.person;
    if (person != NULL && action_given(call, &param_by))
        return action_text(call, &param_by);
    return person != NULL && person[0] == '\0' ? "an operator" : person;
}
