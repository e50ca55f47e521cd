/* session.c - the open workspaces of the agents that a client speaks for. */
#include "mcp/session.h"

#include "output/text.h"

#include <string.h>

static bool holds(const struct mcp_session *x, const struct mcp_agent *a)
{
    for (size_t i = 0; i < x->held_count; i++)
        if (x->held[i].agent == a)
            return true;
    return a->run != 0;
}

/* A place for one more agent: of those that hold nothing, the one that was not used for the longest
 * time has to go. NULL: all hold something. */
static struct mcp_agent *place(struct mcp_session *x)
{
    struct mcp_agent *found = NULL;
    if (x->agent_count < MCP_AGENTS_MAX)
        return &x->agents[x->agent_count++];
    for (size_t i = 0; i < x->agent_count; i++) {
        struct mcp_agent *a = &x->agents[i];
        if (!holds(x, a) && (found == NULL || a->used_ms < found->used_ms))
            found = a;
    }
    if (found != NULL)
        strata_close(found->s); /* its reads go into its file */
    return found;
}

static int open_agent(struct mcp_session *x, const char *name, strata **s, strata_error *error)
{
    const struct mcp_options *o = x->options;
    strata_options options = {
        .size = sizeof options,
        .state_dir = o->state_dir,
        .agent = name[0] != '\0' ? name : NULL,
        .program = "strata mcp",
        .wait_ms = o->wait_ms,
    };
    return strata_open(o->dir, &options, s, error);
}

struct mcp_agent *mcp_session_agent(struct mcp_session *x, const char *name, uint64_t now_ms,
                                    strata_error *error)
{
    if (name == NULL || name[0] == '\0')
        name = x->options->agent != NULL ? x->options->agent : "";
    for (size_t i = 0; i < x->agent_count; i++)
#ifdef ST_DEFECT_MCP_ONE_READER
        if (true) {
#else
        if (strcmp(x->agents[i].name, name) == 0) {
#endif
            x->agents[i].used_ms = now_ms;
            return &x->agents[i];
        }
    strata *s;
    if (open_agent(x, name, &s, error) != STRATA_OK)
        return NULL;
    struct mcp_agent *a = place(x);
    if (a == NULL) {
        strata_close(s);
        error->code = STRATA_LIMIT;
        (void)snprintf(error->message, sizeof error->message,
                       "%d agents of this client hold something; no further one is served",
                       MCP_AGENTS_MAX);
        return NULL;
    }
    *a = (struct mcp_agent){.s = s, .used_ms = now_ms, .run_fd = -1};
    (void)snprintf(a->name, sizeof a->name, "%s", name);
    /* From now on, other agents can send it messages. */
    if (name[0] != '\0' && !x->options->memory && !strata_is_read_only(s))
        (void)strata_beat(s, NULL);
    return a;
}

/* Replacements for the commands in the library's hints, for agents that use tools. */
static const struct {
    const char *command, *here;
} in_hints[] = {
    {"`strata list --blocked`", "strata://task/N"},
    {"`strata list`", "the resource strata://tasks/ready"},
    {"`strata claim N` takes it", "the tool next takes tasks"},
    {"`strata agent list`", "the resource strata://board lists the agents"},
    {"`strata pending`", "the resource strata://pending"},
};

static void hint_of(const strata_error *error, char out[600])
{
    /* The library's hint recommends the MCP tools, which this agent already uses. */
    bool said = strstr(error->message, "nothing was recorded") != NULL;
    if (error->code == STRATA_READ_ONLY)
        (void)snprintf(out, 600,
                       "%sask the operator to start this server where the state can be written",
                       said ? "" : "nothing was recorded; ");
    else
        out_clean(error->hint, out, 600);
    for (size_t i = 0; i < sizeof in_hints / sizeof in_hints[0]; i++) {
        char *at = strstr(out, in_hints[i].command), rest[600];
        if (at == NULL)
            continue;
        (void)snprintf(rest, sizeof rest, "%s", at + strlen(in_hints[i].command));
        (void)snprintf(at, 600 - (size_t)(at - out), "%s%s", in_hints[i].here, rest);
    }
    size_t n = strlen(out);
    if (strstr(out, "`strata ") != NULL)
        (void)snprintf(out + n, 600 - n, " (on a command line; else ask the operator)");
}

int mcp_call_error(struct mcp_call *call, const strata_error *error)
{
    char message[600], hint[600];
    out_clean(error->message, message, sizeof message);
    hint_of(error, hint);
    return mcp_refuse(call, "%s%s%s", message[0] != '\0' ? message : strata_code_name(error->code),
                      hint[0] != '\0' ? "; " : "", hint);
}

int mcp_session_run(const struct mcp_tool *tool, struct mcp_call *call)
{
    strata_error error = {0};
    call->agent = mcp_session_agent(call->context, mcp_text(call, "agent"), call->now_ms, &error);
    if (call->agent == NULL)
        return mcp_call_error(call, &error);
    int code = tool->run(call);
    return code < 0 ? mcp_call_error(call, strata_last_error(call->agent->s)) : code;
}

/* --- what happened ---------------------------------------------------------------------------- */

bool mcp_news_has(const struct mcp_news *n, const char *entity)
{
    for (size_t i = 0; i < n->count; i++)
        if (strcmp(n->entities[i], entity) == 0)
            return true;
    return n->all;
}

static int see_event(void *arg, const strata_event *e)
{
    struct mcp_news *n = arg;
    n->any = true;
    if (e->kind == STRATA_BEAT)
        n->board = true;
    /* What came from another copy, or is of a kind that is not known: it may be anything. */
    if (e->kind == STRATA_SEEN || e->kind == STRATA_OP_OTHER || n->count == MCP_NEWS_MAX)
        n->all = true;
    if (e->entity[0] == '\0' || mcp_news_has(n, e->entity))
        return 0;
    (void)snprintf(n->entities[n->count++], sizeof n->entities[0], "%s", e->entity);
    return 0;
}

void mcp_session_look(void *session)
{
    struct mcp_session *x = session;
    strata_error error;
    strata_coordinator coordinator = {0};
    struct mcp_agent *a = mcp_session_agent(x, NULL, 0, &error);
    struct mcp_news *n = &x->news;
    bool first = !x->looked;
    x->looked = true;
    if (a == NULL)
        return;
    n->count = 0;
    n->any = n->board = n->all = n->ledger = false;
    /* At the first look everything is old. */
    if (first)
        (void)strata_events_end(a->s, &x->cursor);
    else
        (void)strata_events(a->s, x->cursor, 0, &x->cursor, see_event, n);
    if (strata_coordinator_get(a->s, &coordinator) == STRATA_OK) {
        n->ledger = coordinator.position != n->position && !first;
        n->position = coordinator.position;
    }
}
