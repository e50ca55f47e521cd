/* checkpoint_release.c - actions on a claimed task: release, handoff, free, renew and checkpoint. */
#include "actions/tasks/task_answers.h"

#include "actions/dispatch/access_token_scope.h"
#include "actions/output/job_instructions.h"
#include "actions/tasks/job_limits.h"

static const struct param param_any_claim = {
    .name = "force",
    .option = "--force",
    .help = "end the claim of another agent",
    .type = PARAM_FLAG,
    .traits = PARAM_OVERRULES,
};
static const struct param param_hold = {
    .name = "hold",
    .option = "--hold",
    .help = "with --force: also put the task on hold, so that no agent takes it again",
    .type = PARAM_FLAG,
    .traits = PARAM_OVERRULES,
};
static const struct param param_ask = {
    .name = "ask",
    .option = "--ask",
    .placeholder = "QUESTION",
    .help = "ask an operator; the task waits for the answer; accepts `-` and @FILE",
    .type = PARAM_TEXT,
};
static const struct param param_handoff_text = {
    .name = "text",
    .placeholder = "TEXT",
    .type = PARAM_TEXT,
};
static const struct param param_holder = {
    .name = "holder",
    .placeholder = "AGENT",
    .type = PARAM_WORD,
    .traits = PARAM_REQUIRED,
};
/* Unlike param_reason, this one has never read `-` or @FILE. */
static const struct param param_why_freed = {
    .name = "reason",
    .option = "--reason",
    .placeholder = "TEXT",
    .help = "the reason, for the record",
    .type = PARAM_WORD,
};
static const struct param param_progress = {
    .name = "data",
    .option = "--data",
    .placeholder = "TEXT",
    .help = "the progress so far, for the agent that continues; accepts `-` and @FILE",
    .type = PARAM_TEXT,
};
static const struct param param_new_term = {
    .name = "term_ms",
    .option = "--term",
    .placeholder = "DURATION",
    .help = "the lease duration from now on; default: the one that the claim has",
    .type = PARAM_DURATION,
    .min = CLAIM_TERM_MS_MIN,
};

/* --- release, checkpoint and renew ------------------------------------------------------------ */

static int answer_briefly(struct action_call *call, int code, const char *said)
{
    if (code != STRATA_OK)
        return code;

    task_answer_of(call)->said = said;
    return action_pack(call, "{s:o}", "seq", out_json_task_name(action_text(call, &param_task)));
}

static void brief_text(struct action_call *call, FILE *f)
{
    (void)f;
    const struct task_answer *answer = call->shown;
    action_say_done(call, NULL, "%s: %s", action_text(call, &param_task), answer->said);
    if (action_is(call, "release") && job_is_caller(call))
        action_say_done(call, NULL, JOB_NOW_END);
}

static int ask_person(struct action_call *call)
{
    if (action_given(call, &param_any_claim))
        return action_usage(call, "give either --ask or --force");

    uint64_t token = action_number(call, &param_task_token, 0);
    int code = strata_task_ask(call->s, action_text(call, &param_task), token,
                               action_text(call, &param_ask));
    return answer_briefly(call, code,
                          "waits for an operator's answer; stop working on it. The next agent on "
                          "this task gets the answer");
}

/* The hold comes first, or a free job would take the task in between. */
static int stop_and_hold(struct action_call *call, const char *id)
{
    strata_task_change change = strata_task_no_change();
    change.state = "blocked";
    int code = strata_task_update(call->s, id, &change, 0);
    if (code != STRATA_OK)
        return code;

    /* The attempt may just have ended. Then the hold is all that was needed. */
    code = strata_task_free(call->s, id);
    return answer_briefly(
        call, code == STRATA_CONFLICT ? STRATA_OK : code,
        "no longer claimed, and on hold; `strata update N --state open` reopens it");
}

static int give_back(struct action_call *call)
{
    if (action_given(call, &param_hold) && !action_given(call, &param_any_claim))
        return action_usage(call, "--hold needs --force");
    if (action_given(call, &param_ask))
        return ask_person(call);

    const char *id = action_text(call, &param_task);
    if (action_given(call, &param_hold))
        return stop_and_hold(call, id);
    if (action_given(call, &param_any_claim))
        return answer_briefly(call, strata_task_free(call->s, id), "no longer claimed");

    int code = strata_task_release(call->s, id, action_number(call, &param_task_token, 0));
    return answer_briefly(call, code, "given back");
}

static int release(struct action_call *call)
{
    return job_run_step(call, JOB_STEP_OF_AUTHOR, give_back);
}

static int save_progress(struct action_call *call)
{
    if (!action_given(call, &param_progress))
        return action_usage(call, "checkpoint needs %s", action_label(call, &param_progress));

    const char *id = action_text(call, &param_task);
    uint64_t token = action_number(call, &param_task_token, 0);
    struct st_str progress = action_value(call, &param_progress)->text;
    int code = strata_task_checkpoint(call->s, id, token, progress.p, progress.n, 0);
    if (code == STRATA_OK)
        task_note_blocking_review(call);
    return answer_briefly(call, code, "checkpoint kept");
}

static int checkpoint(struct action_call *call)
{
    return job_run_step(call, JOB_STEP_OF_AUTHOR, save_progress);
}

static int renew_claim(struct action_call *call)
{
    const char *id = action_text(call, &param_task);
    uint64_t token = action_number(call, &param_task_token, 0);
    uint64_t term_ms = action_number(call, &param_new_term, 0);

    /* A renewal asks only the ledger, which may not know yet that the task was cancelled or timed out. */
    int code = strata_task_check(call->s, id, 0);
    if (code == STRATA_OK)
        code = strata_task_renew(call->s, id, token, term_ms);
    if (code == STRATA_CONFLICT)
        return action_refuse(call, code,
                             "the task is not yours: stop working on it, and undo nothing", "%s",
                             strata_last_error(call->s)->message);
    return answer_briefly(call, code, "renewed");
}

static int renew(struct action_call *call)
{
    return job_run_step(call, JOB_STEP_OF_AUTHOR, renew_claim);
}

/* --- handoff ---------------------------------------------------------------------------------- */

static int hand_over(struct action_call *call)
{
    const char *id = action_text(call, &param_task);
    const char *agent = action_text(call, &param_task_assignee);
    int code = rights_check_own_task(call, id);
    if (code == STRATA_OK)
        code = strata_task_handoff(call->s, id, agent, action_text(call, &param_handoff_text));
    if (code != STRATA_OK)
        return code;

    task_note_unknown_agent(call, agent);
    action_show_notes(call);

    code = task_describe_written(call, id, STRATA_DETAILS_CODE);
    if (code != STRATA_OK || call->out != NULL)
        return code;
    return action_result(call, out_json_task_details(&task_answer_of(call)->details));
}

static int handoff(struct action_call *call)
{
    return job_run_step(call, JOB_STEP_OF_AUTHOR, hand_over);
}

static void handoff_text(struct action_call *call, FILE *f)
{
    const strata_task_details *details = &task_answer_of(call)->details;
    const char *id = details->task.id;
    action_say_done(call, id, "%s is handed over to %s", id, details->task.agent);
    if (job_is_caller(call))
        action_say_done(call, NULL, JOB_NOW_END);
    else if (!call->caller.quiet)
        out_put_briefing(f, details, false, NULL);
}

/* --- free ------------------------------------------------------------------------------------- */

static int free_agent(struct action_call *call)
{
    const char *agent = action_text(call, &param_holder);
    if (rights_check_holder(call, agent) != STRATA_OK)
        return call->error.code;

    strata_freed *freed = action_memory(call, sizeof *freed);
    int code = strata_agent_free(call->s, agent, action_text(call, &param_why_freed), freed);
    if (code != STRATA_OK)
        return action_fail_midway(call, code, (size_t)freed->tasks);

    if (call->out == NULL)
        return action_pack(call, "{s:s,s:I,s:I,s:I}", "agent", agent, "tasks",
                           (json_int_t)freed->tasks, "reservations",
                           (json_int_t)freed->reservations, "locks", (json_int_t)freed->locks);

    call->shown = freed;
    task_note_unknown_agent(call, agent);
    action_show_notes(call);
    return STRATA_OK;
}

static void free_text(struct action_call *call, FILE *f)
{
    (void)f;
    const strata_freed *freed = call->shown;
    action_say_done(call, NULL, "freed from %s: %s, %s, %s", action_text(call, &param_holder),
                    say_count(freed->tasks, "task", "tasks").text,
                    say_count(freed->reservations, "reservation", "reservations").text,
                    say_count(freed->locks, "lock", "locks").text);
}

const struct action claimed_actions[] = {
    {
        .name = "release",
        .params = {&param_task, &param_task_token, &param_any_claim, &param_hold, &param_ask},
        .offered = TO_CLI | TO_MCP | TO_PAGE | TO_HTTP,
        .run = release,
        .text = brief_text,
        .summary = "give a task back, for others to take",
        .details =
            "The holder's reserved files go with the task. If a rule limits the attempts, a "
            "release without a new checkpoint uses one. For a task in review, this gives back "
            "your claim on the review.\n\n"
            "With --ask, the task waits until an operator answers with `strata reply`. That uses "
            "no attempt. The question appears in `strata pending`.\n\n"
            "--force stops an agent of `run` or `work`, and the next one starts immediately. "
            "With --hold, none does until `strata update N --state open`.",
        .examples = {{"strata release 143", "end your claim"},
                     {"strata release 143 --force --hold", "stop a running task, for now"},
                     {"strata release 143 --ask \"Postgres or SQLite?\"",
                      "an operator has to decide"}},
    },
    {
        .name = "handoff",
        .params = {&param_task, &param_task_assignee, &param_handoff_text},
        .offered = TO_CLI | TO_MCP | TO_HTTP,
        .run = handoff,
        .text = handoff_text,
        .summary = "pass your task on to another agent",
        .details =
            "Assigns the task, ends your claim, and sends a message. The agent gets the task from "
            "`next`, with your text, your reserved files and a list of your uncommitted changes. "
            "AGENT@REPLICA names an agent on one replica.",
        .examples = {{"strata handoff 143 bob \"the parser works, tests are missing\"",
                      "bob goes on"}},
    },
    {
        .name = "free",
        .params = {&param_holder, &param_why_freed},
        .offered = TO_CLI | TO_PAGE | TO_HTTP,
        .run = free_agent,
        .text = free_text,
        .summary = "free all tasks, reservations and locks of an agent",
        .details =
            "Use it for an agent that will not come back. A lock stays while its command runs.",
        .examples = {{"strata free claude-2", "other agents can take its work"}},
    },
    {
        .name = "checkpoint",
        .params = {&param_task, &param_task_token, &param_progress},
        .offered = TO_CLI | TO_MCP | TO_HTTP,
        .run = checkpoint,
        .text = brief_text,
        .summary = "save the progress of a task",
        .details = "The next agent that takes the task continues from this checkpoint. If the "
                   "task is no longer yours, the exit code is 3.",
        .examples = {{"strata checkpoint 143 --data @progress.md", "from a file"}},
    },
    {
        .name = "renew",
        .params = {&param_task, &param_task_token, &param_new_term},
        .offered = TO_CLI | TO_HTTP,
        .run = renew,
        .text = brief_text,
        .summary = "renew the lease of a claimed task",
        .details = "Call it a few times in each lease. Exit code 3 means that the claim is lost: "
                   "another agent has the task, or it was released, cancelled or timed out.",
        .examples = {{"strata renew 143 --token $token", "still working on it"}},
    },
    {0},
};
