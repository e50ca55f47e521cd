/* reopen_assign.c - the actions that say who works on a task next: reopen and assign.
 * Also keep, which says which task a key stands for. */
#include "actions/tasks/landing_advice.h"
#include "actions/tasks/task_answers.h"
#include "api/internal/front_landing.h"

static const struct param param_fresh = {
    .name = "fresh",
    .option = "--fresh",
    .help = "start from nothing: without the earlier worktree, commits and checkpoint",
    .type = PARAM_FLAG,
};

static int reopen(struct action_call *call)
{
    strata_task_change change = strata_task_no_change();
    change.reopen = true;
    change.agent = action_text(call, &param_task_for);
    change.comment = action_text(call, &param_reason);

    const char *id = action_text(call, &param_task);
    change.comment = landing_reason_with_notice(call, id, change.comment);
    const char *stays = landing_code_stays(call, id);
    unsigned flags = action_given(call, &param_fresh) ? ST_UPDATE_FRESH : 0;
    int code = strata_task_update(call->s, id, &change, flags);
    if (code == STRATA_OK && stays != NULL)
        action_note(call, "%s", stays);
    return task_answer_changed(call, code, NULL);
}

static int assign(struct action_call *call)
{
    const char *agent = action_text(call, &param_task_assignee);
    strata_task_change change = strata_task_no_change();
    change.agent = agent;

    const char *id = action_text(call, &param_task);
    int code = strata_task_update(call->s, id, &change, action_write_flags(call));
    if (code != STRATA_OK)
        return code;

    task_note_unknown_agent(call, agent);
    const char *said = action_format(call, "is for %s", agent[0] != '\0' ? agent : "any agent");
    code = task_answer_changed(call, STRATA_OK, said);
    if (code != STRATA_OK)
        return code;

    const strata_task *t = &task_answer_of(call)->details.task;
    bool another_holds_it = t->token != 0 && strcmp(t->holder, agent) != 0;
    if (another_holds_it)
        action_note(call, "%s still holds it; `strata release %s --force` ends that claim",
                    out_holder(t->holder), t->id);
    return STRATA_OK;
}

static int keep(struct action_call *call)
{
    int code = strata_task_keep(call->s, action_text(call, &param_task));
    return task_answer_changed(call, code, "is the task that its key names");
}

const struct action reopen_assign_actions[] = {
    {
        .name = "reopen",
        .params = {&param_task, &param_task_for, &param_reason, &param_fresh},
        .offered = TO_CLI | TO_MCP | TO_PAGE | TO_HTTP,
        .needs = RIGHT_TASKS,
        .repeats_for_tasks = true,
        .run = reopen,
        .text = task_changed_text,
        .summary = "open a finished task again",
        .details = "The task gets all its attempts again. The reason becomes a comment. Landed "
                   "code stays on the target branch; `strata undo` reverts it.\n\n"
                   "The next agent of `strata run` continues the earlier work. With --fresh, it "
                   "gets a new worktree from the target branch, on any machine.",
        .examples = {{"strata reopen 143", "it was not done after all"},
                     {"strata reopen 143 --for bob", "let bob try"},
                     {"strata reopen 143 --fresh", "the earlier work is of no use"}},
    },
    {
        .name = "assign",
        .params = {&param_task, &param_task_assignee},
        .offered = TO_CLI | TO_MCP | TO_PAGE | TO_HTTP,
        .needs = RIGHT_TASKS,
        .run = assign,
        .text = task_changed_text,
        .summary = "keep a task for one agent",
        .details = "`next` gives the task only to that agent. A claim on it stays. To pass your "
                   "own task on, "
                   "use `handoff`.",
        .examples = {{"strata assign 143 bob", "for bob"},
                     {"strata assign 143 \"\"", "for any agent"}},
    },
    {
        .name = "keep",
        .params = {&param_task},
        .offered = TO_CLI | TO_PAGE,
        .run = keep,
        .text = task_changed_text,
        .summary = "choose among the tasks that two replicas added with one key",
        .details = "Tasks with the same key and title become one task by themselves. `strata "
                   "pending` asks you to choose if work began on both, or if their titles "
                   "differ. This command settles it.\n\n"
                   "If work began on both, lists and dependencies go by this task; `strata show` "
                   "still has the result of the other. If the titles differ, both tasks stay, "
                   "and the key names this one.",
        .examples = {{"strata keep 143", "this result counts"}},
    },
    {0},
};
