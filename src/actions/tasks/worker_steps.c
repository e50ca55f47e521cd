/*
 * worker_steps.c - what `strata work` on another machine needs beside `next` and `checkpoint`.
 * Only actions/remote/local_or_remote_tasks.c calls these.
 */
#include "actions/coordination/once_steps.h"
#include "actions/dispatch/access_token_scope.h"
#include "actions/dispatch/call_wire.h"
#include "actions/output/prompt.h"
#include "actions/output/remarks.h"
#include "actions/output/task_output.h"
#include "actions/tasks/partial_work.h"
#include "actions/tasks/task_params.h"
#include "api/internal/worker_attempts.h"
#include "base/util/alloc.h"
#include "engine/core/stored_phrases.h"

#include <sys/param.h>

static const struct param param_worker_term = {
    .name = "term_ms", .placeholder = "--term", .type = PARAM_DURATION};
static const struct param param_worker_template = {
    .name = "template", .placeholder = "--template", .type = PARAM_TEXT};
static const struct param param_worker_why = {
    .name = "why", .placeholder = "WHY", .type = PARAM_WORD};
static const struct param param_worker_state = {.name = "state",
                                                .placeholder = "done|failed|retry",
                                                .type = PARAM_CHOICE,
                                                .traits = PARAM_REQUIRED};
/* The last byte shows that the text is too long. */
static const struct param param_worker_text = {
    .name = "text", .placeholder = "TEXT", .type = PARAM_OUTPUT, .max = STRATA_VALUE_SIZE_MAX + 1};
static const struct param param_worker_retry_in = {
    .name = "retry_in_ms", .placeholder = "--retry-in", .type = PARAM_DURATION};
static const struct param param_worker_elapsed = {
    .name = "elapsed_ms", .placeholder = "--elapsed", .type = PARAM_DURATION};

static const char *id_of(const struct action_call *call)
{
    return action_text(call, &param_task);
}

static uint64_t token_of(const struct action_call *call)
{
    return action_number(call, &param_task_token, 0);
}

static int work_read(struct action_call *call)
{
    strata_task_details details = {.size = sizeof details};
    int code = strata_task_describe(call->s, id_of(call), 0, &details);
    if (code != STRATA_OK)
        return code;
    return action_pack(call, "{s:o,s:b,s:s}", "task", out_json_task_details(&details), "finished",
                       details.task.finished, "stage",
                       strata_stage_word(strata_task_stage(&details.task)));
}

static int work_brief(struct action_call *call)
{
    const char *template = action_text(call, &param_worker_template);
    if (template != NULL && brief_unknown_part(template).n > 0)
        return action_usage(
            call, "the template has an unknown placeholder; see --template in `strata help work`");

    const struct brief_request request = {.task = id_of(call), .template = template};
    ST_AUTO(st_buf_release) struct st_buf brief = {.alloc = st_alloc_libc()};
    int code = brief_write(call->s, &request, &brief);
    if (code != STRATA_OK)
        return code;
    return action_pack(call, "{s:o}", "brief", call_wire_bytes(st_buf_str(&brief)));
}

static int work_check(struct action_call *call)
{
    return once_answer_nothing(call, strata_task_check(call->s, id_of(call), token_of(call)));
}

static int work_renew(struct action_call *call)
{
    uint64_t term_ms = action_number(call, &param_worker_term, 0);
    int code = strata_task_renew(call->s, id_of(call), token_of(call), term_ms);
    return once_answer_nothing(call, code);
}

static int work_return(struct action_call *call)
{
    const char *why = action_text(call, &param_worker_why);
    int code = strata_task_not_now(call->s, id_of(call), token_of(call), why);
    return once_answer_nothing(call, code);
}

static int work_aside(struct action_call *call)
{
    const char *why = NULL;
    int code = st_task_set_aside(call->s, id_of(call), token_of(call), &why);
    return code == STRATA_OK ? action_pack(call, "{s:s?}", "why", why) : code;
}

struct author_search {
    const char *agent;
    uint64_t began_ms;
    json_t *ids;
};

static int note_addition(void *arg, const strata_task *t)
{
    struct author_search *x = arg;
    if (t->created_ms >= x->began_ms && strcmp(t->author, x->agent) == 0)
        x->ids = out_json_append(x->ids, json_string(t->id));
    return 0;
}

/* The server did not see the agent start, so `add` has not marked its tasks. Their author and time tell. */
static int mark_additions(struct action_call *call, uint64_t began_ms)
{
    struct author_search x = {action_format(call, "%s", call->caller.agent), began_ms,
                              json_array()};
    strata_task_query query = {.size = sizeof query, .view = STRATA_TASKS_UNFINISHED};
    int code = strata_task_each(call->s, &query, note_addition, &x);

    const char *text = action_format(call, ST_PHRASE_ADDED_BY "%s", id_of(call));
    for (size_t i = 0; i < json_array_size(x.ids); i++)
        remark_write(call->s, json_string_value(json_array_get(x.ids, i)), REMARK_ADDED, text);
    json_decref(x.ids);
    return code;
}

static int work_partial(struct action_call *call)
{
    struct st_str text = action_value(call, &param_worker_text)->text;
    uint64_t now_ms = out_now_ms();
    uint64_t began_ms = now_ms - MIN(action_number(call, &param_worker_elapsed, 0), now_ms);

    int code = strata_task_check(call->s, id_of(call), token_of(call));
    if (code == STRATA_OK && call->caller.agent != NULL)
        code = mark_additions(call, began_ms);
    if (code == STRATA_OK)
        code = partial_work_record(call->s, id_of(call), began_ms, text);
    if (code == STRATA_OK)
        partial_work_remark(call->s, id_of(call), text);
    return once_answer_nothing(call, code);
}

/* The work was done elsewhere, so its commit is unknown. A commit of "" would say that it has no code. */
static int work_end(struct action_call *call)
{
    struct st_str text = action_value(call, &param_worker_text)->text;
    const strata_task_end end = {
        .size = sizeof end,
        .id = id_of(call),
        .token = token_of(call),
        .state = action_text(call, &param_worker_state),
        .text = text.p,
        .text_size = text.n,
        .retry_in_ms = action_number(call, &param_worker_retry_in, 0),
    };
    return once_answer_nothing(call, strata_task_finish(call->s, &end, NULL));
}

static int work_output(struct action_call *call)
{
    strata_task task;
    int code = strata_task_get(call->s, id_of(call), &task);
    if (code == STRATA_OK)
        code = rights_check_holder(call, task.holder);
    return code == STRATA_OK ? once_keep_output(call, STRATA_OUTPUT_TASK, id_of(call)) : code;
}

const struct action worker_step_actions[] = {
    {
        .name = "work read",
        .params = {&param_task},
        .offered = TO_HTTP,
        .reads = true,
        .run = work_read,
        .summary = "print a task, as a worker gives it to its command",
    },
    {
        .name = "work brief",
        .params = {&param_task, &param_worker_template},
        .offered = TO_HTTP,
        .reads = true,
        .run = work_brief,
        .summary = "print a task's prompt in Markdown",
    },
    {
        .name = "work check",
        .params = {&param_task, &param_task_token},
        .offered = TO_HTTP,
        .reads = true,
        .run = work_check,
        .summary = "check that the holder of a task should continue",
    },
    {
        .name = "work renew",
        .params = {&param_task, &param_task_token, &param_worker_term},
        .offered = TO_HTTP,
        .run = work_renew,
        .summary = "renew the lease of a claim",
    },
    {
        .name = "work return",
        .params = {&param_task, &param_task_token, &param_worker_why},
        .offered = TO_HTTP,
        .collects = true,
        .run = work_return,
        .summary = "give a task back without using an attempt",
    },
    {
        .name = "work aside",
        .params = {&param_task, &param_task_token},
        .offered = TO_HTTP,
        .run = work_aside,
        .summary = "give a task back if it was put on hold during its run",
    },
    {
        .name = "work partial",
        .params = {&param_task, &param_task_token, &param_worker_text, &param_worker_elapsed},
        .offered = TO_HTTP,
        .collects = true,
        .run = work_partial,
        .summary = "hold the dependents of a task that its agent has only partly finished",
    },
    {
        .name = "work end",
        .params = {&param_task, &param_worker_state, &param_task_token, &param_worker_text,
                   &param_worker_retry_in},
        .offered = TO_HTTP,
        .collects = true,
        .run = work_end,
        .summary = "end a task with what its command printed",
    },
    {
        .name = "work output",
        .params = {&param_task, &param_kept_output, &param_kept_success},
        .offered = TO_HTTP,
        .run = work_output,
        .summary = "keep what the command of a task printed last",
    },
    {0},
};
