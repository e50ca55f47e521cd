/* agents_internal.h - what the files of this folder share. */
#ifndef SERVE_AGENTS_INTERNAL_H
#define SERVE_AGENTS_INTERNAL_H

#include "base/os/env.h"
#include "base/os/threads.h"
#include "frontends/serve/agents/agents_limits.h"
#include "frontends/serve/agents/agents_request.h"
#include "frontends/serve/retries/request_ids.h"

/* All zero: closed. */
struct agents_handle {
    strata *s;
    uint64_t opened_ms;
    uint64_t inode; /* of the state directory, which a restore may replace */
};

/* What one secret uses of this server. It lives as long as the server. */
struct agents_account {
    struct agents_account *next;
    char hash[ST_SECRET_HASH_SIZE];
    uint64_t booked_us; /* see book_rate() */
    size_t request_count, waiting_count, bodies_size;
    bool is_closed; /* it is revoked, and its agents hold nothing any more */
};

struct agents_waiter {
    struct agents_waiter *next;
    const struct agents_request *request;
    enum action_event event;
    struct st_buf names; /* of action_awaited, each with its NUL */

    /* The watcher's notes. */
    uint64_t woken_round, seen_round;
    size_t unblocked_count; /* of the tasks that the agent holds */
    bool had_open_tasks;

    struct st_monitor monitor;
    unsigned signals; /* enum agents_signal; the monitor guards them */
    uint64_t signed_ms;
};

enum agents_signal { AGENTS_SIGNAL_TRY = 1, AGENTS_SIGNAL_LAST = 2, AGENTS_SIGNAL_SIGN = 4 };

/* A thread that holds one of these monitors takes no other, except that of a waiter or a worker. */
struct agents_server {
    const char *state_dir;

    struct st_monitor gate;
    struct agents_handle gate_handle;

    struct st_monitor books;
    struct agents_account *accounts; /* new ones come first */

    struct st_monitor pool;
    struct agents_worker *idle_workers;
    size_t worker_count;

    struct st_monitor room;
    struct agents_waiter *waiters; /* the oldest first */

    struct request_ids *request_ids;
};

/* --- agents_authentication.c ---------------------------------------------------------------------------- */

/* Checks the headers, and books the request on its secret's account. False: see *refusal. */
bool agents_admit(struct agents_request *r, struct agents_answer *refusal);
void agents_dismiss(struct agents_request *r);
/* Reads r->secret again, by its hash. False: it is not valid; see *refusal. */
bool agents_check_secret(struct agents_request *r, strata *s, struct agents_answer *refusal);
uint64_t agents_announced_size(const struct agents_request *r);
/* For a body that is too large, and for a state that cannot be read. Both return false. */
bool agents_refuse_size(struct agents_answer *refusal);
bool agents_refuse_for_state(struct agents_answer *refusal, int code);
/* Within the monitor `books`. Opens the account if necessary. NULL: out of memory. */
struct agents_account *agents_account_of(struct agents_server *server, const char *hash);

/* --- access_token_hashes.c, agents_listener.c ------------------------------------------------------ */

bool agents_hash_secret(struct st_str secret, char hash[ST_SECRET_HASH_SIZE]);
/* The jobs of actions/machine/access_link.h. */
bool agents_print_new_secret(void);
void agents_try_listening(const char *dir);

/* --- agents_workers.c ------------------------------------------------------------------------- */

/* Opens the handle, or opens it anew if it is old. False: see *error. */
bool agents_handle_open(struct agents_handle *handle, const char *state_dir, strata_error *error);
void agents_handle_close(struct agents_handle *handle);
/* Gives a sign of life of an agent that waits in `command`. NULL: its wait has ended. */
void agents_sign(struct agents_request *r, const char *command);

/* --- agents_waiting.c, agents_watcher.c, agents_calls.c --------------------------------------- */

void agents_signal(struct agents_waiter *waiter, enum agents_signal signal);
/* The thread that wakes waiting calls, and ends the claims of revoked secrets. */
void *agents_watch(void *server);
/* The route /v1/. */
enum MHD_Result agents_call_action(struct agents_request *r);
/* The route /mcp (agents_mcp.c). */
enum MHD_Result agents_call_mcp(struct agents_request *r);

#endif
