/* kind_task.c - the cases of tasks that have failed for good, or need a review. */
#include "cases/cases_internal.h"
#include "output/task_output.h"
#include "output/text.h"
#include "store/system/job_note.h"

#include <inttypes.h>

static const struct case_answer failed_answers[] = {
    {"retry",
     "Try again",
     {{"reopen"}, .options = {0}},
     .undo = {{"fail"}, .options = {"--reason", "retry withdrawn"}}},
    {"give",
     "Give to another agent",
     {{"reopen"}, .options = {"--for", "NAME"}},
     .input = "Which agent?"},
    {"cancel", "Cancel", {{"cancel"}, .options = {0}}, .undo = {{"reopen"}, .options = {0}}},
    {0},
};
static const struct case_answer review_answers[] = {
    {"accept", "Accept", {{"accept"}, .options = {0}}, .undo = {{"reopen"}, .options = {0}}},
    {"reject",
     "Send back",
     {{"reject"}, .options = {"--reason", "TEXT"}},
     .input = "What has to change?",
     .reads_files = true},
    {0},
};

/* If that agent ends without a decision, the review is a case again. */
static bool is_reviewed_by_run(strata *s, const char *id)
{
    strata_task_details d = {.size = sizeof d};
    if (strata_task_describe(s, id, 0, &d) != STRATA_OK)
        return false;

    char reviewer[STRATA_TASK_SIZE];
    (void)snprintf(reviewer, sizeof reviewer, "%s", d.reviewer);

    struct st_job_note job;
    return st_job_note_of_agent(strata_state_dir(s), reviewer, &job) && job.reviews;
}

static int add_task(struct case_search *all, enum case_kind kind, const char *id, const char *title)
{
    if (kind == CASE_REVIEW && is_reviewed_by_run(all->s, id))
        return STRATA_OK;

    char entity[STRATA_TASK_SIZE + 1];
    json_auto_t *event = NULL;
    (void)snprintf(entity, sizeof entity, "#%s", id);
    int code = case_last_write(all->s, entity, "state", &event);
    if (code != STRATA_OK)
        return code;
    return case_add(all, kind, NULL, id, out_json_get_ms(event, "time"),
                    out_json_line("task %s %s: %s", id,
                                  kind == CASE_FAILED ? "failed" : "waits for a review", title),
                    json_pack("{s:s}", "agent", out_json_get(event, "agent")));
}

static int find_tasks(struct case_search *all, enum case_kind kind, int view)
{
    json_auto_t *titles = json_object();
    strata_task_query q = {.size = sizeof q, .view = view};
    int code = strata_task_each(all->s, &q, case_note_title, titles);
    for (void *at = json_object_iter(titles); at != NULL && code == STRATA_OK;
         at = json_object_iter_next(titles, at))
        code = add_task(all, kind, json_object_iter_key(at),
                        json_string_value(json_object_iter_value(at)));
    return code;
}

int task_cases_find(struct case_search *all)
{
    int code = STRATA_OK;
    if (case_is_wanted(all, CASE_FAILED))
        code = find_tasks(all, CASE_FAILED, STRATA_TASKS_FAILED);
    if (code == STRATA_OK && case_is_wanted(all, CASE_REVIEW))
        code = find_tasks(all, CASE_REVIEW, STRATA_TASKS_IN_REVIEW);
    return code;
}

int task_case_weigh(strata *s, struct found_case *c)
{
    return case_blocks_dependents(s, c, c->subject);
}

int task_case_describe(strata *s, struct found_case *c)
{
    strata_task_details d = {.size = sizeof d};
    bool failed = c->kind == CASE_FAILED;
    char attempts[24];
    int code = strata_task_describe(s, c->subject, 0, &d);
    if (code != STRATA_OK)
        return code;
    (void)snprintf(attempts, sizeof attempts, "%" PRIu64, d.task.retries + 1);
    case_set(c, c->evidence, "task", out_json_task_details(&d));
    case_show(c, "agent", out_json_get(c->evidence, "agent"));
    if (failed)
        case_show(c, "reason", d.task.reason);
    else
        case_show(c, "result", d.task.result);
    case_show(c, "attempts", d.task.retries > 0 ? attempts : "");
    case_show(c, "checkpoint", failed ? d.task.checkpoint : "");
    case_show(c, "commit", d.commit);
    case_show(c, "branch", d.branch);
    case_offer(c, failed ? failed_answers : review_answers);
    case_say_meanwhile(c, failed ? "No agent tries it again." : "It does not count as done.");
    return case_show_output(s, c, STRATA_OUTPUT_TASK);
}
