/* landing_steps.c - the actions that show the queue of landing, and answer its cases. */
#include "actions/tasks/task_answers.h"
#include "output/landing_output.h"

static const struct param param_held_target = {
    .name = "target",
    .placeholder = "BRANCH",
    .type = PARAM_WORD,
};

static int show_queue(struct action_call *call)
{
    json_t *overview = NULL;
    int code = out_landing_overview(call->s, &overview);
    return code == STRATA_OK ? action_result(call, overview) : code;
}

static void queue_text(struct action_call *call, FILE *f)
{
    bool is_empty = json_array_size(json_object_get(call->result, "queue")) == 0;
    if (is_empty)
        action_note(call, "no task waits to land");
    out_put_landing_overview(f, call->result);
}

struct hold_search {
    const char *target;
    bool found;
};

static int find_hold(void *arg, const strata_landing_halt *halt)
{
    struct hold_search *search = arg;
    search->found = strcmp(halt->target, search->target) == 0;
    return search->found;
}

static int retry(struct action_call *call)
{
    const char *target = action_text(call, &param_held_target);
    struct hold_search search = {.target = target != NULL ? target : ""};
    int code = strata_landing_hold_each(call->s, find_hold, &search);
    if (code != STRATA_OK)
        return code;
    if (!search.found)
        return action_refuse(call, STRATA_NOT_FOUND, "`strata pending` shows what is held",
                             "that queue is not held");

    code = strata_landing_resume(call->s, search.target);
    return code == STRATA_OK ? action_pack(call, "{s:s}", "target", search.target) : code;
}

static void retry_text(struct action_call *call, FILE *f)
{
    (void)f;
    action_say_done(call, NULL, "the queue goes on with the next `strata land`");
}

static int settle_skipped(struct action_call *call)
{
    bool lands = action_is(call, "landing add");
    int code = strata_landing_skipped_settle(call->s, action_text(call, &param_task), lands);
    return task_answer_changed(call, code, lands ? NULL : "stays done, without landing");
}

const struct action landing_actions[] = {
    {
        .name = "landing list",
        .offered = TO_CLI | TO_PAGE,
        .reads = true,
        .run = show_queue,
        .text = queue_text,
        .summary = "show the tasks that wait to land, and the running check",
        .details =
            "The tasks are in the order in which `strata land` takes them. `strata output N` "
            "has all that a check printed.",
        .examples = {{"strata landing list", "the queue"}},
    },
    {
        .name = "landing retry",
        .params = {&param_held_target},
        .offered = TO_CLI | TO_PAGE,
        .who = WHO_PEOPLE,
        .run = retry,
        .text = retry_text,
        .summary = "let a held queue try again",
        .details =
            "Without BRANCH, it is the queue of the tasks that are only checked. If the cause "
            "is still there, the queue is held again.",
        .examples = {{"strata landing retry main", "after you have repaired the check"}},
    },
    {
        .name = "landing add",
        .params = {&param_task},
        .offered = TO_CLI | TO_PAGE,
        .who = WHO_PEOPLE,
        .run = settle_skipped,
        .text = task_changed_text,
        .summary = "land a task that an older Strata finished without landing",
        .details =
            "The task is landing, with the commit that the older program recorded. The tasks "
            "after it wait again.",
        .examples = {{"strata landing add 143", "put it into the queue"}},
    },
    {
        .name = "landing waive",
        .params = {&param_task},
        .offered = TO_CLI | TO_PAGE,
        .who = WHO_PEOPLE,
        .run = settle_skipped,
        .text = task_changed_text,
        .summary = "let a task stay done that an older Strata finished without landing",
        .examples = {{"strata landing waive 143", "end its case"}},
    },
    {0},
};
