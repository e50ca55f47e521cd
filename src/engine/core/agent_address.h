/*
 * agent_address.h - runs that have names of their own, and one address.
 *
 * An agent of OpenClaw has a lasting id, and may run several times at once, on several machines. Each
 * run holds its own claims, so each has a name: deploy-openclaw-7, or deploy-openclaw-7-3f9a on a
 * further copy. Tasks and messages go to the address, deploy. The name alone tells it, because an
 * MCP server or another machine knows nothing else of the run.
 */
#ifndef ST_AGENT_ADDRESS_H
#define ST_AGENT_ADDRESS_H

#include "engine/core/record.h"

#define ST_RUN_CLIENT "openclaw"
/* Leaves room in a name for the client, a number and the copy. Bytes. */
#define ST_ADDRESS_SIZE_MAX 40

struct st_address {
    char text[ST_AGENT_SIZE_MAX + 1];
};

/* Of a valid name. Any agent that is no such run is its own address. */
struct st_address st_agent_address(const char *agent);

#endif
