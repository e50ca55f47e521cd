/* landing_advice.c - see landing_advice.h. */
#include "actions/tasks/landing_advice.h"

#include "actions/output/landing_output.h"
#include "actions/tasks/job_limits.h"
#include "api/internal/front_sharing.h"
#include "api/internal/merge_queue.h"
#include "api/internal/pull_request_notes.h"
#include "api/internal/pull_requests.h"
#include "api/internal/unfinished_files.h"
#include "base/util/text_scan.h"

/* A note is one line. */
#define FILES_NAMED_MAX 8

struct named_files {
    struct st_buf names;
    size_t count;
};

struct stranded_files {
    struct named_files left_out, uncommitted;
};

static void name_stranded(void *arg, const char *path, const char *reason)
{
    struct stranded_files *all = arg;
    struct named_files *files = reason != NULL ? &all->left_out : &all->uncommitted;
    if (files->count++ >= FILES_NAMED_MAX)
        return;

    st_buf_printf(&files->names, "%s%s", files->count > 1 ? ", " : "", path);
    if (reason != NULL)
        st_buf_printf(&files->names, " (%s)", reason);
}

/* Releases the names. "": there are none. */
static const char *sentence_about(struct action_call *call, struct named_files *files,
                                  const char *before, const char *after)
{
    ST_AUTO(st_buf_release) struct st_buf names = files->names;
    if (files->count > FILES_NAMED_MAX)
        st_buf_printf(&names, " and %zu more", files->count - FILES_NAMED_MAX);
    if (names.n == 0)
        return "";
    return action_format(call, "%s: %s%s", before, say_cut(names.p, names.n, SAY_CUT_MAX).text,
                         after);
}

static const char *stranded_note(struct action_call *call, const char *task)
{
    struct stranded_files all = {.left_out.names = st_buf_new(), .uncommitted.names = st_buf_new()};
    (void)st_stranded_work_each(call->s, task, name_stranded, &all); /* it is only advice */

    const char *left_out =
        sentence_about(call, &all.left_out, "not shared, so agents elsewhere do not get them",
                       "; `strata track` says how to share them");
    const char *uncommitted =
        sentence_about(call, &all.uncommitted, "not committed, so later tasks do not get them", "");
    if (left_out[0] != '\0' && uncommitted[0] != '\0')
        return action_format(call, "%s. Also %s", left_out, uncommitted);

    const char *note = left_out[0] != '\0' ? left_out : uncommitted;
    return note[0] != '\0' ? note : NULL;
}

const char *landing_uncommitted_note(struct action_call *call, const strata_task_end *end)
{
    st_unfinished_files_tell(call->s);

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

    return stranded_note(call, end->id);
}

const char *landing_outlook(strata *s)
{
    struct st_lander lander;
    if (st_lander_get(s, &lander) != STRATA_OK || lander.runs)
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
    struct st_lander lander;
    return st_lander_get(s, &lander) == STRATA_OK && lander.runs && strcmp(lander.task, id) == 0 &&
           strcmp(lander.step, "moving") == 0;
}

const char *landing_code_stays(struct action_call *call, const char *id)
{
    /* A lander may have been killed just after it has moved the target. */
    (void)st_landing_note_move(call->s, id);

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
    struct st_landing_request request;
    if (st_landing_request_get(call->s, id, &request) != STRATA_OK)
        return;

    if (request.address[0] != '\0' && request.state <= ST_PULL_REQUEST_CHANGES)
        action_note(call, "Strata does not close its pull request, so that can still be merged: %s",
                    request.address);
}

const char *landing_open_notice(struct action_call *call, const char *id,
                                struct st_landing_request *request)
{
    ST_AUTO(st_buf_release) struct st_buf notice = st_buf_new();
    bool is_read = st_landing_request_get(call->s, id, request) == STRATA_OK &&
                   st_request_open_notice(call->s, request, &notice) == STRATA_OK;
    return is_read && notice.n > 0 ? action_format(call, "%s", notice.p) : NULL;
}

const char *landing_reason_with_notice(struct action_call *call, const char *id, const char *reason)
{
    struct st_landing_request request;
    const char *notice = landing_open_notice(call, id, &request);
    if (notice == NULL)
        return reason;
    return action_format(call, "%s\nFrom %s: %s",
                         reason != NULL ? reason : "Its pull request needs changes.",
                         request.address, notice);
}
