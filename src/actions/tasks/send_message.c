/* send_message.c - the actions `send` and `reply`. inbox.c has the other end. */
#include "actions/base/action.h"

#include "output/task_output.h"

static const struct param param_recipient = {
    .name = "to",
    .placeholder = "AGENT",
    .type = PARAM_WORD,
};
static const struct param param_answered = {
    .name = "answers",
    .placeholder = "N",
    .type = PARAM_WORD,
    .traits = PARAM_REQUIRED,
};
static const struct param param_message = {
    .name = "text",
    .placeholder = "TEXT",
    .type = PARAM_TEXT,
    .traits = PARAM_REQUIRED,
};
static const struct param param_attached = {
    .name = "data",
    .option = "--data",
    .placeholder = "TEXT",
    .help = "attached data; accepts `-` and @FILE",
    .type = PARAM_TEXT,
};
static const struct param param_create = {
    .name = "create",
    .option = "--create",
    .help = "send even if the agent is unknown",
    .type = PARAM_FLAG,
};
static const struct param param_to_all = {
    .name = "all",
    .option = "--all",
    .help = "instead of AGENT: to every other agent that is not gone",
    .type = PARAM_FLAG,
};
static const struct param param_question = {
    .name = "question",
    .option = "--question",
    .help = "ask the agent to answer, with `strata reply`",
    .type = PARAM_FLAG,
};
/* Through MCP, an answer can go to another agent than the one that asked. */
static const struct param param_also_answers = {
    .name = "answers",
    .option = "--answers",
    .placeholder = "N",
    .help = "the message that this one answers",
    .type = PARAM_WORD,
    .traits = PARAM_HIDDEN,
};

static strata_message_new message_of(const struct action_call *call)
{
    struct st_str text = action_value(call, &param_message)->text;
    struct st_str data = action_value(call, &param_attached)->text;
    return (strata_message_new){
        .size = sizeof(strata_message_new),
        .to = action_text(call, &param_recipient),
        .text = text.p,
        .text_size = text.n,
        .data = data.p,
        .data_size = data.n,
        .create = action_given(call, &param_create),
        .question = action_given(call, &param_question),
    };
}

/* --- send ------------------------------------------------------------------------------------- */

static json_t *sent_json(const char *to, const char *id)
{
    return json_pack("{s:o,s:s}", "seq", out_json_task_name(id), "to", to);
}

static void put_sent(struct action_call *call, const char *to, const char *id)
{
    bool asks = action_given(call, &param_question);
    (void)fprintf(call->out, "%s\n", id);
    action_note(call, "message %s waits for %s%s", id, to,
                asks ? "; `strata wait` returns the answer" : "");
    action_show_notes(call);
}

static void list_sent(void *arg, const char *to, const char *id)
{
    struct action_call *call = arg;
    call->wrote = true;
    if (call->out != NULL)
        put_sent(call, to, id);
    else
        out_need_memory(action_list_append(call, sent_json(to, id)) == 0);
}

static int send_to_one(struct action_call *call, const strata_message_new *message)
{
    char id[STRATA_TASK_SIZE];
    int code = strata_message_post(call->s, message, id);

    bool agent_is_unknown = code == STRATA_NOT_FOUND && message->answers == NULL;
    if (agent_is_unknown) {
        action_refuse(
            call, code,
            "nothing was sent; `strata agent list` has the names, --create sends it anyway", "%s",
            strata_last_error(call->s)->message);
        return action_recommend(call, "agent list");
    }
    if (code != STRATA_OK)
        return code;

    if (call->out != NULL)
        put_sent(call, message->to, id);
    return action_result(call, sent_json(message->to, id));
}

static int send_message(struct action_call *call)
{
    bool to_all = action_given(call, &param_to_all);
    if (to_all == action_given(call, &param_recipient))
        return action_usage(call, "send needs AGENT TEXT, or --all TEXT");

    strata_message_new message = message_of(call);
    message.answers = action_text(call, &param_also_answers);
    if (to_all)
        return strata_message_post_all(call->s, &message, list_sent, call);
    return send_to_one(call, &message);
}

/* --- reply ------------------------------------------------------------------------------------ */

static int reply(struct action_call *call)
{
    strata_message_new message = message_of(call);
    message.answers = action_text(call, &param_answered);

    char *id = action_memory(call, STRATA_TASK_SIZE);
    int code = strata_message_post(call->s, &message, id);
    if (code != STRATA_OK)
        return code;

    call->shown = id;
    return action_pack(call, "{s:o,s:o}", "seq", out_json_task_name(id), "answers",
                       out_json_task_name(message.answers));
}

static void reply_text(struct action_call *call, FILE *f)
{
    const char *id = call->shown;
    (void)f;
    action_say_done(call, id, "message %s answers %s", id, action_text(call, &param_answered));
}

const struct action send_actions[] = {
    {
        .name = "send",
        .params = {&param_recipient, &param_message, &param_attached, &param_create, &param_to_all,
                   &param_question, &param_also_answers},
        .arguments = "AGENT TEXT",
        .offered = TO_CLI | TO_MCP | TO_PAGE,
        .run = send_message,
        .summary = "send a message to an agent",
        .details = "The message stays in the agent's inbox, on every copy, until the agent "
                   "acknowledges it. An inbox holds at most 1,000 messages.",
        .examples = {{"strata send ann \"the API has changed, see 143\"", "prints its number"},
                     {"strata send --all \"main is broken\"", "each agent gets its own message"},
                     {"strata send ann \"which port?\" --question",
                      "`strata wait` returns the answer"}},
    },
    {
        .name = "reply",
        .params = {&param_answered, &param_message, &param_attached, &param_question},
        .offered = TO_CLI | TO_MCP,
        .run = reply,
        .text = reply_text,
        .summary = "answer a message",
        .details = "The answer goes to the sender of message N, which then counts as read.",
        .examples = {{"strata reply 17 \"port 9090\"", "answer message 17"}},
    },
    {0},
};
