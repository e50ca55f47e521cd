/* kind_pull_request.c - the case of a task whose pull request has ended without its change on the target. */
#include "actions/output/pull_request_output.h"
#include "actions/output/task_output.h"
#include "actions/pending/cases_internal.h"

static int add_request(void *all, const strata_landing_request *request)
{
    bool is_closed = request->state == STRATA_REQUEST_CLOSED;
    if (!request->is_current || (!is_closed && request->state != STRATA_REQUEST_UNCONFIRMED))
        return STRATA_OK;

    json_t *title = NULL;
    if (is_closed)
        title = out_json_line("the pull request of task %s was closed", request->task);
    else
        title = out_json_line(
            "the pull request of task %s is said to be merged, but %s lacks its change",
            request->task, request->target);
    return case_add(all, CASE_REQUEST, NULL, request->task, request->since_ms, title,
                    out_json_request(request));
}

int pull_request_cases_find(struct case_search *all)
{
    return strata_landing_request_each(all->s, add_request, all);
}

int pull_request_case_describe(strata *s, struct found_case *c)
{
    static const struct case_answer answers[] = {
        {"land", "Open a new pull request", .call.command = {"landing", "add"}},
        {"cancel", "Cancel the task", .call.command = {"cancel"}},
        {"waive", "Let it be done", .call.command = {"landing", "waive"}},
        {0},
    };
    strata_task_details d;
    int code = case_read_task(s, c, &d);
    if (code != STRATA_OK)
        return code;

    case_show(c, "task", d.task.title);
    case_show(c, "address", out_json_get(c->evidence, "address"));
    case_offer(c, answers);
    case_say_meanwhile(
        c, "The task waits, and is not blamed. If the pull request is opened again, it goes on.");
    return STRATA_OK;
}
