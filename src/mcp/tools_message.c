/* tools_message.c - the tool message: send, and read the inbox. */
#include "mcp/tools.h"

#include "output/text.h"

const struct mcp_field message_input[] = {
    {"to", MCP_STRING, .optional = true, .about = "agent; without it your inbox is read"},
    {"text", MCP_STRING, .optional = true},
    {"read", MCP_ARRAY, .optional = true, .about = "ids of messages not to show again"},
    {"agent", MCP_STRING, .optional = true, .about = "your name"},
    {0},
};

/* Messages of one answer. */
#define INBOX_SHOWN 20
/* Messages acknowledged in one call. */
#define READ_MAX 100

struct tool_inbox {
    FILE *f;
    size_t count;
};

static int put_message(void *arg, const strata_message *m)
{
    struct tool_inbox *x = arg;
    char age[OUT_AGE_SIZE];
    out_age(out_now_ms(), m->time_ms, age);
    (void)fprintf(x->f, "%s, from %s, %s: ", m->id, m->from[0] != '\0' ? m->from : "unnamed", age);
    out_put_text(x->f, m->text, m->text_size, 0);
    if (m->data_size > 0)
        (void)fputs("\nData: ", x->f);
    out_put_text(x->f, m->data, m->data_size, 0);
    (void)fputc('\n', x->f);
    x->count++;
    return 0;
}

static int inbox(struct mcp_call *call, struct mcp_agent *a, const json_t *read)
{
    const char *ids[READ_MAX];
    size_t count = json_array_size(read) < READ_MAX ? json_array_size(read) : READ_MAX;
    for (size_t i = 0; i < count; i++)
        ids[i] = json_string_value(json_array_get(read, i));
    int code = count > 0 ? strata_message_ack(a->s, ids, count) : STRATA_OK;
    struct tool_inbox x = {.f = mcp_say(call)};
    if (code == STRATA_OK)
        code = strata_message_each(a->s, a->name, INBOX_SHOWN, put_message, &x);
    if (code == STRATA_OK)
        (void)fputs(x.count == 0 ? "No messages." : "When you have read them: message with read.",
                    x.f);
    return code;
}

int tool_message(struct mcp_call *call)
{
    const char *to = mcp_text(call, "to");
    const json_t *text = mcp_argument(call, "text");
    char id[STRATA_TASK_SIZE];
    struct mcp_agent *a = call->agent;
    if (a->name[0] == '\0')
        return mcp_refuse(call, "message: give your name in the argument agent.");
    if ((to != NULL) != json_is_string(text))
        return mcp_refuse(call, "message: to and text go together. Nothing was sent.");
    if (to == NULL)
        return inbox(call, a, mcp_argument(call, "read"));
    int code =
        strata_message_send(a->s, to, json_string_value(text), json_string_length(text), false, id);
    if (code == STRATA_NOT_FOUND) /* the library's hint is for a shell */
        return mcp_refuse(
            call, "message: unknown agent: %s. Nothing was sent. strata://board lists the agents.",
            to);
    if (code == STRATA_OK)
        (void)fprintf(mcp_say(call), "Message %s waits for %s.", id, to);
    return code;
}
