/* land_message.c - the message of a squash or a merge, from the agent's summary and its client. */
#include "runner/merge_queue/lander.h"

#include "actions/output/commit_message.h"
#include "base/util/text_scan.h"
#include "runner/clients/client.h"

/* The work may come from another machine, so only the agent's name tells, as "claude-job-1" does. */
static struct st_str client_of(const char *agent)
{
    for (size_t i = 0; clients[i] != NULL; i++) {
        struct st_str rest = st_str_of(agent);
        if (st_take_text(&rest, clients[i]->name) && st_take_text(&rest, "-"))
            return st_str_of(clients[i]->name);
    }
    return ST_STR("");
}

const char *land_message_of(struct lander *l, const strata_landing *task)
{
    const char *template = l->rules.message;
    bool tells_of_agent =
        commit_message_is_whole(template) || strstr(template, "{{client}}") != NULL;
    strata_task stored;
    if (!tells_of_agent || strata_task_get(l->host->s, task->id, &stored) != STRATA_OK)
        return NULL;

    /* Only a revert's own message has its reason, and names what it reverts. */
    if (strata_task_value(&stored, "undoes")[0] != '\0')
        return NULL;

    struct commit_parts parts = {.task = task->id,
                                 .title = task->title,
                                 .summary = st_str_of(stored.result),
                                 .client = client_of(task->agent)};
    ST_AUTO(st_buf_release) struct st_buf message = st_buf_new();
    commit_message_fill(template, &parts, &message);
    out_need_memory(!message.failed);
    return land_format(&l->git, "%s", message.p);
}
