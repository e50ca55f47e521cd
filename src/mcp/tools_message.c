/* tools_message.c - the tool message: send, and read the inbox. */
#include "mcp/tools.h"

#include "output/text.h"

const struct mcp_field message_input[] = {
    {"to", MCP_STRING, .optional = true, .about = "agent or *; without it your inbox is read"},
    {"text", MCP_STRING, .optional = true},
    {"question", MCP_BOOLEAN, .optional = true},
    {"answers", MCP_STRING, .optional = true},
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
    if (m->answers[0] != '\0')
        (void)fprintf(x->f, "\nThis answers your message %s.", m->answers);
    if (m->question)
        (void)fprintf(x->f, "\nThe sender waits: message with answers %s.", m->id);
    (void)fputc('\n', x->f);
    x->count++;
    return 0;
}

int tool_inbox(struct mcp_call *call, const json_t *read)
{
    struct mcp_agent *a = call->agent;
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

static void say_sent(void *call, const char *to, const char *id)
{
    FILE *f = mcp_say(call);
    (void)fprintf(f, "%sMessage %s waits for %s.", ftell(f) > 0 ? " " : "", id, to);
}

int tool_message(struct mcp_call *call)
{
    const json_t *text = mcp_argument(call, "text");
    const strata_message_new m = {.size = sizeof m,
                                  .to = mcp_text(call, "to"),
                                  .text = json_string_value(text),
                                  .text_size = json_string_length(text),
                                  .answers = mcp_text(call, "answers"),
                                  .question = json_is_true(mcp_argument(call, "question"))};
    char id[STRATA_TASK_SIZE];
    struct mcp_agent *a = call->agent;
    if (a->name[0] == '\0')
        return mcp_refuse(call, "message: give your name in the argument agent.");
    if ((m.to != NULL || m.answers != NULL) != (m.text != NULL))
        return mcp_refuse(call, "message: to and text go together. Nothing was sent.");
    if (m.text == NULL)
        return tool_inbox(call, mcp_argument(call, "read"));
    if (m.to != NULL && strcmp(m.to, "*") == 0)
        return strata_message_post_all(a->s, &m, say_sent, call);
    int code = strata_message_post(a->s, &m, id);
    if (code == STRATA_NOT_FOUND && m.answers == NULL) /* the library's hint is for a shell */
        return mcp_refuse(
            call, "message: unknown agent: %s. Nothing was sent. strata://board lists the agents.",
            m.to);
    if (code == STRATA_OK)
        say_sent(call, m.to != NULL ? m.to : "its sender", id);
    return code;
}
