/*
 * remote_session.h - the agents' tools and resources for a caller with a secret. No HTTP is in here.
 *
 * The server keeps nothing between two messages, so it survives a restart, and any machine of a
 * cluster can answer. Claims and operations last for their terms, which the agent's calls extend. It
 * also sends nothing unasked, so there are no subscriptions.
 */
#ifndef ST_MCP_REMOTE_SESSION_H
#define ST_MCP_REMOTE_SESSION_H

#include "actions/dispatch/action.h"

struct mcp_remote {
    struct action_caller caller; /* with a name and a secret; it never sleeps */
    strata *s;                   /* acts as that agent */
    const char *version; /* that `initialize` has agreed on; NULL: the message is that one */
    /* If the caller has no name of its own: a new one that it may take. Else NULL. */
    const char *spare_name;

    /* A tool has found nothing yet. True: the front end will try the message again. */
    bool (*begin_wait)(void *arg, const struct action_awaited *awaited);
    void *arg;
};

/* Call it once, before any thread calls the next one. */
void mcp_remote_prepare(void);
/* Appends the reply to one message. A notification has none, and neither has a call that waits. */
void mcp_remote_answer(const struct mcp_remote *remote, struct st_str message,
                       struct st_buf *reply);

#endif
