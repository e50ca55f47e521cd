/* actions.c - see actions.h. */
#include "frontends/mcp/actions.h"

#include "actions/table.h"

/* Entries of a listing unless a tool is asked for more: about as many as a model can use. */
#define LIMIT_DEFAULT 20

void mcp_action_begin(struct mcp_call *call, const char *name, struct action_call *action)
{
    const struct mcp_agent *agent = call->agent;
    const struct mcp_session *session = call->context;
    struct action_caller caller = {
        .agent = agent->name[0] != '\0' ? agent->name : NULL,
        .is_known_agent = true,
        .dir = session->tree,
        .interface = OUT_TOOLS,
        .run = agent->run,
    };
    if (session->remote != NULL)
        caller = session->remote->caller;

    const struct action *row = action_find(name, TO_MCP);
    ST_ASSERT(row != NULL);
    action_begin(action, row, &caller);
    action->s = agent->s;
    action->limit_default = LIMIT_DEFAULT;
}

void mcp_pass(const struct mcp_call *call, const char *argument, struct action_call *action,
              const char *param)
{
    if (action->error.code != STRATA_OK)
        return;
    for (size_t i = 0; i < action->param_count; i++)
        if (strcmp(action->params[i]->name, param) == 0)
            action_give_json(action, param, mcp_argument(call, argument));

    /* The message names the action's parameter, which the tool calls something else. */
    if (action->error.code != STRATA_OK && strcmp(argument, param) != 0) {
        const char *named = action_format(action, "%s: %s", argument, action->error.message);
        (void)snprintf(action->error.message, sizeof action->error.message, "%s", named);
    }
}

/* --- errors ----------------------------------------------------------------------------------- */

/* What an agent with tools has in place of the action that a hint recommends. */
static const struct {
    const char *action, *here;
} counterparts[] = {
    {"show", "the resource strata://task/N"},
    {"list", "the resource strata://tasks/ready"},
    {"agent list", "the resource strata://board"},
    {"pending", "the resource strata://pending"},
    {"claim", "the tool next"},
    {"next", "the tool next"},
    {"wait", "the tool next, with how or_message"},
    {"done", "the tool update"},
    {"release", "the tool update"},
    {"accept", "the tool plan"},
    {"reopen", "the tool plan"},
    {"inbox", "the tool message"},
    {"send", "the tool message"},
};

static const char *counterpart_of(const char *action)
{
    for (size_t i = 0; i < sizeof counterparts / sizeof counterparts[0]; i++)
        if (strcmp(action, counterparts[i].action) == 0)
            return counterparts[i].here;
    return NULL;
}

static void put_hint(FILE *f, const struct action_error *error)
{
    /* The library's hint recommends the MCP tools, which this agent already uses. */
    if (error->code == STRATA_READ_ONLY) {
        bool nothing = error->recorded == STRATA_RECORDED_NOTHING;
        (void)fprintf(f, "; %sask the operator to start this server where the state can be written",
                      nothing ? "nothing was recorded; " : "");
        return;
    }

    char hint[ACTION_MESSAGE_SIZE];
    if (error->hint[0] != '\0')
        (void)fprintf(f, "; %s", out_clean(error->hint, hint, sizeof hint));
    else if (error->code == STRATA_USAGE && error->recorded == STRATA_RECORDED_NOTHING)
        (void)fputs(". Nothing was done.", f);

    if (error->action == NULL)
        return;
    const char *here = counterpart_of(error->action);
    if (here != NULL)
        (void)fprintf(f, " (here: %s)", here);
    else
        (void)fputs(" (on a command line; else ask the operator)", f);
}

/* Whether the message has the value, or an element of it, as a word or in quotes. */
static bool quotes(const char *message, const json_t *value)
{
    for (size_t i = 0; i < json_array_size(value); i++)
        if (quotes(message, json_array_get(value, i)))
            return true;

    const char *text = json_string_value(value);
    if (text == NULL || text[0] == '\0')
        return text != NULL && strstr(message, "''") != NULL;

    for (const char *at = strstr(message, text); at != NULL; at = strstr(at + 1, text)) {
        bool begins = at == message || strchr(" '", at[-1]) != NULL;
        if (begins && strchr(" ',:", at[strlen(text)]) != NULL)
            return true;
    }
    return false;
}

/* The library knows only the value that it refuses. A model also needs to know where it has given that. */
static void put_arguments(struct mcp_call *call, const struct action_error *error)
{
    if (error->code != STRATA_INVALID && error->code != STRATA_NOT_FOUND)
        return;

    const char *name;
    json_t *value;
    json_object_foreach((json_t *)(uintptr_t)call->arguments, name,
                        value) if (quotes(error->message, value))(void)
        fprintf(mcp_say(call), " (argument %s)", name);
}

static int refuse(struct mcp_call *call, const struct action_error *error)
{
    char message[ACTION_MESSAGE_SIZE];
    out_clean(error->message, message, sizeof message);
    mcp_refuse(call, "%s", message[0] != '\0' ? message : strata_code_name(error->code));
    put_arguments(call, error);
    put_hint(mcp_say(call), error);
    return MCP_REFUSED;
}

int mcp_call_error(struct mcp_call *call, const strata_error *error)
{
    struct action_error told = {.code = error->code};
    (void)snprintf(told.message, sizeof told.message, "%s", error->message);
    (void)snprintf(told.hint, sizeof told.hint, "%s", error->hint);

    bool is_of_handle = call->agent != NULL && error == strata_last_error(call->agent->s);
    if (is_of_handle) {
        told.recorded = strata_last_error_recorded(call->agent->s);
        told.action = strata_last_error_action(call->agent->s);
    }
    return refuse(call, &told);
}

int mcp_action_refuse(struct mcp_call *call, const struct action_call *action)
{
    return refuse(call, &action->error);
}

int mcp_action_run(struct mcp_call *call, struct action_call *action)
{
    if (action_run(action) != STRATA_OK)
        return mcp_action_refuse(call, action);
    return MCP_DONE;
}
