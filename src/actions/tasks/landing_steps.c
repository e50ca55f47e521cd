/* landing_steps.c - the actions that show the queue of landing, and answer its cases. */
#include "actions/output/landing_output.h"
#include "actions/tasks/landing_advice.h"
#include "actions/tasks/task_answers.h"
#include "api/commits/git_target.h"
#include "api/internal/landing_exceptions.h"
#include "api/internal/merge_queue.h"
#include "api/internal/pull_request_notes.h"
#include "api/internal/pull_requests.h"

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

static int find_hold(void *arg, const struct st_landing_halt *halt)
{
    struct hold_search *search = arg;
    search->found = strcmp(halt->target, search->target) == 0;
    return search->found;
}

static int retry(struct action_call *call)
{
    const char *target = action_text(call, &param_held_target);
    struct hold_search search = {.target = target != NULL ? target : ""};
    int code = st_landing_hold_each(call->s, find_hold, &search);
    if (code != STRATA_OK)
        return code;
    if (!search.found)
        return action_refuse(call, STRATA_NOT_FOUND,
                             "`strata pending` shows which merge queues are paused",
                             "that merge queue is not paused");

    code = st_landing_resume(call->s, search.target);
    return code == STRATA_OK ? action_pack(call, "{s:s}", "target", search.target) : code;
}

static void retry_text(struct action_call *call, FILE *f)
{
    (void)f;
    action_say_done(call, NULL, "the merge queue resumes with the next `strata land`");
}

static int settle_skipped(struct action_call *call)
{
    bool lands = action_is(call, "landing add");
    int code = strata_landing_skipped_settle(call->s, action_text(call, &param_task), lands);
    return task_answer_changed(call, code, lands ? NULL : "stays done, without landing");
}

static int add_to_queue(struct action_call *call)
{
    struct st_landing_request request;
    const char *notice = landing_open_notice(call, action_text(call, &param_task), &request);
    if (notice != NULL) {
        int dismissed = st_request_note_set(call->s, ST_REQUEST_DISMISSED, request.task, notice);
        return task_answer_changed(call, dismissed, "keeps waiting for its pull request");
    }

    int code = st_landing_request_renew(call->s, action_text(call, &param_task));
    if (code == STRATA_CONFLICT)
        return settle_skipped(call);
    return task_answer_changed(call, code, "gets a new pull request with the next `strata land`");
}

static int waive_landing(struct action_call *call, const char *id, const strata_landing *l)
{
    char commit[STRATA_NAME_SIZE_MAX];
    (void)snprintf(commit, sizeof commit, "%s", l->commit);
    int code = strata_landing_waive(call->s, id);
    if (code == STRATA_OK && commit[0] != '\0')
        action_note(call, "its commit has not landed, and stays at " ST_LANDING_PINS "%s", commit);
    if (code == STRATA_OK)
        landing_note_left_request(call, action_text(call, &param_task));
    return task_answer_changed(call, code, "is done, without landing");
}

/* One call gives one answer. To close a case must not make a task done whose check fails. */
static int waive(struct action_call *call)
{
    const char *id = action_text(call, &param_task);
    bool was_open;
    int code = st_landing_bypass_close(call->s, id, &was_open);
    if (code != STRATA_OK || was_open)
        return task_answer_changed(
            call, code, "has its pending item dismissed; the target branch is unchanged");

    strata_landing landing;
    code = strata_landing_get(call->s, id, &landing);
    if (code == STRATA_CONFLICT)
        return settle_skipped(call);
    return code == STRATA_OK ? waive_landing(call, id, &landing) : code;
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
        .summary = "resume a paused merge queue (operators only)",
        .details = "Without BRANCH, it is the queue of the tasks that are only checked. If the "
                   "cause is still there, the queue is paused again.",
        .examples = {{"strata landing retry main", "after you have repaired the check"}},
    },
    {
        .name = "landing add",
        .params = {&param_task},
        .offered = TO_CLI | TO_PAGE,
        .who = WHO_PEOPLE,
        .run = add_to_queue,
        .text = task_changed_text,
        .summary = "land a task that was finished without landing, or whose pull request was "
                   "closed (operators only)",
        .details = "The task is landing, with the commit that was recorded for it. The tasks "
                   "after it wait again. If its pull request was closed, it gets a new one. "
                   "If that is open and has a pending item, this only dismisses the item.",
        .examples = {{"strata landing add 143", "put it into the queue"}},
    },
    {
        .name = "landing waive",
        .params = {&param_task},
        .offered = TO_CLI | TO_PAGE,
        .who = WHO_PEOPLE,
        .run = waive,
        .text = task_changed_text,
        .summary =
            "dismiss a task's merge problem, or mark it done without merging (operators only)",
        .details =
            "If the task's agent has bypassed the merge queue, this only dismisses that pending "
            "item. Otherwise a task that waits to land is done, although its commit has not "
            "landed. A task that was finished without landing stays done.",
        .examples = {{"strata landing waive 143", "dismiss its pending item"}},
    },
    {0},
};
