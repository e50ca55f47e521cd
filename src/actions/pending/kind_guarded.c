/* kind_guarded.c - the case of a task whose work touches guarded files. */
#include "actions/output/escapes_and_times.h"
#include "actions/pending/cases_internal.h"
#include "api/internal/landing_exceptions.h"

static int add_guarded(void *all, const struct st_landing_guarded *work)
{
    json_t *title = out_json_line("task %s touches guarded files: %s", work->task,
                                  out_excerpt(work->files).text);
    json_t *evidence = json_pack("{s:s,s:s,s:s}", "files", work->files, "content", work->content,
                                 "diff", work->diff);
    return case_add(all, CASE_GUARDED, NULL, work->task, work->since_ms, title, evidence);
}

int guarded_cases_find(struct case_search *all)
{
    return st_landing_guarded_each(all->s, add_guarded, all);
}

int guarded_case_describe(strata *s, struct found_case *c)
{
    static const struct case_answer answers[] = {
        {"accept", "Allow this change", .call = {{"accept"}, .options = {"--guarded"}}},
        {"reject", "Send back", .call = {{"reject"}, .options = {"--guarded", "--reason", "TEXT"}},
         .input = "What has to change?", .reads_files = true},
        {0},
    };
    strata_task_details d;
    int code = case_read_task(s, c, &d);
    if (code != STRATA_OK)
        return code;

    case_show(c, "task", d.task.title);
    case_show(c, "result", d.task.result);
    case_show(c, "files", out_json_get(c->evidence, "files"));
    case_show(c, CASE_LABEL_GUARDED, out_json_get(c->evidence, "diff"));
    case_offer(c, answers);
    case_say_meanwhile(c, "Its work is neither checked nor landed. Other work continues.");
    return STRATA_OK;
}
