/* cmd_message.c - messages between agents: send, reply, inbox. */
#include "cli/tasks/cmd_task.h"
#include "store/system/alloc.h"

#include <stdlib.h>
#include <string.h>

static const struct cli_option opt_create = {"--create", 0, NULL,
                                             "send even if the agent is unknown", 0};

static const struct cli_option opt_all_agents = {
    "--all", 0, NULL, "instead of AGENT: to every other agent that is not gone", 0};
static const struct cli_option opt_question = {"--question", 0, NULL,
                                               "ask the agent to answer, with `strata reply`", 0};

static json_t *sent_json(const char *to, const char *id)
{
    return json_pack("{s:o,s:s}", "seq", out_json_task_name(id), "to", to);
}

static void say_sent(void *arg, const char *to, const char *id)
{
    struct cli *c = arg;
    if (c->json) {
        out_need_memory(cli_append(c->list, sent_json(to, id)) == 0);
        return;
    }
    (void)puts(id);
    cli_note(c, "message %s waits for %s%s", id, to,
             cli_given(c, &opt_question) ? "; `strata wait` returns the answer" : "");
}

/* The text is the last argument. */
static strata_message_new read_message(struct cli *c)
{
    struct st_str text = cli_text(c, "TEXT", c->args[c->arg_count - 1], STRATA_VALUE_SIZE_MAX);
    struct st_str data = cli_text_option(c, &opt_data);
    return (strata_message_new){.size = sizeof(strata_message_new),
                                .text = text.p,
                                .text_size = text.n,
                                .data = data.p,
                                .data_size = data.n,
                                .create = cli_given(c, &opt_create),
                                .question = cli_given(c, &opt_question)};
}

static int cmd_send(struct cli *c)
{
    char id[STRATA_TASK_SIZE];
    bool all = cli_given(c, &opt_all_agents);
    if (c->arg_count != (all ? 1 : 2))
        return cli_usage(c, "send needs AGENT TEXT, or --all TEXT");
    strata_message_new m = read_message(c);
    m.to = c->args[0];
    if (cli_open(c) != 0)
        return c->status;
    int code =
        all ? strata_message_post_all(c->s, &m, say_sent, c) : strata_message_post(c->s, &m, id);
    if (code == STRATA_NOT_FOUND && !all)
        return cli_error(
            c, code,
            "nothing was sent; `strata agent list` has the names, --create sends it anyway", "%s",
            strata_last_error(c->s)->message);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (c->json)
        return cli_json(c, all ? json_incref(c->list) : sent_json(m.to, id));
    if (!all)
        say_sent(c, m.to, id);
    return 0;
}

static int cmd_reply(struct cli *c)
{
    char id[STRATA_TASK_SIZE];
    strata_message_new m = read_message(c);
    m.answers = c->args[0];
    if (cli_open(c) != 0)
        return c->status;
    int code = strata_message_post(c->s, &m, id);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (c->json)
        return cli_pack(c, "{s:o,s:o}", "seq", out_json_task_name(id), "answers",
                        out_json_task_name(m.answers));
    return cli_done(c, id, "message %s answers %s", id, m.answers);
}

/* --- inbox ------------------------------------------------------------------------------------ */

/* Messages that are printed and acknowledged together. After a kill, at most this many are shown
 * again. */
#define PIECE 20
/* A waiting agent gives a sign this often, which keeps its claims. */
#define SIGN_MS (TASK_TERM_MS_MIN / 2)

struct inbox {
    struct cli *c;
    const char **ids; /* what is to be shown, the oldest first */
    size_t count, cap;
    size_t shown, end; /* of the piece that is being shown */
};

static bool is_wanted(const struct cli *c, const char *id)
{
    for (size_t i = 0; i < c->arg_count; i++)
        if (strcmp(c->args[i][0] == '#' ? c->args[i] + 1 : c->args[i], id) == 0)
            return true;
    return c->arg_count == 0;
}

static int find_message(void *arg, const strata_message *m)
{
    struct inbox *x = arg;
    if (!is_wanted(x->c, m->id))
        return 0;
    if (!st_grow(&x->ids, &x->cap, x->count + 1, sizeof *x->ids))
        return STRATA_NO_MEMORY;
    x->ids[x->count++] = cli_format(x->c, "%s", m->id);
    return 0;
}

/* Until there is a message, at most as long as --wait says. */
static int find_messages(struct cli *c, struct inbox *x, size_t limit)
{
    uint64_t wait_ms = cli_ms(c, &opt_wait, 0), start = st_clock_ms(ST_CLOCK_BOOT), cursor;
    for (;;) {
        int code = strata_events_end(c->s, &cursor);
        if (code == STRATA_OK)
            code = strata_message_each(c->s, c->agent, limit, find_message, x);
        if (code != STRATA_OK)
            return cli_fail(c, code);
        uint64_t waited = st_clock_ms(ST_CLOCK_BOOT) - start;
        if (x->count > 0 || waited >= wait_ms)
            break;
        uint64_t step = wait_ms - waited < SIGN_MS ? wait_ms - waited : SIGN_MS;
        strata_agent_sign(c->s, "inbox");
        code = strata_events_wait(c->s, cursor, (uint32_t)step);
        if (code != STRATA_OK)
            return cli_fail(c, code);
    }
    if (x->count == 0 && wait_ms > 0)
        return cli_error(c, STRATA_TIMEOUT, NULL, "timed out: no message for %s", c->agent);
    if (x->count < c->arg_count)
        return cli_error(
            c, STRATA_NOT_FOUND, "nothing was acknowledged; `strata inbox` shows what waits",
            "of the messages named, %zu of %zu wait for %s", x->count, c->arg_count, c->agent);
    return 0;
}

void task_put_message(const strata_message *m)
{
    cli_put("%s  %s%s%s: ", m->id, say_origin(m->from, "", m->time_ms).text,
            m->answers[0] != '\0' ? ", in answer to " : "", m->answers);
    out_put_text(stdout, m->text, m->text_size, 0);
    if (m->data_size > 0)
        (void)fputs("\ndata  ", stdout);
    out_put_text(stdout, m->data, m->data_size, 0);
    (void)putchar('\n');
    if (m->question)
        cli_line("to answer: strata reply %s \"...\"", m->id);
}

/* One that another process has acknowledged meanwhile is skipped. */
static int visit_message(void *arg, const strata_message *m)
{
    struct inbox *x = arg;
    size_t i = x->shown;
    while (i < x->end && strcmp(x->ids[i], m->id) != 0)
        i++;
    if (i == x->end)
        return 0;
    x->shown = i + 1;
    int code = x->c->json ? cli_append(x->c->list, out_json_message(m)) : 0;
    if (!x->c->json)
        task_put_message(m);
    return code != 0 ? code : x->shown == x->end;
}

static int acknowledge(struct inbox *x, size_t from)
{
    size_t count = x->end - from < STRATA_INBOX_MAX ? x->end - from : STRATA_INBOX_MAX;
    return strata_message_ack(x->c->s, x->ids + from, count);
}

/* A message counts as read when it was written out. JSON is one line, of use only as a whole. */
static int show(struct inbox *x)
{
    struct cli *c = x->c;
    bool ack = cli_given(c, &opt_ack);
    size_t piece = ack && !c->json ? PIECE : x->count;
    int status = 0;
    for (size_t from = 0; status == 0 && from < x->count; from = x->end) {
        x->shown = from;
        x->end = x->count - from < piece ? x->count : from + piece;
        int code = strata_message_each(c->s, c->agent, 0, visit_message, x);
        if (code == STRATA_OK && c->json)
            status = cli_json(c, json_incref(x->c->list));
        if (code == STRATA_OK && ack && cli_flush(c) != 0)
            return status; /* main() reports it */
        if (code == STRATA_OK && ack)
            code = acknowledge(x, from);
        if (code != STRATA_OK)
            return cli_fail(c, code);
    }
    return status;
}

static int cmd_inbox(struct cli *c)
{
    struct inbox x = {.c = c};
    /* The heartbeat makes this agent known, so that other agents can send it messages. */
    if (!strata_is_read_only(c->s))
        (void)strata_beat(c->s, NULL);
    int status = find_messages(c, &x, c->arg_count > 0 ? 0 : c->limit);
    if (status == 0 && x.count > 0)
        status = show(&x);
    else if (status == 0 && c->json)
        status = cli_json(c, json_incref(c->list));
    if (status == 0 && x.count == 0)
        cli_note(c, "no messages for %s", c->agent);
    free(x.ids);
    return status;
}

/* clang-format off */
const struct cli_command cli_message_commands[] = {
    {"send", "AGENT TEXT", 1, 2, {&opt_data, &opt_create, &opt_all_agents, &opt_question},
     "send a message to an agent",
     "The message stays in the agent's inbox, on every copy, until the agent acknowledges it. An "
     "inbox holds at most 1,000 messages.",
     {{"strata send ann \"the API has changed, see 143\"", "prints its number"},
      {"strata send --all \"main is broken\"", "each agent gets its own message"},
      {"strata send ann \"which port?\" --question", "`strata wait` returns the answer"}},
     cmd_send, CLI_PAGE_ACTS},
    {"reply", "N TEXT", 2, 2, {&opt_data, &opt_question}, "answer a message",
     "The answer goes to the sender of message N, which then counts as read.",
     {{"strata reply 17 \"port 9090\"", "answer message 17"}}, cmd_reply, 0},
    {"inbox", "[N ...]", 0, 100, {&opt_limit, &opt_ack}, "read your messages",
     "--ack acknowledges the messages that are shown. If you give numbers, only those messages "
     "are shown.",
     {{"strata inbox --agent ann --ack", "read and acknowledge"},
      {"strata inbox --wait 60s", "wait for a message; exit 5 if none arrives"}},
     cmd_inbox, CLI_AGENT | CLI_OPENS},
    {0},
};
/* clang-format on */
