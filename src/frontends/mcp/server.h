/*
 * server.h - the protocol, in all revisions at once (docs/reference/mcp.md). No I/O and no clock:
 * lines and the time come in as arguments, what goes out goes through `send`.
 *
 *   2026-07-28               stateless: each request names its version and the client's
 *                            capabilities in _meta; server/discover, subscriptions/listen
 *   2025-11-25 and earlier   `initialize` first; resources/subscribe
 *
 * A request that names its version in _meta is served by the first, whatever came before it.
 */
#ifndef ST_MCP_SERVER_H
#define ST_MCP_SERVER_H

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

#include "frontends/mcp/schema.h"
#include "frontends/mcp/server_limits.h"

#define MCP_VERSION_STATELESS "2026-07-28"
#define MCP_VERSION_2025_11   "2025-11-25"
#define MCP_META_VERSION      "io.modelcontextprotocol/protocolVersion"

struct mcp_server;
struct mcp_call;
struct mcp_agent;

/* --- what is served --------------------------------------------------------------------------- */

/* What a tool returns, besides the error codes of strata.h. MCP_DONE equals STRATA_OK. */
enum { MCP_DONE, MCP_WAIT, MCP_REFUSED };

struct mcp_tool {
    const char *name, *title, *about;
    const struct mcp_field *input, *output;
    bool read_only, destructive, idempotent; /* none reaches out into an open world */
    /*
     * Puts the answer into the call with mcp_say() and mcp_refuse(), and its data into
     * call->structured. MCP_WAIT: nothing to answer yet; it is called again, until call->wait_ms
     * has passed since the request. Not when call->last: then it has to answer.
     */
    int (*run)(struct mcp_call *call);
};

struct mcp_call {
    void *context;           /* of the service */
    const json_t *arguments; /* passed the check of the tool's input; NULL: none */
    const json_t *meta;      /* its _meta; NULL: none */
    uint64_t now_ms, wait_ms;
    struct mcp_agent *agent; /* see `run` of the service */
    bool last;               /* time is up, or there is no place to wait */
    bool saw_open_task;      /* kept from one look of a waiting call to the next */

    json_t *structured; /* taken with the answer; NULL: the text is all */
    bool is_error;
    FILE *out;  /* see mcp_say() */
    char *text; /* allocated; by mcp_say(), or put here whole */
    size_t text_size;
};

/* Where the text of the answer goes. */
FILE *mcp_say(struct mcp_call *call);
/* The call cannot be done: the text says why, and what to do instead. Returns MCP_REFUSED. */
int mcp_refuse(struct mcp_call *call, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* An argument, or NULL. */
const json_t *mcp_argument(const struct mcp_call *call, const char *name);
const char *mcp_text(const struct mcp_call *call, const char *name);

struct mcp_resource {
    const char *uri, *name, *about, *mime; /* uri may be a template (RFC 6570, level 1) */
};

struct mcp_service {
    const char *name, *instructions;
    const struct mcp_tool *tools;
    size_t tool_count;
    bool strict;   /* unknown arguments are refused */
    bool repeated; /* the text stands in the structured content too, as "answer": clients show
                      either to the model */
    const struct mcp_resource *resources, *templates; /* each ends with a NULL uri */
    /* Optional. Finds the agent of a call, runs the tool, and explains an error code. */
    int (*run)(const struct mcp_tool *tool, struct mcp_call *call);
    /* The text of a known resource, allocated; NULL with *message: why not. */
    char *(*read)(void *context, const char *uri, const char **mime, char message[MCP_FAULT_SIZE]);
    bool (*known)(void *context, const char *uri); /* there can be such a resource */
    /* Looks for changes since the last look; then `changed` tells for one resource. Without these
     * two, there are no subscriptions. */
    void (*look)(void *context);
    bool (*changed)(void *context, const char *uri);
    /* Is called every few seconds, or NULL. */
    void (*tick)(void *context, uint64_t now_ms);
    void *context;
};

/* --- the server ------------------------------------------------------------------------------- */

/* `service` is borrowed. `send` is given whole lines, newline included. NULL: out of memory. */
struct mcp_server *mcp_server_new(const struct mcp_service *service,
                                  void (*send)(void *arg, const char *line, size_t n), void *arg);
void mcp_server_free(struct mcp_server *v);
/* That revision as a static text, if `initialize` can agree on it; else NULL. */
const char *mcp_session_version(const char *asked);
/* Goes on as after an `initialize` that has agreed on this version. Keeps the pointer. */
void mcp_server_resume(struct mcp_server *v, const char *version);
/* One line of the client, or a line that was too long (NULL). */
void mcp_server_line(struct mcp_server *v, const char *line, size_t n, uint64_t now_ms);
/* Goes on with what waits and what is watched. */
void mcp_server_tick(struct mcp_server *v, uint64_t now_ms);
/* When mcp_server_tick() has something to do. Milliseconds from now; -1: nothing. */
int mcp_server_next_ms(const struct mcp_server *v);
/* The client sends no more: answers what waits. */
void mcp_server_end(struct mcp_server *v, uint64_t now_ms);

#endif
