/* session.c - the open workspaces of the agents that a client speaks for. */
#include "frontends/mcp/session.h"

#include "actions/output/escapes_and_times.h"
#include "actions/output/summaries/prime.h"
#include "api/internal/front_files.h"
#include "api/internal/remote_ledger.h"
#include "base/os/file_io.h"
#include "frontends/mcp/auto_archive.h"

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
    int code = strata_open(o->dir, &options, s, error);
    if (code == STRATA_OK)
        st_grants_carry_files(*s);
    return code;
}

struct mcp_agent *mcp_session_agent(struct mcp_session *x, const char *name, uint64_t now_ms,
                                    strata_error *error)
{
    if (name == NULL || name[0] == '\0')
        name = x->options->agent != NULL ? x->options->agent : x->caller;
    for (size_t i = 0; i < x->agent_count; i++)
        if (strcmp(x->agents[i].name, name) == 0) {
            if (now_ms != 0)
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
                       "%d agents of this client have claims, reservations or operations; no more "
                       "can be served",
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

/* Codex names the session in each call. Other clients show in the environment, or not at all: then
 * the connection is the session. */
static strata_session session_of(const json_t *meta)
{
    const char *thread = json_string_value(json_object_get(meta, "threadId"));
    const char *id = json_string_value(json_object_get(meta, "sessionId"));
    strata_session session = {.size = sizeof session};
    if (thread != NULL)
        session =
            (strata_session){sizeof session, "codex", id != NULL ? id : thread, .sub = thread};
    if (!strata_session_find(&session)) {
        session.client = OUT_CLIENT_MCP;
        session.process = st_env_posix()->process_id(NULL);
    }
    return session;
}

/* Sets x->caller. The session behind a connection can change, so the name is looked up again. */
static void name_caller(struct mcp_session *x, const struct mcp_call *call)
{
    const json_t *thread = json_object_get(call->meta, "threadId");
    uint64_t key = st_checksum(json_string_value(thread), json_string_length(thread));
    strata_error error;
    strata *s;
    if (x->options->agent != NULL || x->options->memory ||
        (key == x->caller_key && call->now_ms < x->caller_until_ms) ||
        open_agent(x, "", &s, &error) != STRATA_OK)
        return;
    strata_session session = session_of(call->meta);
    bool named = strata_session_join(s, &session) == STRATA_OK;
    (void)snprintf(x->caller, sizeof x->caller, "%s", named ? strata_agent_name(s) : "");
    x->caller_key = key;
    x->caller_until_ms = call->now_ms + MCP_CALLER_MS;
    strata_close(s);
}

void mcp_say_news(const struct mcp_tool *tool, struct mcp_call *call)
{
    strata *s = call->agent->s;
    for (const char *notice = strata_next_notice(s); notice != NULL;
         notice = strata_next_notice(s)) {
        (void)fputs("\nNote: ", mcp_say(call));
        out_put_text(mcp_say(call), notice, strlen(notice), 0);
    }

    /* These two tools show the messages themselves. */
    if (strcmp(tool->name, "prime") != 0 && strcmp(tool->name, "message") != 0)
        out_new_messages(mcp_say(call), s, OUT_TOOLS);
}

/* A client gives up on a call after a minute. So lost races must not keep it for longer. */
static int run_in_time(const struct mcp_session *x, const struct mcp_tool *tool,
                       struct mcp_call *call)
{
    strata *s = call->agent->s;
    if (x->options->wait_ms == 0)
        st_remote_ledger_set_deadline(s, st_clock_ms(ST_CLOCK_AWAKE) + MCP_WAIT_MS_MAX);
    int code = tool->run(call);
    st_remote_ledger_set_deadline(s, 0);
    return code;
}

int mcp_session_run(const struct mcp_tool *tool, struct mcp_call *call)
{
    struct mcp_session *x = call->context;
    strata_error error = {0};
    const char *name = mcp_text(call, "agent");
    if (name == NULL || name[0] == '\0')
        name_caller(x, call);
    call->agent = mcp_session_agent(x, name, call->now_ms, &error);
    if (call->agent == NULL)
        return mcp_call_error(call, &error);
    strata *s = call->agent->s;
    int code = run_in_time(x, tool, call);
    if (code < 0)
        code = mcp_call_error(call, strata_last_error(s));
    auto_archive(s);
    if (x->options->memory)
        return code;
    strata_agent_sign(s, code == MCP_WAIT ? tool->name : NULL);
    if (code == MCP_WAIT)
        (void)st_remote_ledger_await(s, ST_AWAITS_RECORD);
    else
        mcp_say_news(tool, call);
    return code;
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
