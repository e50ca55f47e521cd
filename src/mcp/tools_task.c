/* tools_task.c - add, next, update, plan. */
#include "mcp/tools.h"

#include "output/idle_advice.h"
#include "output/task_output.h"

#include <string.h>

const struct mcp_field add_input[] = {
    {"title", .type = MCP_STRING},
    {"after", MCP_ARRAY, .optional = true, .about = "tasks to be done before"},
    {"for", MCP_STRING, .optional = true, .about = "agent; default: any"},
    {"channel", MCP_STRING, .optional = true, .about = "queue"},
    {"priority", MCP_INTEGER, .optional = true, .max = 4, .about = "0 is first"},
    {"data", MCP_STRING, .optional = true, .about = "what else its worker has to know"},
    {"key", MCP_STRING, .optional = true, .about = "adding it twice gives the first task"},
    {"parent", MCP_STRING, .optional = true},
    {"group", MCP_BOOLEAN, .optional = true},
    {"review", MCP_BOOLEAN, .optional = true},
    {"attempts", MCP_INTEGER, .optional = true},
    {"timeout_ms", MCP_INTEGER, .optional = true},
    {"at_once", MCP_INTEGER, .optional = true},
    {"agent", MCP_STRING, .optional = true, .about = "your name"},
    {0},
};
static const char *const ways[] = {"more", "ahead", "take_over", "or_message", NULL};
const struct mcp_field next_input[] = {
    {"id", MCP_STRING, .optional = true},
    {"how", MCP_STRING, .optional = true, .choices = ways},
    {"channel", MCP_STRING, .optional = true},
    {"wait_ms", MCP_INTEGER, .optional = true, .max = MCP_WAIT_MS_MAX,
     .about = "wait for one if none is ready"},
    {"agent", MCP_STRING, .optional = true, .about = "your name"},
    {0},
};
static const char *const actions[] = {"checkpoint", "done", "fail", "retry", "release", NULL};
const struct mcp_field update_input[] = {
    {"id", .type = MCP_STRING},
    {"action", MCP_STRING, .choices = actions,
     .about = "fail: final; retry: failed, but try again; release: not tried"},
    {"text", MCP_STRING, .optional = true, .about = "progress, result or reason"},
    {"agent", MCP_STRING, .optional = true, .about = "your name"},
    {0},
};
static const char *const changes[] = {"comment", "accept", "reject", "handoff",
                                      "assign",  "reopen", "cancel", NULL};
const struct mcp_field plan_input[] = {
    {"id", .type = MCP_STRING},
    {"action", MCP_STRING, .choices = changes},
    {"text", MCP_STRING, .optional = true},
    {"for", MCP_STRING, .optional = true},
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

/* --- add -------------------------------------------------------------------------------------- */

static uint64_t number_of(struct mcp_call *call, const char *name)
{
    return (uint64_t)json_integer_value(mcp_argument(call, name));
}

int tool_add(struct mcp_call *call)
{
    const char *after[STRATA_AFTER_MAX];
    const json_t *list = mcp_argument(call, "after");
    const json_t *data = mcp_argument(call, "data");
    const json_t *priority = mcp_argument(call, "priority");
    char id[STRATA_TASK_SIZE];
    bool existed = false;
    if (json_array_size(list) > STRATA_AFTER_MAX)
        return mcp_refuse(call, "add: after has more than %d tasks. Nothing was done.",
                          STRATA_AFTER_MAX);
    for (size_t i = 0; i < json_array_size(list); i++)
        after[i] = json_string_value(json_array_get(list, i));
    strata_task_new task = {
        .size = sizeof task,
        .title = mcp_text(call, "title"),
        .channel = mcp_text(call, "channel"),
        .agent = mcp_text(call, "for"),
        .key = mcp_text(call, "key"),
        .priority =
            json_is_integer(priority) ? (int)json_integer_value(priority) : STRATA_PRIORITY_NONE,
        .data = json_string_value(data),
        .data_size = json_string_length(data),
        .after = after,
        .after_count = json_array_size(list),
        .parent = mcp_text(call, "parent"),
        .group = json_is_true(mcp_argument(call, "group")),
        .rules = {.review = json_is_true(mcp_argument(call, "review")) ? STRATA_YES : 0,
                  .attempts = number_of(call, "attempts"),
                  .timeout_ms = number_of(call, "timeout_ms"),
                  .at_once = number_of(call, "at_once")},
    };
    int code = strata_task_add(call->agent->s, &task, 0, id, &existed);
    if (code != STRATA_OK)
        return code;
    (void)fprintf(mcp_say(call),
                  existed ? "Task %s was added before." : "Task %s is added, for %s.", id,
                  task.agent != NULL ? task.agent : "any agent");
    call->structured = json_pack("{s:s}", "id", id);
    return MCP_DONE;
}

/* --- next ------------------------------------------------------------------------------------- */

void tool_put_task(FILE *f, const strata_task *t)
{
    (void)fprintf(f, "Task %s (%s, P%d): ", t->id, t->state, t->priority);
    out_put_text(f, t->title, strlen(t->title), 0);
    if (t->data_size > 0)
        (void)fprintf(f, "\nData: %s", t->data);
    if (t->checkpoint_size > 0)
        (void)fprintf(f, "\nLast checkpoint, go on from here: %s", t->checkpoint);
    if (t->result_size > 0)
        (void)fprintf(f, "\nResult: %s", t->result);
    (void)fputc('\n', f);
}

static bool is_way(struct mcp_call *call, const char *way)
{
    const char *how = mcp_text(call, "how");
    return how != NULL && strcmp(how, way) == 0;
}

/* A claim ends with this process, and the agent's calls renew it (renewals.c). */
static int take(struct mcp_call *call, int *news, strata_task_taken *taken)
{
    struct mcp_agent *a = call->agent;
    const char *id = mcp_text(call, "id");
    unsigned flags = (is_way(call, "ahead") ? STRATA_CLAIM_AHEAD : 0U) |
                     (is_way(call, "take_over") ? STRATA_CLAIM_TAKE_OVER : 0U);
    strata_task_query q = {.size = sizeof q,
                           .channel = mcp_text(call, "channel"),
                           .agent = a->name,
                           .flags = is_way(call, "more") ? 0 : STRATA_QUERY_ONE};
    if (!mcp_agent_run(a))
        return strata_last_error(a->s)->code;
    if (id != NULL)
        return strata_task_claim_as(a->s, id, flags, 0, a->run, taken);
    if (is_way(call, "or_message"))
        return strata_wait(a->s, &q, 0, 0, a->run, news, taken);
    return strata_task_next(a->s, &q, 0, 0, a->run, NULL, taken);
}

static int say_taken(struct mcp_call *call, int news, const char *id)
{
    strata_task_details d = {.size = sizeof d};
    FILE *f = mcp_say(call);
    int code = strata_task_describe(call->agent->s, id, STRATA_DETAILS_CODE, &d);
    if (code != STRATA_OK)
        return code;
    tool_put_task(f, &d.task);
    out_put_briefing(f, &d, false);
    if (news == STRATA_NEWS_HAND_IN)
        (void)fputs("It no longer waits. Check your work, and hand it in with update (done).", f);
    else if (d.task.waits > 0)
        (void)fputs("You work ahead. Save checkpoints; next (how: or_message) tells you when to "
                    "hand it in.",
                    f);
    else
        (void)fputs(
            "It is yours. Save your progress with update (checkpoint); end with done or fail.", f);
    call->structured = json_pack("{s:s}", "id", id);
    return MCP_DONE;
}

int tool_next(struct mcp_call *call)
{
    strata_task_taken taken = {.token = 0};
    struct mcp_agent *a = call->agent;
    bool named = mcp_text(call, "id") != NULL;
    int news = STRATA_NEWS_TASK;
    char why[600];
    if (a->name[0] == '\0')
        return mcp_refuse(call, "next: give your name in the argument agent.");
    if (!named && (is_way(call, "ahead") || is_way(call, "take_over")))
        return mcp_refuse(call, "next: give the id of the task. Nothing was done.");
    call->wait_ms = number_of(call, "wait_ms");
    int code = take(call, &news, &taken);
    if (code == STRATA_TIMEOUT && taken.id[0] != '\0' && !is_way(call, "or_message")) {
        (void)fprintf(mcp_say(call),
                      "You get one task at a time, and you hold %s. Go on with it, and end it with "
                      "update. To take another: how more.",
                      taken.id);
        return MCP_DONE;
    }
    if (code == STRATA_TIMEOUT && !named && !call->last && call->wait_ms > 0)
        return MCP_WAIT;
    if (code == STRATA_TIMEOUT && !named) {
        out_clean(strata_last_error(a->s)->message, why, sizeof why);
        struct out_advice advice = out_idle_advice(a->s, mcp_text(call, "channel"), OUT_TOOLS);
        (void)fprintf(mcp_say(call), "%s%s%s%s. To wait: wait_ms (at most %d). Or stop.", why,
                      out_bottleneck(a->s).text, advice.text[0] != '\0' ? "; " : "", advice.text,
                      MCP_WAIT_MS_MAX);
        return MCP_DONE;
    }
    if (code != STRATA_OK)
        return code;
    if (taken.token != 0)
        mcp_hold(call->context, a, MCP_HOLD_TASK, taken.id, taken.token, -1);
    return news == STRATA_NEWS_MESSAGE ? tool_inbox(call, NULL) : say_taken(call, news, taken.id);
}

/* --- update ----------------------------------------------------------------------------------- */

/* The session knows its claims by number, so "#57" and "key:57" become that. An unknown key stays,
 * and the library then refuses it. */
static const char *task_number(struct mcp_call *call, char number[STRATA_TASK_SIZE])
{
    const char *id = mcp_text(call, "id");
    strata_task task;
    bool is_key = strncmp(id, "key:", strlen("key:")) == 0;
    if (!is_key || strata_task_get(call->agent->s, id, &task) != STRATA_OK)
        return id[0] == '#' ? id + 1 : id;

    (void)snprintf(number, STRATA_TASK_SIZE, "%s", task.id);
    return number;
}

static void say_effects(struct mcp_call *call, const char *id)
{
    strata_task_details d = {.size = sizeof d};
    if (strata_task_describe(call->agent->s, id, STRATA_DETAILS_EFFECTS, &d) != STRATA_OK)
        return;
    if (d.task.in_review)
        (void)fputs(" The work waits until another agent or a person accepts it. Strata offers it "
                    "to the other agents.",
                    mcp_say(call));
    if (d.effect_count > 0)
        (void)fprintf(mcp_say(call), " Also: %s.", out_effects(&d).text);
}

static int finish(struct mcp_call *call, struct mcp_agent *a, const char *id, uint64_t token,
                  const char *state)
{
    bool accepted = false;
    const json_t *text = mcp_argument(call, "text");
    strata_task_end end = {
        .size = sizeof end,
        .id = id,
        .token = token,
        .state = state,
        .text = json_string_value(text),
        .text_size = json_string_length(text),
    };
    int code = strata_task_finish(a->s, &end, &accepted);
    if (code == STRATA_OK)
        (void)fprintf(mcp_say(call),
                      accepted ? "Task %s: %s. Take the next one with next."
                               : "Task %s: %s is reported, not accepted yet: another copy "
                                 "decides. You have nothing more to do for it.",
                      id, state);
    if (code == STRATA_OK)
        say_effects(call, id);
    return code;
}

static int checkpoint(struct mcp_call *call, struct mcp_agent *a, const char *id, uint64_t token)
{
    const json_t *text = mcp_argument(call, "text");
    int code = strata_task_checkpoint(a->s, id, token, json_string_value(text),
                                      json_string_length(text), 0);
    if (code == STRATA_OK)
        (void)fprintf(mcp_say(call),
                      "Task %s: checkpoint kept. The next agent on this task gets it.", id);
    return code;
}

int tool_update(struct mcp_call *call)
{
    char number[STRATA_TASK_SIZE];
    const char *id = task_number(call, number), *action = mcp_text(call, "action");
    struct mcp_agent *a = call->agent;
    uint64_t token = mcp_held(call->context, a, MCP_HOLD_TASK, id);
    int code;
    if (strcmp(action, "checkpoint") == 0 && mcp_text(call, "text") == NULL)
        return mcp_refuse(call, "update: a checkpoint needs text. Nothing was done.");
    if (strcmp(action, "checkpoint") == 0) {
        code = checkpoint(call, a, id, token);
    } else if (strcmp(action, "release") == 0) {
        code = strata_task_release(a->s, id, token);
        if (code == STRATA_OK)
            (void)fprintf(mcp_say(call), "Task %s is given back.", id);
    } else {
        code = finish(call, a, id, token, strcmp(action, "fail") == 0 ? "failed" : action);
    }
    /* After a refusal, the next renewal finds out whether the claim is lost. */
    if (code == STRATA_OK && strcmp(action, "checkpoint") != 0)
        mcp_let_go(call->context, a, MCP_HOLD_TASK, id);
    return code;
}

/* --- plan ------------------------------------------------------------------------------------- */

static int change(struct mcp_call *call, const char *id, const char *action)
{
    strata *s = call->agent->s;
    const char *text = mcp_text(call, "text"), *agent = mcp_text(call, "for");
    strata_task_change c = {.size = sizeof c,
                            .agent = agent,
                            .priority = STRATA_PRIORITY_NONE,
                            .not_before_ms = UINT64_MAX};
    if (strcmp(action, "handoff") == 0)
        return strata_task_handoff(s, id, agent, text);
    if (strcmp(action, "comment") == 0)
        return strata_task_comment(s, id, text);
    if (strcmp(action, "accept") == 0 || strcmp(action, "reject") == 0)
        return strata_task_review(s, id, strcmp(action, "accept") == 0, NULL, text);
    if (strcmp(action, "reopen") == 0)
        return strata_task_reopen(s, id, text);
    if (strcmp(action, "cancel") == 0) {
        c.state = "cancelled";
        c.reason = text;
    }
    return strata_task_update(s, id, &c, 0);
}

int tool_plan(struct mcp_call *call)
{
    char number[STRATA_TASK_SIZE];
    const char *id = task_number(call, number), *action = mcp_text(call, "action");
    bool handoff = strcmp(action, "handoff") == 0;
    if ((handoff || strcmp(action, "assign") == 0) && mcp_text(call, "for") == NULL)
        return mcp_refuse(call, "plan: name the agent in the argument for. Nothing was done.");
    int code = change(call, id, action);
    if (code != STRATA_OK)
        return code;
    (void)fprintf(mcp_say(call), "Task %s: %s is recorded.", id, action);
    if (strcmp(action, "accept") == 0 || strcmp(action, "cancel") == 0)
        say_effects(call, id);
    if (handoff)
        mcp_let_go(call->context, call->agent, MCP_HOLD_TASK, id);
    return MCP_DONE;
}
