/* tools_message.c - the tool message, as a map to the actions that send and read messages. */
#include "frontends/mcp/tools.h"

#include "frontends/mcp/actions.h"

const struct mcp_field message_input[] = {
    {"to", MCP_STRING, .optional = true, .about = "agent or *; without it your inbox is read"},
    {"text", MCP_STRING, .optional = true},
    {"question", MCP_BOOLEAN, .optional = true},
    {"answers", MCP_STRING, .optional = true},
    {"read", MCP_ARRAY, .optional = true, .about = "ids not to show again"},
    {"agent", MCP_STRING, .optional = true, .about = "your name"},
    {0},
};

/* In JSON, the id of a message is a number, or a text if it has a suffix. */
static void put_id(FILE *f, const json_t *id)
{
    if (json_is_integer(id))
        (void)fprintf(f, "%lld", json_integer_value(id));
    else
        (void)fputs(json_string_value(id), f);
}

static void put_string(FILE *f, const json_t *string)
{
    out_put_text(f, json_string_value(string), json_string_length(string), 0);
}

/* --- reading ---------------------------------------------------------------------------------- */

static void put_message(FILE *f, const json_t *message)
{
    const json_t *id = json_object_get(message, "seq");
    const char *from = out_json_get(message, "from");
    put_id(f, id);
    (void)fprintf(f, ", from %s, %s: ", from[0] != '\0' ? from : "unnamed",
                  say_age(out_json_get_ms(message, "time")).text);
    put_string(f, json_object_get(message, "text"));

    const json_t *data = json_object_get(message, "data");
    if (!json_is_null(data)) {
        (void)fputs("\nData: ", f);
        put_string(f, data);
    }

    const json_t *answered = json_object_get(message, "answers");
    if (!json_is_null(answered)) {
        (void)fputs("\nThis answers your message ", f);
        put_id(f, answered);
        (void)fputc('.', f);
    }

    if (json_is_true(json_object_get(message, "question"))) {
        (void)fputs("\nThe sender waits: message with answers ", f);
        put_id(f, id);
        (void)fputc('.', f);
    }
    (void)fputc('\n', f);
}

static int acknowledge(struct mcp_call *call, const json_t *read)
{
    ST_AUTO(action_release) struct action_call action;
    mcp_action_begin(call, "acknowledge", &action);
    action_give_json(&action, "ids", read);
    return mcp_action_run(call, &action);
}

int tool_inbox(struct mcp_call *call, const json_t *read)
{
    if (json_array_size(read) > 0 && acknowledge(call, read) != MCP_DONE)
        return MCP_REFUSED;

    ST_AUTO(action_release) struct action_call action;
    mcp_action_begin(call, "inbox", &action);
    if (mcp_action_run(call, &action) != MCP_DONE)
        return MCP_REFUSED;

    FILE *f = mcp_say(call);
    size_t count = json_array_size(action.result);
    for (size_t i = 0; i < count; i++)
        put_message(f, json_array_get(action.result, i));
    (void)fputs(count == 0 ? "No messages." : "When you have read them: message with read.", f);
    return MCP_DONE;
}

/* --- sending ---------------------------------------------------------------------------------- */

static void put_sent(FILE *f, const json_t *sent)
{
    const char *to = out_json_get(sent, "to");
    (void)fputs(ftell(f) > 0 ? " Message " : "Message ", f);
    put_id(f, json_object_get(sent, "seq"));
    (void)fprintf(f, " waits for %s.", to[0] != '\0' ? to : "its sender");
}

static void begin_sending(struct mcp_call *call, const char *name, struct action_call *action)
{
    mcp_action_begin(call, name, action);
    mcp_pass(call, "text", action, "text");
    mcp_pass(call, "question", action, "question");
    mcp_pass(call, "answers", action, "answers");
}

static int send_to_all(struct mcp_call *call)
{
    ST_AUTO(action_release) struct action_call action;
    begin_sending(call, "send", &action);
    action_give_json(&action, "all", json_true());
    int code = action_run(&action);

    /* Some agents may have got the message before an error. So they are named in both cases. */
    for (size_t i = 0; i < json_array_size(action.result); i++)
        put_sent(mcp_say(call), json_array_get(action.result, i));
    return code == STRATA_OK ? MCP_DONE : mcp_action_refuse(call, &action);
}

/* Without `to`, the message goes to the sender of the one that it answers. */
static int send_to_one(struct mcp_call *call, const char *to)
{
    ST_AUTO(action_release) struct action_call action;
    begin_sending(call, to != NULL ? "send" : "reply", &action);
    mcp_pass(call, "to", &action, "to");
    int code = action_run(&action);

    /* The action's hint names an option that the tool does not have. */
    bool agent_is_unknown = code == STRATA_NOT_FOUND && mcp_text(call, "answers") == NULL;
    if (agent_is_unknown)
        return mcp_refuse(
            call, "message: unknown agent: %s. Nothing was sent. strata://board lists the agents.",
            to);
    if (code != STRATA_OK)
        return mcp_action_refuse(call, &action);

    put_sent(mcp_say(call), action.result);
    return MCP_DONE;
}

int tool_message(struct mcp_call *call)
{
    const struct mcp_agent *agent = call->agent;
    if (agent->name[0] == '\0')
        return mcp_refuse(call, "message: give your name in the argument agent.");

    const char *to = mcp_text(call, "to");
    bool has_recipient = to != NULL || mcp_text(call, "answers") != NULL;
    bool has_text = mcp_text(call, "text") != NULL;
    if (has_recipient != has_text)
        return mcp_refuse(call, "message: to and text go together. Nothing was sent.");

    if (!has_text)
        return tool_inbox(call, mcp_argument(call, "read"));
    if (to != NULL && strcmp(to, "*") == 0)
        return send_to_all(call);
    return send_to_one(call, to);
}
