/* landing_advice.c - see landing_advice.h. */
#include "actions/tasks/landing_advice.h"

#include "actions/output/landing_output.h"
#include "actions/tasks/job_limits.h"
#include "api/internal/pull_request_notes.h"
#include "base/util/text_scan.h"

const char *landing_uncommitted_note(struct action_call *call, const strata_task_end *end)
{
    /* Starting git costs more than all the rest of `done`, and a script reads no advice. */
    if (call->caller.is_script && call->caller.interface == OUT_COMMANDS)
        return NULL;

    /* The brief tells an agent of `run` what becomes of its files. */
    if (job_is_caller(call))
        return NULL;

    /* Under a rule, the library looks at the files itself, unless the caller names the commit. */
    strata_landing_rule rule;
    if (strata_landing_rule_get(call->s, end->id, &rule) != STRATA_OK)
        return NULL;
    bool library_looks = (rule.lands || rule.checks) && end->commit == NULL;
    bool wants_no_commit = !rule.lands && end->commit != NULL && end->commit[0] == '\0';
    if (library_looks || wants_no_commit)
        return NULL;

    const char *names;
    if (strata_uncommitted_files(call->s, &names) != STRATA_OK || names[0] == '\0')
        return NULL;
    return action_format(call, "not committed, so later tasks do not get them: %s",
                         say_cut(names, strlen(names), SAY_CUT_MAX).text);
}

const char *landing_outlook(strata *s)
{
    strata_lander lander;
    if (strata_lander_get(s, &lander) != STRATA_OK || lander.runs)
        return "it is done when it has landed; if it cannot land, you get a message";
    if (strata_ledger_is_shared(s))
        return "it is done when it has landed, but the merge queue is not running on this machine; "
               "`strata land` starts it";
    return "it is done when it has landed, but the merge queue is not running; `strata land` "
           "starts it";
}

void landing_note_queue(struct action_call *call)
{
    json_auto_t *overview = NULL;
    if (call->out == NULL || job_is_caller(call))
        return;
    if (out_landing_glance(call->s, NULL, &overview) != STRATA_OK)
        return;

    struct say_words summary = out_landing_summary(overview);
    if (summary.text[0] != '\0')
        action_note(call, "%s; `strata landing list` shows the queue", summary.text);
}

static bool is_moving_target(strata *s, const char *id)
{
    strata_lander lander;
    return strata_lander_get(s, &lander) == STRATA_OK && lander.runs &&
           strcmp(lander.task, id) == 0 && strcmp(lander.step, "moving") == 0;
}

const char *landing_code_stays(struct action_call *call, const char *id)
{
    /* A lander may have been killed just after it has moved the target. */
    (void)strata_landing_note_move(call->s, id);

    strata_range range = {.size = sizeof range};
    strata_task t;
    if (strata_task_range(call->s, id, 0, &range) != STRATA_OK ||
        strata_task_get(call->s, id, &t) != STRATA_OK)
        return NULL;

    const char *undone = strata_task_value(&t, "undoes");
    if (undone[0] == '\0' && range.has_landed)
        return action_format(call,
                             "the code of %s stays on the target branch; an operator can revert it "
                             "with `strata undo %s`",
                             t.id, t.id);

    if (undone[0] == '\0' && is_moving_target(call->s, t.id))
        return action_format(call,
                             "the code of %s is being merged, and may still land; an operator can "
                             "then revert it with `strata undo %s`",
                             t.id, t.id);

    bool drops_undo = undone[0] != '\0' && !range.has_landed && action_is(call, "cancel");
    return drops_undo
               ? action_format(call, "without this undo, the code of %s stays on the target branch",
                               say_shown(undone).text)
               : NULL;
}

void landing_note_left_request(struct action_call *call, const char *id)
{
    strata_landing_request request;
    if (strata_landing_request_get(call->s, id, &request) != STRATA_OK)
        return;

    if (request.address[0] != '\0' && request.state <= STRATA_REQUEST_CHANGES)
        action_note(call, "Strata does not close its pull request, so that can still be merged: %s",
                    request.address);
}

const char *landing_open_notice(struct action_call *call, const char *id,
                                strata_landing_request *request)
{
    ST_AUTO(st_buf_release) struct st_buf notice = st_buf_new();
    bool is_read = strata_landing_request_get(call->s, id, request) == STRATA_OK &&
                   st_request_open_notice(call->s, request, &notice) == STRATA_OK;
    return is_read && notice.n > 0 ? action_format(call, "%s", notice.p) : NULL;
}

const char *landing_reason_with_notice(struct action_call *call, const char *id, const char *reason)
{
    strata_landing_request request;
    const char *notice = landing_open_notice(call, id, &request);
    if (notice == NULL)
        return reason;
    return action_format(call, "%s\nFrom %s: %s",
                         reason != NULL ? reason : "Its pull request needs changes.",
                         request.address, notice);
}
