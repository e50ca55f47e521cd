/* comment_review.c - the actions that steer the work of others: comment, accept, reject, move. */
#include "actions/tasks/job_limits.h"
#include "actions/tasks/task_answers.h"
#include "api/internal/landing_exceptions.h"

static const struct param param_comment = {
    .name = "text",
    .placeholder = "TEXT",
    .type = PARAM_TEXT,
};
static const struct param param_guarded = {
    .name = "guarded",
    .option = "--guarded",
    .help = "decide about changes to guarded files (operators only)",
    .type = PARAM_FLAG,
};
static const struct param param_before = {
    .name = "before",
    .option = "--before",
    .placeholder = "M",
    .help = "right before task M",
    .type = PARAM_WORD,
    .traits = PARAM_NAMES_TASK,
};
static const struct param param_behind = {
    .name = "behind",
    .option = "--behind",
    .placeholder = "M",
    .help = "right behind task M",
    .type = PARAM_WORD,
    .traits = PARAM_NAMES_TASK,
};

/* --- comment ---------------------------------------------------------------------------------- */

static int list_comments(struct action_call *call)
{
    strata_task_details details = {.size = sizeof details};
    int code = strata_task_describe(call->s, action_text(call, &param_task), 0, &details);

    for (size_t i = 0; code == STRATA_OK && i < details.comment_count; i++) {
        const strata_comment *one = &details.comments[i];
        if (!action_list_next(call))
            break;

        if (call->out == NULL)
            code = action_list_append(call, out_json_comment(one));
        else
            say_line(call->out, "%s: %s", say_origin(one->author, "", one->time_ms).text,
                     one->text);
    }
    return action_listed(call, code, NULL, "the task has no comments");
}

static int comment(struct action_call *call)
{
    const char *text = action_text(call, &param_comment);
    if (text == NULL)
        return list_comments(call);

    int code = strata_task_comment(call->s, action_text(call, &param_task), text);
    return task_answer_changed(call, code, "has your comment");
}

static void comment_text(struct action_call *call, FILE *f)
{
    if (action_given(call, &param_comment))
        task_changed_text(call, f);
}

/* --- accept and reject ------------------------------------------------------------------------ */

static int decide_review(struct action_call *call, bool accepts, const char *text)
{
    const char *person = NULL;
    bool is_guarded = action_given(call, &param_guarded);
    bool person_decides =
        is_guarded || call->caller.person != NULL || action_given(call, &param_by);
    if (person_decides)
        person = action_need_person(call);
    if (person_decides && person == NULL)
        return call->error.code;

    const char *id = action_text(call, &param_task);
    if (!accepts && text == NULL)
        return action_usage(call, "say what has to change: strata reject %s \"...\"",
                            say_shown(id).text);

    int code = is_guarded ? st_landing_guarded_answer(call->s, id, accepts, person, text)
                          : strata_task_review(call->s, id, accepts, person, text);
    return task_answer_changed(call, code, NULL);
}

static int decide_to_accept(struct action_call *call)
{
    return decide_review(call, true, action_text(call, &param_comment));
}

static int accept_work(struct action_call *call)
{
    return job_run_step(call, JOB_STEP_OF_REVIEWER, decide_to_accept);
}

static int decide_to_reject(struct action_call *call)
{
    const char *text = action_text(call, &param_comment);
    if (text == NULL)
        text = action_text(call, &param_reason);
    return decide_review(call, false, text);
}

static int reject_work(struct action_call *call)
{
    return job_run_step(call, JOB_STEP_OF_REVIEWER, decide_to_reject);
}

/* --- move ------------------------------------------------------------------------------------- */

static int move(struct action_call *call)
{
    bool behind = action_given(call, &param_behind);
    if (behind == action_given(call, &param_before))
        return action_usage(call, "give either --before M or --behind M");

    const struct param *side = behind ? &param_behind : &param_before;
    const char *other = action_text(call, side);
    int code = strata_task_move(call->s, action_text(call, &param_task), other, behind);
    return task_answer_changed(call, code, action_format(call, "is %s %s", side->name, other));
}

const struct action planning_actions[] = {
    {
        .name = "comment",
        .params = {&param_task, &param_comment},
        .offered = TO_CLI | TO_MCP | TO_PAGE | TO_HTTP,
        .run = comment,
        .text = comment_text,
        .summary = "comment on a task, or read its comments",
        .details = "`next` and `show` print the comments. If another agent holds the task, that "
                   "agent also gets "
                   "a message.",
        .examples = {{"strata comment 143 \"use the new API\"", "add one"},
                     {"strata comment 143", "read them"}},
    },
    {
        .name = "accept",
        .params = {&param_task, &param_comment, &param_by, &param_guarded},
        .offered = TO_CLI | TO_MCP | TO_PAGE | TO_HTTP,
        .who = WHO_DEPENDS,
        .run = accept_work,
        .text = task_changed_text,
        .summary = "accept the work of a task in review",
        .details = "The task is done, and the tasks that wait for it can start. An agent cannot "
                   "accept its own work. `strata list --review` shows what waits.\n\n"
                   "With --guarded, an operator approves changes to guarded files. That holds "
                   "for the change that `strata pending` shows, and for no other.",
        .examples = {{"strata accept 143", "done"},
                     {"strata accept 143 \"tests pass\"", "with a comment"}},
    },
    {
        .name = "reject",
        .params = {&param_task, &param_comment, &param_reason, &param_by, &param_guarded},
        .offered = TO_CLI | TO_MCP | TO_PAGE | TO_HTTP,
        .who = WHO_DEPENDS,
        .run = reject_work,
        .text = task_changed_text,
        .summary = "send the work of a task in review back",
        .details = "The task is open again. The text becomes a comment, and a message to the agent "
                   "that did the "
                   "work.",
        .examples = {{"strata reject 143 \"the empty list has no test\"",
                      "say what has to change"}},
    },
    {
        .name = "move",
        .params = {&param_task, &param_before, &param_behind},
        .offered = TO_CLI | TO_PAGE | TO_HTTP,
        .needs = RIGHT_TASKS,
        .run = move,
        .text = task_changed_text,
        .summary = "change the order in which agents get tasks",
        .details =
            "The task gets the priority of M, and the place next to it. It does not wait for M.",
        .examples = {{"strata move 143 --before 141", "`next` gives out 143 first"}},
    },
    {0},
};
