/* kind_pull_request.c - the case of a task whose pull request has ended without its change on the target,
 * or is open and has a notice for the operator. */
#include "actions/output/pull_request_output.h"
#include "actions/output/task_output.h"
#include "actions/pending/cases_internal.h"
#include "api/internal/pull_request_notes.h"
#include "api/internal/pull_requests.h"
#include "base/util/text_scan.h"

static int add_notice(struct case_search *all, const struct st_landing_request *request)
{
    ST_AUTO(st_buf_release) struct st_buf notice = st_buf_new();
    int code = st_request_open_notice(all->s, request, &notice);
    if (code != STRATA_OK || notice.n == 0)
        return code;

    json_t *title = out_json_line("the pull request of task %s: %.*s", request->task,
                                  (int)strcspn(notice.p, "\n"), notice.p);
    json_t *evidence =
        out_json_set(out_json_request(request), "notice", out_json_text(notice.p, notice.n));
    return case_add(all, CASE_REQUEST, NULL, request->task, request->since_ms, title, evidence);
}

static int add_request(void *all, const struct st_landing_request *request)
{
    bool is_closed = request->state == ST_PULL_REQUEST_CLOSED;
    if (!request->is_current || (!is_closed && request->state != ST_PULL_REQUEST_UNCONFIRMED))
        return add_notice(all, request);

    json_t *title = NULL;
    if (is_closed)
        title = out_json_line("the pull request of task %s was closed", request->task);
    else
        title = out_json_line(
            "the pull request of task %s is reported as merged, but %s lacks its change",
            request->task, request->target);
    return case_add(all, CASE_REQUEST, NULL, request->task, request->since_ms, title,
                    out_json_request(request));
}

int pull_request_cases_find(struct case_search *all)
{
    return st_landing_request_each(all->s, add_request, all);
}

int pull_request_case_describe(strata *s, struct found_case *c)
{
    static const struct case_answer answers[] = {
        {"land", "Open a new pull request", .call.command = {"landing", "add"}},
        {"cancel", "Cancel the task", .call.command = {"cancel"}},
        {"waive", "Mark it done without merging", .call.command = {"landing", "waive"}},
        {0},
    };
    static const struct case_answer to_notice[] = {
        {"reopen", "Send the task back with this text", .call.command = {"reopen"}},
        {"dismiss", "Keep waiting for the merge", .call.command = {"landing", "add"}},
        {0},
    };
    strata_task_details d;
    int code = case_read_task(s, c, &d);
    if (code != STRATA_OK)
        return code;

    case_show(c, "task", d.task.title);
    case_show(c, "address", out_json_get(c->evidence, "address"));
    const char *notice = out_json_get(c->evidence, "notice");
    if (notice[0] != '\0') {
        case_show(c, "notice", notice);
        case_offer(c, to_notice);
        case_say_meanwhile(c,
                           "The pull request stays open, and can be merged. No attempt is used.");
        return STRATA_OK;
    }

    case_offer(c, answers);
    case_say_meanwhile(
        c, "The task waits, and no attempt is used. It continues if the pull request is reopened.");
    return STRATA_OK;
}
