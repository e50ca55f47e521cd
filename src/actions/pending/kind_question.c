/* kind_question.c - the cases that an agent opens itself: a question about a task, and a worker
 * that has stopped taking tasks, or has waited for hours. */
#include "actions/output/approvals.h"
#include "actions/output/escapes_and_times.h"
#include "actions/output/run_waits.h"
#include "actions/output/task_output.h"
#include "actions/pending/cases_internal.h"

static int add_question(void *all, const strata_question *q)
{
    const char *asker = question_is_of_fresh_check(q->text) ? "Strata" : out_holder(q->agent);
    json_t *title =
        out_json_line("%s asks about task %s: %s", asker, q->task, out_excerpt(q->text).text);
    return case_add(all, CASE_QUESTION, NULL, q->task, q->time_ms, title,
                    json_pack("{s:s,s:s}", "agent", q->agent, "question", q->text));
}

static int add_stopped(void *all, const strata_pause *p)
{
    if (p->worker == NULL)
        return STRATA_OK;

    return case_add(all, CASE_STOPPED, NULL, p->worker, p->since_ms,
                    out_json_line("%s has stopped taking tasks%s%s", p->worker,
                                  p->reason[0] != '\0' ? ": " : "", out_excerpt(p->reason).text),
                    json_pack("{s:s}", "reason", p->reason));
}

/* A run that has ended does not wait on. So only the time until its last planned try counts. */
static int add_long_wait(void *all, const struct run_wait *wait)
{
    uint64_t long_ms = wait->since_ms + RUN_WAIT_LONG_MS;
    if (wait->since_ms == 0 || wait->ends_ms < long_ms || out_now_ms() < long_ms)
        return STRATA_OK;

    return case_add(all, CASE_STOPPED, NULL, wait->name, long_ms,
                    out_json_line("%s has waited for over six hours: %s", wait->name,
                                  out_excerpt(wait->reason).text),
                    json_pack("{s:s,s:o}", "reason", wait->reason, "waits_since",
                              out_json_time(wait->since_ms)));
}

int request_cases_find(struct case_search *all)
{
    int code = STRATA_OK;
    if (case_is_wanted(all, CASE_QUESTION))
        code = strata_question_each(all->s, add_question, all);
    if (code == STRATA_OK && case_is_wanted(all, CASE_STOPPED))
        code = strata_pause_each(all->s, add_stopped, all);
    if (code == STRATA_OK && case_is_wanted(all, CASE_STOPPED))
        code = run_waits_each(all->s, add_long_wait, all);
    return code;
}

int request_case_weigh(strata *s, struct found_case *c)
{
    return c->kind == CASE_QUESTION ? case_blocks_dependents(s, c, c->subject) : STRATA_OK;
}

static int describe_question(strata *s, struct found_case *c)
{
    static const struct case_answer answers[] = {
        {"answer",
         "Answer",
         {{"reply"}, .options = {"--text", "TEXT"}},
         .input = "What is your answer?",
         .reads_files = true},
        {"cancel", "Cancel the task", .call.command = {"cancel"}},
        {0},
    };
    static const struct case_answer approvals[] = {
        {"approve", "Approve", .call = {{"reply"}, .options = {"--text", "Approved."}}},
        {"cancel", "Cancel the task", .call.command = {"cancel"}},
        {0},
    };
    bool is_for_approval = question_is_for_approval(out_json_get(c->evidence, "question"));
    /* Users' programs give a fresh check its yes with `answer`. */
    bool needs_text =
        !is_for_approval || question_is_of_fresh_check(out_json_get(c->evidence, "question"));
    strata_task_details d;
    int code = case_read_task(s, c, &d);
    if (code != STRATA_OK)
        return code;

    case_show(c, "task", d.task.title);
    case_show(c, "question", out_json_get(c->evidence, "question"));
    case_show(c, "checkpoint", d.task.checkpoint);
    if (is_for_approval)
        case_show(c, "data", d.task.data);
    case_offer(c, needs_text ? answers : approvals);
    case_say_meanwhile(c, "No agent works on this task.");
    return STRATA_OK;
}

static int describe_long_wait(struct found_case *c)
{
    struct case_call try_now = {
        {"fact", "unset"}, {ST_USAGE_LIMIT_ENTITY, c->subject}, .subject = "", .unguarded = true};
    case_show(c, "reason", out_json_get(c->evidence, "reason"));
    case_show(c, "since", out_json_get(c->evidence, "waits_since"));
    case_offer(c, (struct case_answer[]){{"retry", "Retry now", .call = try_now}, {0}});
    case_say_meanwhile(c, "If the worker is still running, it retries twice an hour, and continues "
                          "once that succeeds.");
    return STRATA_OK;
}

int request_case_describe(strata *s, struct found_case *c)
{
    if (c->kind == CASE_QUESTION)
        return describe_question(s, c);
    if (json_object_get(c->evidence, "waits_since") != NULL)
        return describe_long_wait(c);

    struct case_call resume = {{"resume"}, {"--worker", c->subject}, .subject = ""};
    case_show(c, "reason", out_json_get(c->evidence, "reason"));
    case_offer(c, (struct case_answer[]){{"resume", "Resume the worker", .call = resume}, {0}});
    case_say_meanwhile(c, "This worker takes no tasks; other agents still do.");
    return STRATA_OK;
}
