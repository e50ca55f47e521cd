/* send_message.c - the actions `send` and `reply`. inbox.c has the other end. */
#include "actions/tasks/job_limits.h"
#include "actions/tasks/task_params.h"

#include "actions/output/approvals.h"
#include "actions/output/task_output.h"

#include <strings.h>

static const struct param param_recipient = {
    .name = "to",
    .placeholder = "AGENT",
    .type = PARAM_WORD,
};
static const struct param param_answered = {
    .name = "answers",
    .placeholder = "N",
    .type = PARAM_WORD,
    .traits = PARAM_REQUIRED | PARAM_NAMES_OWN_MESSAGE,
};
static const struct param param_message = {
    .name = "text",
    .placeholder = "TEXT",
    .type = PARAM_TEXT,
    .traits = PARAM_REQUIRED,
};
static const struct param param_reply_text = {
    .name = "text",
    .placeholder = "TEXT",
    .type = PARAM_TEXT,
};
/* The answer to a case ends with an option, so that any text can stand there. */
static const struct param param_reply_option = {
    .name = "reply",
    .option = "--text",
    .placeholder = "TEXT",
    .help = "the same as the argument TEXT",
    .type = PARAM_TEXT,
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
    .traits = PARAM_HIDDEN | PARAM_NAMES_OWN_MESSAGE,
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

static json_t *sent_json(const char *to, const char *id, bool gone)
{
    return json_pack("{s:o,s:s,s:b}", "seq", out_json_task_name(id), "to", to, "gone", gone);
}

struct receiver {
    const char *name;
    bool gone;
    strata_presence presence;
};

/* An agent may have worked on several copies. It is gone only if it is gone from all of them. */
static int note_receiver(void *arg, const strata_agent *agent)
{
    struct receiver *receiver = arg;
    if (strcmp(agent->agent, receiver->name) != 0)
        return 0;

    receiver->gone = agent->state == STRATA_AGENT_GONE;
    receiver->presence = agent->presence;
    return !receiver->gone;
}

static bool warn_if_gone(struct action_call *call, const char *to)
{
    /* The list grows with the agents. So it is read only if this copy has no recent sign. */
    int presence = strata_agent_presence(call->s, to).state;
    if (presence == STRATA_PRESENCE_ACTIVE || presence == STRATA_PRESENCE_WAITING)
        return false;

    struct receiver receiver = {.name = to};
    if (strata_agent_each(call->s, note_receiver, &receiver) != STRATA_OK || !receiver.gone)
        return false;

    action_warn(call,
                "%s is gone (%s), and reads the message only if it comes back under that name; "
                "`strata agent list` shows who is there",
                to, receiver.presence.text);
    return true;
}

static void put_sent(struct action_call *call, const char *to, const char *id)
{
    const char *about_answer = "";
    if (action_given(call, &param_question))
        about_answer = job_is_caller(call) ? "; the answer comes to `strata inbox`"
                                           : "; `strata wait` returns the answer";

    (void)fprintf(call->out, "%s\n", id);
    action_note(call, "message %s waits for %s%s", id, to, about_answer);
    action_show_notes(call);
}

static void list_sent(void *arg, const char *to, const char *id)
{
    struct action_call *call = arg;
    call->wrote = true;
    if (call->out != NULL)
        put_sent(call, to, id);
    else
        out_need_memory(action_list_append(call, sent_json(to, id, false)) == 0);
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

    bool gone = warn_if_gone(call, message->to);
    return action_result(call, sent_json(message->to, id, gone));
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

static bool asks_a_person(struct action_call *call, const char *id)
{
    strata_task task;
    return strata_task_get(call->s, id, &task) == STRATA_OK &&
           strata_task_stage(&task) == STRATA_STAGE_ASKING;
}

struct approval_search {
    const char *id, *answer;
    bool is_refused;
};

static int note_approval(void *arg, const strata_question *question)
{
    struct approval_search *search = arg;
    if (strcmp(question->task, search->id) == 0)
        search->is_refused = !question_takes_answer(question->text, search->answer);
    return STRATA_OK;
}

static int check_approval(struct action_call *call, const strata_message_new *answer)
{
    strata_task task;
    int code = strata_task_get(call->s, answer->answers, &task);
    if (code != STRATA_OK)
        return code;

    const char *id = action_format(call, "%s", task.id);
    struct approval_search search = {.id = id, .answer = answer->text};
    code = strata_question_each(call->s, note_approval, &search);
    if (code != STRATA_OK || !search.is_refused)
        return code;

    const char *hint = action_format(
        call, "to decline it: strata cancel %s. To approve it: strata reply %s yes", id, id);
    return action_refuse(call, STRATA_INVALID, hint,
                         "task %s stays on hold, because the reply does not begin with yes", id);
}

static int answer_question(struct action_call *call, const strata_message_new *answer)
{
    /* A person's script may pass an answer on, for example from a chat. */
    if (call->caller.is_known_agent) {
        action_refuse(call, STRATA_DENIED,
                      "nothing was recorded; an operator sees it in `strata pending`. To add what "
                      "you know: `strata comment`",
                      "only an operator can answer the question of task %s", answer->answers);
        return action_recommend(call, "comment");
    }
    if (answer->data != NULL || answer->question)
        return action_usage(call, "--data and --question go only with the answer to a message");

    int code = check_approval(call, answer);
    if (code == STRATA_OK)
        code = strata_task_answer(call->s, answer->answers, task_caller_person(call), answer->text);
    if (code != STRATA_OK)
        return code;
    return action_pack(call, "{s:n,s:o}", "seq", "answers", out_json_task_name(answer->answers));
}

/* Tasks and messages share their numbers. So who replies to a task wants to tell its agent something. */
static int refuse_no_message(struct action_call *call, const char *id)
{
    const char *why = action_format(call, "%s", strata_last_error(call->s)->message);
    strata_task task;
    if (strata_task_get(call->s, id, &task) != STRATA_OK)
        return action_refuse(call, STRATA_NOT_FOUND, "`strata inbox` lists your messages", "%s",
                             why);

    const char *hint =
        action_format(call, "to tell its next agent something: strata comment %s TEXT", task.id);
    if (strata_task_stage(&task) == STRATA_STAGE_FAILED)
        hint = action_format(call, "%s. To try it again: strata reopen %s", hint, task.id);

    action_refuse(call, STRATA_NOT_FOUND, hint,
                  "%s is not a message, but a task that asks no question", task.id);
    return action_recommend(call, "comment");
}

static int reply(struct action_call *call)
{
    bool as_option = action_given(call, &param_reply_option);
    if (as_option == action_given(call, &param_reply_text))
        return action_usage(call, "reply needs N and one TEXT");

    struct st_str text =
        action_value(call, as_option ? &param_reply_option : &param_reply_text)->text;
    strata_message_new message = message_of(call);
    message.text = text.p;
    message.text_size = text.n;
    message.answers = action_text(call, &param_answered);
    if (asks_a_person(call, message.answers))
        return answer_question(call, &message);

    char *id = action_memory(call, STRATA_TASK_SIZE);
    int code = strata_message_post(call->s, &message, id);
    if (code == STRATA_NOT_FOUND)
        return refuse_no_message(call, message.answers);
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
    const char *answered = action_text(call, &param_answered);
    if (id != NULL)
        action_say_done(call, id, "message %s answers %s", id, answered);
    else
        action_say_done(call, answered, "%s is open again; its next agent gets your answer",
                        answered);
}

const struct action send_actions[] = {
    {
        .name = "send",
        .params = {&param_recipient, &param_message, &param_attached, &param_create, &param_to_all,
                   &param_question, &param_also_answers},
        .arguments = "AGENT TEXT",
        .offered = TO_CLI | TO_MCP | TO_PAGE | TO_HTTP,
        .run = send_message,
        .summary = "send a message to an agent",
        .details = "The message stays in the agent's inbox, on every replica, until the agent "
                   "acknowledges it. An inbox holds at most 1,000 messages. If the agent is "
                   "gone, a warning says so.",
        .examples = {{"strata send ann \"the API has changed, see 143\"", "prints its number"},
                     {"strata send --all \"main is broken\"", "each agent gets its own message"},
                     {"strata send ann \"which port?\" --question",
                      "`strata wait` returns the answer"}},
    },
    {
        .name = "reply",
        .params = {&param_answered, &param_reply_text, &param_attached, &param_question,
                   &param_reply_option, &param_by},
        .arguments = "N TEXT",
        .offered = TO_CLI | TO_MCP | TO_PAGE | TO_HTTP,
        .who = WHO_DEPENDS,
        .run = reply,
        .text = reply_text,
        .summary = "answer a message, or the question of a task",
        .details = "The answer goes to the sender of message N, which then counts as read.\n\n"
                   "If N is a task that asks an operator (`release --ask`), the answer becomes a "
                   "comment, and the task goes on. An agent cannot give that answer.",
        .examples = {{"strata reply 17 \"port 9090\"", "answer message 17"}},
    },
    {0},
};
