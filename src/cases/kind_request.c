/* kind_request.c - the cases that an agent opens itself: a question about a task, and a worker
 * that has stopped taking tasks. */
#include "cases/cases_internal.h"
#include "output/task_output.h"
#include "output/text.h"

static int add_question(void *all, const strata_question *q)
{
    return out_cases_add(all, OUT_QUESTION, NULL, q->task, q->time_ms,
                         out_json_line("%s asks about task %s: %s", out_holder(q->agent), q->task,
                                       out_excerpt(q->text).text),
                         json_pack("{s:s,s:s}", "agent", q->agent, "question", q->text));
}

static int add_stopped(void *all, const strata_pause *p)
{
    if (p->worker == NULL)
        return STRATA_OK;

    return out_cases_add(all, OUT_STOPPED, NULL, p->worker, p->since_ms,
                         out_json_line("%s has stopped taking tasks%s%s", p->worker,
                                       p->reason[0] != '\0' ? ": " : "",
                                       out_excerpt(p->reason).text),
                         json_pack("{s:s}", "reason", p->reason));
}

int out_request_cases_find(struct out_cases *all)
{
    int code = STRATA_OK;
    if (out_cases_want(all, OUT_QUESTION))
        code = strata_question_each(all->s, add_question, all);
    if (code == STRATA_OK && out_cases_want(all, OUT_STOPPED))
        code = strata_pause_each(all->s, add_stopped, all);
    return code;
}

static int describe_question(strata *s, struct out_case *c)
{
    static const struct out_answer answers[] = {
        {"answer",
         "Answer",
         {{"reply"}, .options = {"--text", "TEXT"}},
         .input = "What is your answer?",
         .reads_files = true},
        {"cancel", "Cancel the task", .call.command = {"cancel"}},
        {0},
    };
    strata_task_details d = {.size = sizeof d};
    int code = strata_task_describe(s, c->subject, 0, &d);
    if (code != STRATA_OK)
        return code;

    out_case_set(c, c->evidence, "task", out_json_task_details(&d));
    out_case_show(c, "task", d.task.title);
    out_case_show(c, "question", out_json_get(c->evidence, "question"));
    out_case_show(c, "checkpoint", d.task.checkpoint);
    out_case_offer(c, answers);
    out_case_set(c, c->json, "meanwhile", json_string("No agent works on this task."));
    return STRATA_OK;
}

int out_request_case_describe(strata *s, struct out_case *c)
{
    if (c->kind == OUT_QUESTION)
        return describe_question(s, c);

    struct out_call resume = {{"resume"}, {"--worker", c->subject}, .subject = ""};
    out_case_show(c, "reason", out_json_get(c->evidence, "reason"));
    out_case_offer(c, (struct out_answer[]){{"resume", "Let it go on", .call = resume}, {0}});
    out_case_set(c, c->json, "meanwhile", json_string("It takes no task; other agents do."));
    return STRATA_OK;
}
