/* tools_task.c - the tools add, next, update and plan. Each names an action, and words its answer. */
#include "frontends/mcp/tools.h"

#include "actions/dispatch/access_token_scope.h"
#include "actions/output/job_instructions.h"
#include "actions/output/recurring_output.h"
#include "actions/output/summaries/idle_advice.h"
#include "actions/tasks/landing_advice.h"
#include "actions/tasks/task_answers.h"
#include "api/internal/saved_outcomes.h"
#include "engine/core/agent_address.h"
#include "frontends/mcp/actions.h"

#include <string.h>

static const char *const ways[] = {"more", "ahead", "take_over", "or_message", "review", NULL};
const struct mcp_field next_input[] = {
    {"id", MCP_STRING, .optional = true},
    {"how", MCP_STRING, .optional = true, .choices = ways},
    {"channel", MCP_STRING, .optional = true},
    {"wait_ms", MCP_INTEGER, .optional = true, .max = MCP_WAIT_MS_MAX, .about = "if none is ready"},
    {"agent", MCP_STRING, .optional = true, .about = "your name"},
    {0},
};
static const char *const actions[] = {"checkpoint", "done", "fail", "retry", "release", NULL};
const struct mcp_field update_input[] = {
    {"id", .type = MCP_STRING},
    {"action", MCP_STRING, .choices = actions,
     .about = "fail: final; retry: again; release: not tried"},
    {"text", MCP_STRING, .optional = true, .about = "progress, result, reason"},
    {"no_code", MCP_BOOLEAN, .optional = true},
    {"ask", MCP_STRING, .optional = true, .about = "with release: question to an operator"},
    {"agent", MCP_STRING, .optional = true, .about = "your name"},
    {0},
};
static const char *const changes[] = {"comment", "accept", "reject", "handoff",
                                      "assign",  "reopen", "cancel", NULL};
const struct mcp_field plan_input[] = {
    {"id", .type = MCP_STRING},
    {"action", MCP_STRING, .choices = changes},
    {"text", MCP_STRING, .optional = true},
    {"for", MCP_STRING, .optional = true, .may_be_empty = true},
    {"agent", MCP_STRING, .optional = true, .about = "your name"},
    {0},
};
const struct mcp_field answer_output[] = {{"answer", .type = MCP_STRING}, {0}};
const struct mcp_field id_output[] = {
    {"answer", .type = MCP_STRING},
    {"id", .type = MCP_STRING},
    {0},
};
const struct mcp_field next_output[] = {
    {"answer", .type = MCP_STRING},
    {"id", MCP_STRING, .optional = true},
    {0},
};

static bool argument_is(const struct mcp_call *call, const char *name, const char *word)
{
    const char *text = mcp_text(call, name);
    return text != NULL && strcmp(text, word) == 0;
}

/* For a value that the tool chooses itself. Takes the value. */
static void give(struct action_call *action, const char *param, json_t *value)
{
    ST_ASSERT(!json_is_string(value)); /* the action would borrow it */
    action_give_json(action, param, value);
    json_decref(value);
}

/* --- add -------------------------------------------------------------------------------------- */

/* The arguments whose order and wording are tuned by hand. tool_add_complete_input() does the rest. */
struct mcp_field add_input[ACTION_PARAMS_MAX + 2] = {
    {"title", .type = MCP_STRING},
    {"after", MCP_ARRAY, .optional = true, .about = "tasks to do before"},
    {"for", MCP_STRING, .optional = true, .about = "agent; default: any"},
    {"channel", MCP_STRING, .optional = true, .about = "queue"},
    {"priority", MCP_INTEGER, .optional = true, .about = "0 is first"},
    {"data", MCP_STRING, .optional = true, .about = "details for its worker"},
    {"key", MCP_STRING, .optional = true, .about = "a retry gives the first task"},
    {"parent", MCP_STRING, .optional = true},
    {"group", MCP_BOOLEAN, .optional = true},
    {"review", MCP_BOOLEAN, .optional = true},
    {"attempts", MCP_INTEGER, .optional = true},
    {"timeout_ms", MCP_INTEGER, .optional = true},
    {"at_once", MCP_INTEGER, .optional = true},
    {"agent", MCP_STRING, .optional = true, .about = "your name"},
};

static enum mcp_type type_of(const strata_task_field *field)
{
    switch (field->type) {
    case STRATA_FIELD_NUMBER:
    case STRATA_FIELD_DURATION:
        return MCP_INTEGER;
    case STRATA_FIELD_FLAG:
    case STRATA_FIELD_YES_NO:
        return MCP_BOOLEAN;
    default:
        return MCP_STRING;
    }
}

/* The argument of that name, or else the free place behind the last one. */
static struct mcp_field *add_argument_named(const char *name)
{
    struct mcp_field *argument = add_input;
    while (argument->name != NULL && strcmp(argument->name, name) != 0)
        argument++;

    ST_ASSERT(argument <= &add_input[ACTION_PARAMS_MAX]);
    return argument;
}

void tool_add_complete_input(void)
{
    const unsigned plain = STRATA_FIELD_PLAIN | STRATA_FIELD_ON_ADD;
    for (size_t i = 0; strata_task_field_at(i) != NULL; i++) {
        const strata_task_field *field = strata_task_field_at(i);
        struct mcp_field *argument = add_argument_named(field->name);

        bool is_missing = argument->name == NULL && (field->flags & plain) == plain;
        if (is_missing)
            *argument = (struct mcp_field){field->name, type_of(field), .optional = true};
        if (argument->type == MCP_INTEGER)
            argument->max = (long long)field->max;
    }
}

int tool_add(struct mcp_call *call)
{
    ST_AUTO(action_release) struct action_call action;
    mcp_action_begin(call, "add", &action);
    for (const struct mcp_field *argument = add_input; argument->name != NULL; argument++)
        mcp_pass(call, argument->name, &action, argument->name);
    if (mcp_action_run(call, &action) != MCP_DONE)
        return MCP_REFUSED;

    const char *id = action.shown;
    const char *agent = mcp_text(call, "for");
    if (json_is_true(json_object_get(action.result, "existed")))
        (void)fprintf(mcp_say(call), "Task %s was added before.", id);
    else
        (void)fprintf(mcp_say(call), "Task %s is added, for %s.", id,
                      agent != NULL ? agent : "any agent");

    strata_task rule;
    bool recurs = mcp_text(call, "every") != NULL &&
                  strata_recurring_get(call->agent->s, id, &rule) == STRATA_OK;
    if (recurs && out_next_times(&rule).text[0] != '\0')
        (void)fprintf(mcp_say(call), " Next times: %s.", out_next_times(&rule).text);

    call->structured = json_pack("{s:s}", "id", id);
    return MCP_DONE;
}

/* --- next ------------------------------------------------------------------------------------- */

static void put_checkpoint(FILE *f, const strata_task_details *d)
{
    if (d->task.checkpoint_size == 0)
        return;

    (void)fprintf(f, "\n%s: %s\nSaved by: ",
                  d->result_is_newer ? "Checkpoint before that result"
                                     : "Last checkpoint, go on from here",
                  d->task.checkpoint);
    out_put_checkpoint_origin(f, d);
}

void tool_put_task(FILE *f, const strata_task_details *d)
{
    const strata_task *t = &d->task;
    (void)fprintf(f, "Task %s (%s, P%d): ", t->id, t->state, t->priority);
    out_put_text(f, t->title, strlen(t->title), 0);
    if (t->data_size > 0)
        (void)fprintf(f, "\nData: %s", t->data);
    if (!d->result_is_newer)
        put_checkpoint(f, d);
    if (t->result_size > 0)
        (void)fprintf(f, "\nResult: %s", t->result);
    if (d->result_is_newer)
        put_checkpoint(f, d);
    (void)fputc('\n', f);
}

static void begin_taking(struct mcp_call *call, struct action_call *action)
{
    if (mcp_text(call, "id") != NULL) {
        mcp_action_begin(call, "claim", action);
        mcp_pass(call, "id", action, "id");
        give(action, "ahead", json_boolean(argument_is(call, "how", "ahead")));
        give(action, "take_over", json_boolean(argument_is(call, "how", "take_over")));
        give(action, "review", json_boolean(argument_is(call, "how", "review")));
        return;
    }

    mcp_action_begin(call, argument_is(call, "how", "or_message") ? "wait" : "next", action);
    mcp_pass(call, "channel", action, "channel");
    give(action, "more", json_boolean(argument_is(call, "how", "more")));

    /* The server must not block. So the action looks once, and the server repeats the call. */
    uint64_t wait_ms = action->caller.never_sleeps ? call->wait_ms : 0;
    give(action, "wait_ms", json_integer((json_int_t)wait_ms));
}

static const char *next_step(const struct task_answer *answer)
{
    if (answer->news == STRATA_NEWS_HAND_IN)
        return "It no longer waits. Check your work, and submit it with update (done).";
    if (answer->news == STRATA_NEWS_REVIEW)
        return "Review this work of another agent: plan (accept), or plan (reject) with text. To "
               "leave it to others: update (release), then next without how.";
    if (answer->details.task.waits > 0)
        return "You work ahead. Save checkpoints; next (how: or_message) tells you when to submit "
               "it.";
    return "It is yours. Save your progress with update (checkpoint); end with done or fail.";
}

static int say_taken(struct mcp_call *call, const struct task_answer *answer)
{
    FILE *f = mcp_say(call);
    tool_put_task(f, &answer->details);
    out_put_briefing(f, &answer->details, false, NULL);
    (void)fputs(next_step(answer), f);

    call->structured = json_pack("{s:s}", "id", answer->taken.id);
    return MCP_DONE;
}

static int say_idle(struct mcp_call *call, const struct action_call *action)
{
    char why[ACTION_MESSAGE_SIZE];
    (void)fputs(out_clean(action->error.message, why, sizeof why), mcp_say(call));

    /* The bottleneck may be a task of any channel. */
    if (rights_span_channels(action)) {
        strata *s = call->agent->s;
        strata_task_query query = {.size = sizeof query, .channel = mcp_text(call, "channel")};
        struct out_advice advice = out_idle_advice(s, &query, OUT_TOOLS);
        (void)fprintf(mcp_say(call), "%s%s%s", out_bottleneck(s).text,
                      advice.text[0] != '\0' ? "; " : "", advice.text);
    }

    (void)fprintf(mcp_say(call), ". To wait: wait_ms (at most %d). Or stop.", MCP_WAIT_MS_MAX);
    return MCP_DONE;
}

/* As in strata_wait(), which sees only one look of this wait. */
static bool last_task_has_ended(struct mcp_call *call)
{
    if (!argument_is(call, "how", "or_message"))
        return false;

    strata_task_query query = {.size = sizeof query, .channel = mcp_text(call, "channel")};
    bool had_open = call->saw_open_task;
    call->saw_open_task = strata_task_any_open(call->agent->s, &query);
    return had_open && !call->saw_open_task;
}

static bool goes_on_waiting(struct mcp_call *call, const struct action_call *action)
{
    const struct mcp_remote *remote = mcp_remote_of(call);
    if (remote != NULL)
        return action->awaited.left_ms > 0 && remote->begin_wait(remote->arg, &action->awaited);
    return call->wait_ms > 0 && !call->last && !last_task_has_ended(call);
}

/* That no task is free is an ordinary answer for a tool, and no error. */
static int answer_no_task(struct mcp_call *call, struct action_call *action)
{
    const char *held = task_answer_of(action)->taken.id;
    bool asks_again = held[0] != '\0' && !argument_is(call, "how", "or_message");
    if (asks_again && st_task_waits_for_remote(action->s, held)) {
        (void)fprintf(
            mcp_say(call),
            "Your outcome of task %s is saved, and waits for the remote. You have nothing "
            "more to do for it. Call next again later.",
            held);
        return MCP_DONE;
    }
    if (asks_again && tool_caller_is_nameless(call)) {
        (void)fprintf(mcp_say(call), "Task %s is taken, perhaps by another session. ", held);
        tool_offer_name(call);
        (void)fputs(" Then call next again. If the task is yours, go on with it.", mcp_say(call));
        return MCP_DONE;
    }
    if (asks_again) {
        (void)fprintf(mcp_say(call),
                      "You get one task at a time, and you have claimed %s. Go on with it, and end "
                      "it with update. To take another: how more.",
                      held);
        return MCP_DONE;
    }

    if (action_is(action, "claim"))
        return mcp_action_refuse(call, action);
    return goes_on_waiting(call, action) ? MCP_WAIT : say_idle(call, action);
}

/* OpenClaw closes the server after a turn, and a run may have a further one. So the claims of such a
 * run end with the run itself, as those of its commands do. */
static bool outlives_server(const struct mcp_agent *a)
{
    return strcmp(st_agent_address(a->name).text, a->name) != 0;
}

int tool_next(struct mcp_call *call)
{
    struct mcp_agent *a = call->agent;
    bool needs_id = argument_is(call, "how", "ahead") || argument_is(call, "how", "take_over") ||
                    argument_is(call, "how", "review");
    if (a->name[0] == '\0')
        return mcp_refuse(call, "next: give your name in the argument agent.");
    if (needs_id && mcp_text(call, "id") == NULL)
        return mcp_refuse(call, "next: give the id of the task. Nothing was done.");
    call->wait_ms = (uint64_t)json_integer_value(mcp_argument(call, "wait_ms"));

    /* With a run, a claim ends with this process, and the agent's calls renew it (renewals.c). */
    bool server_holds = mcp_remote_of(call) == NULL && !outlives_server(a);
    if (server_holds && !mcp_agent_run(a))
        return strata_last_error(a->s)->code;

    ST_AUTO(action_release) struct action_call action;
    begin_taking(call, &action);
    int code = action_run(&action);
    if (code == STRATA_TIMEOUT)
        return answer_no_task(call, &action);

    /* The claim also holds if the task could not be read afterwards. */
    const struct task_answer *answer = task_answer_of(&action);
    bool holds_task = answer->taken.token != 0 && answer->news != STRATA_NEWS_REVIEW;
    if (server_holds && action.wrote && holds_task)
        mcp_hold(call->context, a, MCP_HOLD_TASK, answer->taken.id, answer->taken.token, -1);
    if (code != STRATA_OK)
        return mcp_action_refuse(call, &action);

    /* An agent marks messages as read with the tool message, so this does not. */
    if (answer->news == STRATA_NEWS_MESSAGE)
        return tool_inbox(call, NULL);
    return say_taken(call, answer);
}

/* --- update and plan -------------------------------------------------------------------------- */

/* One choice of the argument `action`. */
struct task_step {
    const char *word;
    const char *action;
    const char *text_param; /* takes the argument `text`; NULL: none does */
    const char *said;       /* of an end */
};

static const struct task_step steps[] = {
    {.word = "checkpoint", .action = "checkpoint", .text_param = "data"},
    {.word = "done", .action = "done", .text_param = "result", .said = "done"},
    {.word = "fail", .action = "fail", .text_param = "reason", .said = "failed"},
    {.word = "retry", .action = "fail", .text_param = "reason", .said = "retry"},
    {.word = "release", .action = "release"},
    {.word = "comment", .action = "comment", .text_param = "text"},
    {.word = "accept", .action = "accept", .text_param = "text"},
    {.word = "reject", .action = "reject", .text_param = "text"},
    {.word = "handoff", .action = "handoff", .text_param = "text"},
    {.word = "assign", .action = "assign"},
    {.word = "reopen", .action = "reopen", .text_param = "reason"},
    {.word = "cancel", .action = "cancel", .text_param = "reason"},
};

/* The schema has checked the word, so it is in the table. */
static const struct task_step *step_of(const struct mcp_call *call)
{
    size_t i = 0;
    while (!argument_is(call, "action", steps[i].word)) {
        i++;
        ST_ASSERT(i < sizeof steps / sizeof steps[0]);
    }
    return &steps[i];
}

/* An empty name takes a task from its agent. So it is meant only in an assignment. */
static bool names_agent(const struct mcp_call *call)
{
    bool is_filler = argument_is(call, "for", "") && !argument_is(call, "action", "assign");
    return mcp_text(call, "for") != NULL && !is_filler;
}

/* Returns the number of the task, by which the session knows its claims. */
static const char *begin_step(struct mcp_call *call, const struct task_step *step,
                              struct action_call *action)
{
    mcp_action_begin(call, step->action, action);
    mcp_pass(call, "id", action, "id");
    if (step->text_param != NULL)
        mcp_pass(call, "text", action, step->text_param);
    if (names_agent(call))
        mcp_pass(call, "for", action, "for");
    return action_task_number(action, mcp_text(call, "id"));
}

static bool is_agent_of_run(const struct mcp_call *call)
{
    struct st_job_note job;
    return job_of_caller(call->agent->s, call->agent->name, &job);
}

static void say_effects(struct mcp_call *call, const strata_task_details *details)
{
    if (details->task.in_review)
        (void)fputs(" The work waits until another agent or an operator accepts it. Strata offers "
                    "it to the other agents.",
                    mcp_say(call));
    if (strata_task_is_landing(&details->task))
        (void)fprintf(mcp_say(call), " It is landing: %s.", landing_outlook(call->agent->s));
    if (details->effect_count > 0)
        (void)fprintf(mcp_say(call), " Also: %s.", out_effects(details).text);
}

static void say_ended(struct mcp_call *call, const char *id, const char *said,
                      const struct task_answer *answer)
{
    if (is_agent_of_run(call)) {
        (void)fprintf(mcp_say(call), "Task %s: %s is recorded.", id, said);
        return;
    }

    if (answer->reported)
        (void)fprintf(mcp_say(call),
                      "Task %s: %s is reported, not accepted yet: that is up to the coordinator "
                      "replica. You have nothing more to do for it.",
                      id, said);
    else if (strata_task_is_landing(&answer->details.task))
        (void)fprintf(mcp_say(call), "Task %s is submitted. Take the next one with next.", id);
    else
        (void)fprintf(mcp_say(call), "Task %s: %s. Take the next one with next.", id, said);
    say_effects(call, &answer->details);
}

int tool_update(struct mcp_call *call)
{
    bool keeps_claim = argument_is(call, "action", "checkpoint");
    if (keeps_claim && mcp_text(call, "text") == NULL)
        return mcp_refuse(call, "update: a checkpoint needs text. Nothing was done.");

    bool asks = mcp_text(call, "ask") != NULL;
    if (asks && !argument_is(call, "action", "release"))
        return mcp_refuse(call, "update: ask goes with the action release. Nothing was done.");

    const struct task_step *step = step_of(call);
    ST_AUTO(action_release) struct action_call action;
    const char *id = begin_step(call, step, &action);
    uint64_t token = mcp_held(call->context, call->agent, MCP_HOLD_TASK, id);
    if (token != 0)
        give(&action, "token", json_integer((json_int_t)token));
    if (asks)
        mcp_pass(call, "ask", &action, "ask");
    if (argument_is(call, "action", "retry"))
        give(&action, "retry_in_ms", json_integer(0));
    if (action_is(&action, "done"))
        mcp_pass(call, "no_code", &action, "no_code");

    /* After a refusal, the next renewal finds out whether the claim is lost. */
    if (mcp_action_run(call, &action) != MCP_DONE)
        return MCP_REFUSED;
    if (!keeps_claim)
        mcp_let_go(call->context, call->agent, MCP_HOLD_TASK, id);

    if (keeps_claim)
        (void)fprintf(mcp_say(call),
                      "Task %s: checkpoint kept. The next agent on this task gets it.", id);
    else if (asks)
        (void)fprintf(mcp_say(call),
                      "Task %s waits for an operator's answer. Stop working on it; the next agent "
                      "on this task gets the answer.",
                      id);
    else if (action_is(&action, "release"))
        (void)fprintf(mcp_say(call), "Task %s is given back.", id);
    else
        say_ended(call, id, step->said, task_answer_of(&action));

    if (!keeps_claim && is_agent_of_run(call))
        (void)fputs(" " JOB_NOW_END, mcp_say(call));
    return MCP_DONE;
}

int tool_plan(struct mcp_call *call)
{
    const struct task_step *step = step_of(call);
    ST_AUTO(action_release) struct action_call action;
    const char *id = begin_step(call, step, &action);

    bool hands_off = action_is(&action, "handoff");
    bool needs_agent = hands_off || action_is(&action, "assign");
    if (needs_agent && !names_agent(call))
        return mcp_refuse(call, "plan: name the agent in the argument for. Nothing was done.");

    /* Without a text, `comment` would list the comments, and `reject` would advise a command. */
    bool needs_text = action_is(&action, "comment") || action_is(&action, "reject");
    if (needs_text && mcp_text(call, "text") == NULL)
        return mcp_refuse(call, "plan: %s needs text. Nothing was done.", step->word);

    if (mcp_action_run(call, &action) != MCP_DONE)
        return MCP_REFUSED;
    if (hands_off)
        mcp_let_go(call->context, call->agent, MCP_HOLD_TASK, id);

    (void)fprintf(mcp_say(call), "Task %s: %s is recorded.", id, step->word);
    bool accepts = action_is(&action, "accept");
    if (is_agent_of_run(call)) {
        if (accepts || hands_off || action_is(&action, "reject"))
            (void)fputs(" " JOB_NOW_END, mcp_say(call));
    } else if (accepts || action_is(&action, "cancel")) {
        say_effects(call, &task_answer_of(&action)->details);
    }
    return MCP_DONE;
}
