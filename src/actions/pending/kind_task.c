/* kind_task.c - the cases of tasks that have failed for good, or need a review. */
#include "actions/output/attempt_files.h"
#include "actions/output/escapes_and_times.h"
#include "actions/output/evidence.h"
#include "actions/output/return_reason.h"
#include "actions/output/task_output.h"
#include "actions/pending/cases_internal.h"
#include "api/internal/composed_rule.h"
#include "base/os/job_note.h"

#include <inttypes.h>

static const struct case_answer failed_answers[] = {
    {"retry", "Try again", .call.command = {"reopen"}},
    {"give",
     "Give to another agent",
     {{"reopen"}, .options = {"--for", "NAME"}},
     .input = "Which agent?"},
    {0},
};
static const struct case_answer cancel_answers[] = {
    {"cancel", "Cancel", .call.command = {"cancel"}},
    {0},
};
static const struct case_answer call_off_answers[] = {
    {"cancel", "Cancel, and keep the code", .call.command = {"cancel"}},
    {0},
};
static const struct case_answer review_answers[] = {
    {"accept", "Accept", .call.command = {"accept"}},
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
    code = case_add(all, kind, NULL, id, out_json_get_ms(event, "time"),
                    out_json_line("task %s %s: %s", id,
                                  kind == CASE_FAILED ? "failed" : "waits for a review", title),
                    json_pack("{s:s}", "agent", out_json_get(event, "agent")));
    return code == STRATA_OK ? case_trace_origin(all->s, case_last(all), entity, "state") : code;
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

/* A long text is shown by its last lines. But the lander names the cause in its first line, and ends with
 * steps that are meant for an agent. True: it has shown the check's output. */
static bool show_reason(struct found_case *c, const char *reason)
{
    struct return_reason parts = return_reason_read(st_str_of(reason));
    struct st_str details = parts.cause;
    if (!parts.has_steps) {
        case_show(c, "reason", reason);
        return false;
    }

    struct st_str cause = st_take_until(&details, '\n');
    json_auto_t *cause_text = json_stringn(cause.p, cause.n);
    json_auto_t *details_text = json_stringn(details.n > 0 ? details.p : "", details.n);
    if (cause_text == NULL || details_text == NULL) {
        c->failed = true;
        return false;
    }

    case_show(c, "reason", json_string_value(cause_text));
    case_show(c, "details", json_string_value(details_text));
    return parts.command_end != 0;
}

/* None of the user's repositories has a commit of the composed one. */
static void show_commit(const strata *s, struct found_case *c, const strata_task_details *d)
{
    struct st_pathname composed;
    if (d->commit[0] != '\0' && st_composed_is_used(s, &composed)) {
        char command[STRATA_TASK_SIZE + 16];
        (void)snprintf(command, sizeof command, "strata diff %s", d->task.id);
        case_show(c, "diff", command);
        return;
    }

    case_show(c, "commit", d->commit);
    case_show(c, "branch", d->branch);
}

/* If the work has failed its check, the merge queue has recorded the failure. But it is that of the last job. */
static void show_agent(strata *s, struct found_case *c)
{
    const char *agent = out_json_get(c->evidence, "agent");
    bool is_queue = strcmp(agent, ST_LANDER_NAME) == 0;
    json_auto_t *attempts = is_queue ? attempts_of_task(s, c->subject) : NULL;
    case_show(c, "agent", is_queue ? out_json_get(attempt_last_work(attempts), "job") : agent);
}

/* A client prints events in JSON, which help nobody to decide. Its transcript has them in words. */
static bool show_last_words(strata *s, struct found_case *c)
{
    if (strstr(out_json_get(c->evidence, "output"), "{\"type\":") == NULL)
        return false;

    json_auto_t *attempts = attempts_of_task(s, c->subject);
    const json_t *attempt = attempt_last_work(attempts);
    if (attempt == NULL)
        return false;

    char command[STRATA_TASK_SIZE + 64];
    (void)snprintf(command, sizeof command, "strata output %s --attempt %" JSON_INTEGER_FORMAT,
                   c->subject, json_integer_value(json_object_get(attempt, "attempt")));
    case_show(c, "last words", out_json_get(attempt, "last_words"));
    case_show(c, "transcript", command);
    return true;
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
    show_agent(s, c);
    bool has_shown_output = false;
    if (failed)
        has_shown_output = show_reason(c, d.task.reason);
    else
        case_show(c, "result", d.task.result);
    case_show(c, "attempts", d.task.retries > 0 ? attempts : "");
    case_show(c, "checkpoint", failed ? d.task.checkpoint : "");
    show_commit(s, c, &d);
    case_offer(c, failed ? failed_answers : review_answers);

    bool is_undo = strata_task_value(&d.task, "undoes")[0] != '\0';
    if (failed)
        case_offer(c, is_undo ? call_off_answers : cancel_answers);

    if (failed)
        case_say_meanwhile(c, "No agent tries it again. `strata show` says how to fix it by hand.");
    else
        case_say_meanwhile(c, "It does not count as done.");

    code = out_add_output(s, STRATA_OUTPUT_TASK, c->subject, c->evidence);
    if (!has_shown_output && !show_last_words(s, c))
        case_show(c, "output", out_json_get(c->evidence, "output"));
    return code;
}
