/*
 * session.h - what the tools stand on: the open workspace, once for each agent that the client
 * speaks for, so that each has its own reads (a write over something newer than its author has read
 * is reported).
 */
#ifndef ST_MCP_SESSION_H
#define ST_MCP_SESSION_H

#include "frontends/mcp/mcp.h"
#include "frontends/mcp/remote_session.h"
#include "frontends/mcp/server.h"
#include "frontends/mcp/server_limits.h"

struct mcp_agent {
    char name[STRATA_AGENT_SIZE_MAX + 1]; /* "": writes carry no agent */
    strata *s;
    uint64_t used_ms;
    uint64_t run; /* what is claimed with it is free when this process has died; 0: none yet */
    int run_fd;
};

enum mcp_hold_kind { MCP_HOLD_TASK, MCP_HOLD_PATHS, MCP_HOLD_SHARED_PATHS, MCP_HOLD_ONCE };

struct mcp_held {
    enum mcp_hold_kind kind;
    struct mcp_agent *agent;
    char name[STRATA_NAME_SIZE_MAX + 1]; /* task, pattern of paths, key */
    uint64_t token;
    int fd;                   /* of a once-only operation's executor; else -1 */
    uint64_t sign_ms, due_ms; /* of a task: the sign that renewed it last, and the next renewal */
};

struct mcp_news {
    char entities[MCP_NEWS_MAX][STRATA_NAME_SIZE_MAX + 1];
    size_t count;
    bool any, board, all; /* any: something happened; all: too much to tell what */
    uint64_t position;    /* of the ledger */
    bool ledger;          /* that moved */
};

struct mcp_session {
    const struct mcp_options *options;
    const struct mcp_remote *remote;        /* NULL: the client has started this process */
    char tree[STRATA_PATH_SIZE];            /* root of the work tree, whose paths are reserved */
    char caller[STRATA_AGENT_SIZE_MAX + 1]; /* of the last call that named no agent; "": none */
    uint64_t caller_key, caller_until_ms;
    struct mcp_agent agents[MCP_AGENTS_MAX];
    size_t agent_count;
    struct mcp_held held[MCP_HELD_MAX];
    size_t held_count;
    uint64_t beat_ms, renewed_ms;
    uint64_t cursor;      /* events up to here were looked at; 0: none were yet */
    struct mcp_news news; /* what the last look found */
    bool looked;
    bool imported; /* the memory file was, or there is none */
};

static inline const struct mcp_remote *mcp_remote_of(const struct mcp_call *call)
{
    return ((const struct mcp_session *)call->context)->remote;
}

/* Both fill the service, lent for the life of the session. Each call reports errors of the
 * workspace. */

/* The tools of agents that work together. */
void mcp_agent_service(struct mcp_session *x, struct mcp_service *service);
/* The nine tools of the reference memory server; imports its file at the first start. */
void mcp_memory_service(struct mcp_session *x, struct mcp_service *service);

/* The workspace of an agent (NULL or "": the default one); opened when it is first needed, lent
 * until the next call. NULL: *error says why. */
struct mcp_agent *mcp_session_agent(struct mcp_session *x, const char *name, uint64_t now_ms,
                                    strata_error *error);
/* Runs a tool for the agent that the call names. An error code refuses the call with the handle's
 * last error. */
int mcp_session_run(const struct mcp_tool *tool, struct mcp_call *call);
/* Adds the notices of the library and the agent's new messages to the answer. */
void mcp_say_news(const struct mcp_tool *tool, struct mcp_call *call);
/* mcp_refuse() with an error of the library. */
int mcp_call_error(struct mcp_call *call, const strata_error *error);

/* --- what agents hold (renewals.c) ------------------------------------------------------------ */

bool mcp_can_hold(const struct mcp_session *x);
/* There is room: mcp_can_hold(). Takes fd. */
void mcp_hold(struct mcp_session *x, struct mcp_agent *a, enum mcp_hold_kind kind, const char *name,
              uint64_t token, int fd);
/* The token; 0: not held. */
uint64_t mcp_held(const struct mcp_session *x, const struct mcp_agent *a, enum mcp_hold_kind kind,
                  const char *name);
/* Gives the descriptor to the caller; -1: there is none. */
int mcp_take_fd(struct mcp_session *x, const struct mcp_agent *a, enum mcp_hold_kind kind,
                const char *name);
/* Forgets it; gives nothing back to the ledger. */
void mcp_let_go(struct mcp_session *x, const struct mcp_agent *a, enum mcp_hold_kind kind,
                const char *name);
/* Begins the agent's run, unless it has one. False: see strata_last_error(). */
bool mcp_agent_run(struct mcp_agent *a);
/* Renewals and signs of life that are due. */
void mcp_session_tick(void *session, uint64_t now_ms);
/* The client has closed: gives back what is held, and closes the workspaces. Once-only operations
 * that were not reported are in doubt from then on. */
void mcp_session_goodbye(struct mcp_session *x);

/* --- resources -------------------------------------------------------------------------------- */

/* Looks what happened since the last look. */
void mcp_session_look(void *session);
/* Whether an entity is among it. */
bool mcp_news_has(const struct mcp_news *n, const char *entity);

#endif
