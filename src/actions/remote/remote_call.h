/*
 * remote_call.h - calls an action on the server, and repeats the request until an answer comes.
 *
 * A write has a random id, which is the same in each repeat. The server runs the action only for the
 * first request with that id, and gives all of them the same answer. So a repeat is harmless.
 *
 * A process has one server, and one thread that calls it.
 */
#ifndef ST_CLI_REMOTE_CALL_H
#define ST_CLI_REMOTE_CALL_H

#include "actions/dispatch/call_wire.h"
#include "actions/remote/remote_settings.h"

#include <signal.h>

struct remote_caller {
    const char *agent;
    /* Hears once for each call that the server has been silent for some seconds. May be NULL. */
    void (*on_delay)(void *arg, const char *why);
    void *arg;
};

/* Reads the settings, and sends nothing. Borrows the members of `caller` from now on. Returns a code. */
int remote_open(const struct remote_caller *caller, strata_error *why);
/* While *flag is not 0, no request is repeated. */
void remote_give_up_when(const volatile sig_atomic_t *flag);

struct remote_request {
    const char *action;
    json_t *body; /* from call_wire_request(); borrowed */
    bool only_reads;
    uint64_t wait_ms; /* how long the action itself may wait */
    /* Gives up within seconds. For a caller that has a command to watch, or a deadline. */
    bool is_brief;
};

/* Returns the answer (call_wire.h), a new reference. If the server gave none, it has an error all
 * the same: STRATA_OUTCOME_UNKNOWN if a write may have arrived. */
json_t *remote_call(const struct remote_request *request);

#endif
