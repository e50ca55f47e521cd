/*
 * agents_request.h - one request of an agent, for the routes in agents_http.c.
 *
 * Each connection has a thread. Before a route sees a request, the gate has checked its origin, its
 * secret and the secret's limits, and the whole body is there. A route then needs three things:
 *
 *   agents_work()     runs a function with a handle, as the request's agent
 *   agents_caller()   gives the caller for action_begin(); action_run() then checks the rights
 *   agents_await()    sleeps without a handle, until another try of a waiting action is worthwhile
 */
#ifndef SERVE_AGENTS_REQUEST_H
#define SERVE_AGENTS_REQUEST_H

#include "actions/dispatch/access_token_scope.h"
#include "base/util/text_scan.h"
#include "frontends/serve/agents/agents.h"
#include "frontends/serve/agents/agents_headers.h"

#define AGENTS_JSON_TYPE "application/json"

/* An answer that is not sent yet. */
struct agents_answer {
    unsigned status;
    const char *type; /* static */
    char session[24]; /* the header Mcp-Session-Id; "": none */
    struct st_buf body;
};

struct agents_request {
    struct agents_server *server;
    struct MHD_Connection *connection;
    const char *method, *path;
    struct st_buf body;

    struct st_secret secret;
    /* The name under the secret's name. A route may set another with agents_name_under(). */
    char agent[AGENTS_NAME_SIZE];
    const char *id; /* the header Idempotency-Key; NULL: none */

    /* private */
    const struct agents_route *route; /* NULL: `refusal` is the answer */
    struct agents_answer refusal;
    struct agents_account *account;
    size_t booked_size, received_size;
    struct agents_waiter *waiter;
};

/* --- agents_workers.c ------------------------------------------------------------------------- */

/* Calls `job` on another thread, and waits for it. The handle has no work tree, and is the agent's
 * for this call. False: the job did not run, because the secret has ended meanwhile or the state does
 * not open; *refusal says so. */
bool agents_work(struct agents_request *r, void (*job)(void *arg, strata *s), void *arg,
                 struct agents_answer *refusal);

/* Borrows from the request. Its interface is OUT_TOOLS, and it never sleeps. */
struct action_caller agents_caller(const struct agents_request *r);

/* --- agents_waiting.c ------------------------------------------------------------------------- */

/* Makes the request a waiting call until it ends or agents_wait_end(). It copies `awaited`, and a
 * repeat does nothing. False: the secret has too many of them; *refusal says so. A job may call it. */
bool agents_wait_begin(struct agents_request *r, const struct action_awaited *awaited,
                       struct agents_answer *refusal);

enum agents_waking {
    AGENTS_TRY_AGAIN,
    AGENTS_TRY_LAST, /* nothing is left to wait for */
    AGENTS_CALLER_GONE,
};
/* Sleeps for at most `left_ms`, and keeps the agent's claims meanwhile. */
enum agents_waking agents_await(struct agents_request *r, uint64_t left_ms);
/* Does nothing if the request does not wait. */
void agents_wait_end(struct agents_request *r);

/* --- agents_replies.c ------------------------------------------------------------------------- */

/* Lent; NULL if the request has none. */
const char *agents_header(const struct agents_request *r, const char *name);
/* Whether the body has the words of a command line; see actions/dispatch/call_wire.h. */
bool agents_is_typed(const struct agents_request *r);

struct agents_answer agents_answer_new(void);
void agents_answer_release(struct agents_answer *answer);
/* These replace the answer. The first borrows the value. */
void agents_answer_json(struct agents_answer *answer, unsigned status, const json_t *value);
/* An error as --json prints it, for a request that has recorded nothing. Returns false. */
bool agents_refuse(struct agents_answer *answer, unsigned status, int code, const char *hint,
                   const char *format, ...) OUT_PRINTF(5);
/* The envelope of --json for an error; a new reference. */
json_t *agents_error_json(const struct action_error *error);
/* The HTTP status for a code of strata.h. */
unsigned agents_status_of(int code);

enum MHD_Result agents_send(const struct agents_request *r, const struct agents_answer *answer);

#endif
