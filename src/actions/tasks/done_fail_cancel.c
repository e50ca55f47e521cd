/* done_fail_cancel.c - the actions that end a task: done, fail and cancel. */
#include "actions/tasks/hand_fix.h"
#include "actions/tasks/job_limits.h"
#include "actions/tasks/landing_advice.h"
#include "actions/tasks/next_claim.h"
#include "api/internal/front_landing.h"
#include "api/internal/front_sharing.h"
#include "api/internal/git_remotes.h"
#include "api/internal/remote_ledger.h"

/* The library tells when it cuts a text. It can only do so if it gets one byte too many. */
#define END_TEXT_SIZE_MAX (STRATA_VALUE_SIZE_MAX + 1)
/* Enough to submit work in a large repository. */
#define REOPENED_MS 60000

static const struct param param_task_result = {
    .name = "result",
    .option = "--result",
    .placeholder = "TEXT",
    .help = "the result; accepts `-` and @FILE",
    .type = PARAM_OUTPUT,
    .max = END_TEXT_SIZE_MAX,
};
static const struct param param_failure = {
    .name = "reason",
    .option = "--reason",
    .placeholder = "TEXT",
    .help = "the reason, for the record",
    .type = PARAM_OUTPUT,
    .max = END_TEXT_SIZE_MAX,
};
static const struct param param_next = {
    .name = "next",
    .option = "--next",
    .help = "also take the next task, in the same step",
    .type = PARAM_FLAG,
};
static const struct param param_commit = {
    .name = "commit",
    .option = "--commit",
    .placeholder = "REVISION",
    .help = "the commit with the work (\"\": none); default: HEAD",
    .type = PARAM_WORD,
};
static const struct param param_no_code = {
    .name = "no_code",
    .option = "--no-code",
    .help = "the task has no commit to land",
    .type = PARAM_FLAG,
};
static const struct param param_reopen_first = {
    .name = "reopen",
    .option = "--reopen",
    .help = "the task has failed, and you have fixed it yourself",
    .type = PARAM_FLAG,
};
static const struct param param_retry_in = {
    .name = "retry_in_ms",
    .option = "--retry-in",
    .placeholder = "DURATION",
    .help = "allow another attempt after this time; after five attempts, or its --attempts, the "
            "task has failed",
    .type = PARAM_DURATION,
};
static const struct param param_any_holder = {
    .name = "force",
    .option = "--force",
    .help = "even if another agent holds the task",
    .type = PARAM_FLAG,
    .traits = PARAM_OVERRULES,
};

static strata_task_end end_of(const struct action_call *call, const char *state,
                              const struct param *text_param)
{
    struct st_str text = action_value(call, text_param)->text;
    return (strata_task_end){
        .size = sizeof(strata_task_end),
        .id = action_text(call, &param_task),
        .token = action_number(call, &param_task_token, 0),
        .state = state,
        .text = text.p,
        .text_size = text.n,
    };
}

static void note_not_accepted(struct action_call *call)
{
    struct st_git_refusal refusal = st_remote_ledger_refusal(call->s);
    if (refusal.since_ms != 0)
        action_note(call,
                    "%s; the outcome is saved, but counts only when that is over, and unless "
                    "the task is taken or cancelled; see `strata pending`",
                    refusal.message);
    else if (strata_ledger_is_shared(call->s))
        action_note(call, "the shared ledger is unreachable: the outcome is saved, and will be "
                          "accepted later unless the task is taken or cancelled");
    else
        action_note(call, "this replica is not the coordinator: the outcome is saved, and the "
                          "coordinator will accept it if the claim is still valid");
}

/* The library's hint is for an agent that has lost its task. An operator has probably fixed it by hand. */
static int explain_refusal(struct action_call *call, const strata_task_end *end)
{
    int code = action_fail(call, STRATA_CONFLICT);
    strata_task t;
    bool has_failed = strata_task_get(call->s, end->id, &t) == STRATA_OK &&
                      strata_task_stage(&t) == STRATA_STAGE_FAILED;
    if (has_failed)
        (void)snprintf(call->error.hint, sizeof call->error.hint,
                       "nothing was recorded; to submit your own fix, run this where you committed "
                       "it: strata done %s --reopen",
                       t.id);
    return code;
}

static int finish(struct action_call *call, const strata_task_end *end)
{
    bool accepted = false;
    int code = strata_task_finish(call->s, end, &accepted);
    if (code == STRATA_CONFLICT && action_is(call, "done") && !task_caller_is_agent(call))
        return explain_refusal(call, end);

    code = task_answer_changed(call, code, NULL);
    if (code != STRATA_OK)
        return code;

    task_answer_of(call)->reported = !accepted;
    if (call->out == NULL) {
        json_t *result = json_incref(call->result);
        return action_result(call, out_json_set(result, "accepted", json_boolean(accepted)));
    }

    if (!accepted)
        note_not_accepted(call);
    action_show_notes(call);
    return STRATA_OK;
}

/* The task is deferred while it is open, so that no job of an active run takes it. If the work is refused, the
 * task fails again. */
static int finish_failed(struct action_call *call, const strata_task_end *end)
{
    strata_task t;
    int code = strata_task_get(call->s, end->id, &t);
    if (code != STRATA_OK)
        return code;

    /* The claim of a failed task has ended. So its token would be refused, but only after the reopening. */
    if (strata_task_stage(&t) != STRATA_STAGE_FAILED || end->token != 0)
        return finish(call, end);
    if (t.group)
        return action_refuse(call, STRATA_CONFLICT,
                             "nothing was recorded; `strata reopen` opens it again",
                             "%s is a group: it is done when its subtasks are done", t.id);

    const char *reason = action_format(call, "%s", t.reason);
    code = st_task_check_revision(call->s, end->commit);
    if (code != STRATA_OK)
        return code;

    strata_task_change change = strata_task_no_change();
    change.reopen = true;
    change.not_before_ms = out_now_ms() + REOPENED_MS;
    code = strata_task_update(call->s, end->id, &change, 0);
    if (code != STRATA_OK)
        return code;

    code = finish(call, end);
    if (code == STRATA_OK || call->wrote)
        return code;

    code = action_fail(call, code);
    strata_task_end failure = {.size = sizeof failure,
                               .id = end->id,
                               .state = "failed",
                               .text = reason,
                               .text_size = strlen(reason)};
    (void)strata_task_finish(call->s, &failure, NULL);
    return code;
}

/* An operator's checkout may have unrelated commits, which would land too. */
static int finish_by_hand(struct action_call *call, const strata_task_end *end)
{
    struct hand_fix fix;
    bool reopens = action_given(call, &param_reopen_first);
    int code = hand_fix_read(call, end, &fix);
    if (code == STRATA_OK)
        code = hand_fix_confirm(call, &fix);
    if (code == STRATA_OK)
        code = reopens ? finish_failed(call, end) : finish(call, end);
    if (code == STRATA_OK && (reopens || fix.count > 1))
        hand_fix_name(call, &fix);
    return code;
}

static int finish_as_asked(struct action_call *call, const strata_task_end *end)
{
    if (action_given(call, &param_next))
        return task_take_next(call, end);

    bool reopens = action_given(call, &param_reopen_first);
    bool is_at_terminal = call->confirm != NULL;
    if (!task_caller_is_agent(call) && (reopens || is_at_terminal))
        return finish_by_hand(call, end);
    if (reopens)
        return action_refuse(call, STRATA_DENIED, "nothing was recorded",
                             "--reopen is for an operator who has fixed a task by hand");
    return finish(call, end);
}

static int hand_in(struct action_call *call)
{
    strata_task_end end = end_of(call, "done", &param_task_result);
    end.commit = action_text(call, &param_commit);
    end.no_code = action_given(call, &param_no_code);
    if (end.no_code && end.commit != NULL && end.commit[0] != '\0')
        return action_usage(call, "give either --commit or --no-code");

    if (action_given(call, &param_next) && action_given(call, &param_reopen_first))
        return action_usage(call, "give either --next or --reopen");

    if (end.no_code)
        end.commit = "";

    int code = job_record_partial(call, action_value(call, &param_task_result)->text);
    if (code != STRATA_OK)
        return code;

    /* The answer's strings are lent until the next call of the library, so this comes first. */
    const char *uncommitted = landing_uncommitted_note(call, &end);

    code = finish_as_asked(call, &end);
    if (code == STRATA_OK && uncommitted != NULL) {
        action_note(call, "%s", uncommitted);
        st_stranded_work_told(call->s);
    }
    return code;
}

static int done(struct action_call *call)
{
    return job_run_step(call, JOB_STEP_OF_AUTHOR, hand_in);
}

static void done_text(struct action_call *call, FILE *f)
{
    if (action_given(call, &param_next))
        task_taken_text(call, f);
    else
        task_changed_text(call, f);
}

static int report_failure(struct action_call *call)
{
    const char *state = action_given(call, &param_retry_in) ? "retry" : "failed";
    strata_task_end end = end_of(call, state, &param_failure);
    end.retry_in_ms = action_number(call, &param_retry_in, 0);

    strata_task t;
    if (action_given(call, &param_any_holder) && strata_task_get(call->s, end.id, &t) == STRATA_OK)
        end.token = t.token;
    return finish(call, &end);
}

static int fail(struct action_call *call)
{
    return job_run_step(call, JOB_STEP_OF_AUTHOR, report_failure);
}

/* Anyone may cancel a task, so this is a change of its state and needs no claim. */
static int cancel(struct action_call *call)
{
    strata_task_change change = strata_task_no_change();
    change.state = "cancelled";
    change.reason = action_text(call, &param_reason);

    const char *id = action_text(call, &param_task);
    const char *stays = landing_code_stays(call, id);
    int code = strata_task_update(call->s, id, &change, action_write_flags(call));

    /* A task that is done cannot be cancelled, and the caller may well have meant to undo it. */
    if ((code == STRATA_OK || code == STRATA_CONFLICT) && stays != NULL)
        action_note(call, "%s", stays);
    if (code == STRATA_OK)
        landing_note_left_request(call, id);

    /* Other clones may claim the task until they know, and this machine may be about to go. */
    bool sends = code == STRATA_OK && !st_remote_ledger_is_left(call->s);
    if (sends && st_remote_ledger_send(call->s) != STRATA_OK)
        action_warn(call,
                    "the cancellation is not sent yet, so other clones can still claim the task; "
                    "`strata sync` sends it (%s)",
                    strata_last_error(call->s)->message);
    return task_answer_changed(call, code, NULL);
}

const struct action ending_actions[] = {
    {
        .name = "done",
        .params = {&param_task, &param_task_result, &param_task_channels, &param_next,
                   &param_task_token, &param_commit, &param_no_code, &param_reopen_first,
                   &param_wait},
        .offered = TO_CLI | TO_MCP | TO_HTTP,
        .who = WHO_DEPENDS,
        .run = done,
        .text = done_text,
        .summary = "finish a task",
        .details =
            "Tasks that waited only for this one become ready. Strata accepts one result, and "
            "only from the agent that holds the task. It refuses a second, different result with "
            "exit code 3. If the ledger is out of reach, Strata stores the result, and "
            "accepts it later if the claim is still valid.\n\n"
            "Commit your work first: Strata records HEAD for the tasks that follow. It also "
            "releases your reservations, except those that another task of yours may need.\n\n"
            "Under a rule of `strata rules --land`, Strata refuses work that is not committed. "
            "The task then enters the merge queue, and is done once `strata land` has merged it "
            "into the target branch.",
        .examples = {{"strata done 143", "done"},
                     {"strata done 143 --result @report.md", "with a result"},
                     {"strata done 143 --reopen", "you have fixed a failed task by hand"},
                     {"strata done 143 --next --json", "also take the next task"}},
    },
    {
        .name = "fail",
        .params = {&param_task, &param_failure, &param_retry_in, &param_task_token,
                   &param_any_holder},
        .offered = TO_CLI | TO_MCP | TO_PAGE | TO_HTTP,
        .run = fail,
        .text = task_changed_text,
        .summary = "report that a task failed",
        .details = "Tasks that depend on it keep waiting. To unblock them, reopen and finish it, "
                   "or cancel it.",
        .examples = {{"strata fail 143 --reason \"no credentials\"", "with the reason"},
                     {"strata fail 143 --reason \"rate limit\" --retry-in 5m",
                      "ready again in 5 minutes"}},
    },
    {
        .name = "cancel",
        .params = {&param_task, &param_reason},
        .offered = TO_CLI | TO_MCP | TO_PAGE | TO_HTTP,
        .needs = RIGHT_TASKS,
        .repeats_for_tasks = true,
        .run = cancel,
        .text = task_changed_text,
        .summary = "cancel a task that is no longer needed",
        .details =
            "Tasks that depend on it stop waiting for it. A group is cancelled with its open "
            "subtasks. Landed code stays on the target branch; `strata undo` reverts it.",
        .examples = {{"strata cancel 143 --reason \"done by hand\"", "with the reason"},
                     {"strata cancel 143 144", "several; --json prints a line for each"}},
    },
    {0},
};
