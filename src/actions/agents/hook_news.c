/* hook_news.c - what a hook tells its agent: the task that it still holds, and new messages. */
#include "actions/dispatch/action.h"
#include "api/internal/remote_ledger.h"

#include <stdlib.h>

static int answer_if_own(void *arg, const strata_task *task)
{
    struct action_call *call = arg;
    if (!st_task_is_claimed_by(call->s, task, call->caller.agent))
        return 0;

    (void)action_pack(call, "{s:s}", "task", task->id);
    return 1;
}

static int hook_held(struct action_call *call)
{
    const strata_task_query claimed = {.size = sizeof claimed, .view = STRATA_TASKS_CLAIMED};
    (void)action_result(call, json_object());
    return strata_task_each(call->s, &claimed, answer_if_own, call);
}

static int hook_news(struct action_call *call)
{
    char *text = NULL;
    size_t size = 0;
    FILE *f = open_memstream(&text, &size);
    out_need_memory(f != NULL);
    out_new_messages(f, call->s, OUT_COMMANDS);
    out_need_memory(fclose(f) == 0);

    int code = action_pack(call, "{s:o}", "text", out_json_text(text, size));
    free(text);
    return code;
}

const struct action hook_news_actions[] = {
    {
        .name = "hook held",
        .offered = TO_HTTP,
        .who = WHO_NAMED_AGENT,
        .reads = true,
        .run = hook_held,
        .summary = "report a task that the agent has claimed",
    },
    {
        .name = "hook news",
        .offered = TO_HTTP,
        .needs = RIGHT_ALL_CHANNELS,
        .who = WHO_NAMED_AGENT,
        .reads = true,
        .run = hook_news,
        .summary = "report new messages, and any review that blocks other work",
    },
    {0},
};
