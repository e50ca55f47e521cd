/* agent_heartbeats.h - what this copy has measured about each agent. */
#ifndef ST_AGENT_SIGNS_OF_LIFE_H
#define ST_AGENT_SIGNS_OF_LIFE_H

#include "api/handle/handle.h"
#include "base/os/other_process.h"

/* A client reports no end of a tool call that a person interrupts or never approves. So a call counts
 * as work only for so long. Milliseconds. */
#define ST_TOOL_CALL_MS_MAX (60ull * 60 * 1000)

struct st_client {
    struct st_process_name process;
    uint64_t session;  /* its key; 0: the agent is no session */
    uint64_t ended_ms; /* when the client reported the end; 0: it has not */
    uint64_t checksum;
};

/* Opens <state>/<folder>/<name> for writing, and creates both if necessary. Negative: errno. */
int st_agent_file_open(strata *s, const char *folder, const char *name, int flags);

/* The handle's agent begins a command. `client`: what the caller knows of it, or NULL. */
void st_presence_arrive(strata *s, const struct st_client *client);
/* Ends the wait that this handle has announced. */
void st_presence_leave(strata *s);
struct st_client st_presence_client(strata *s, const char *agent);
void st_presence_set_client(strata *s, const char *agent, struct st_client client);
/* Whether its client runs, and has reported the start of a tool call but not its end. */
bool st_presence_in_tool_call(strata *s, const char *agent);
/* The presence of an agent whose last sign of life is all that is known. */
strata_presence st_presence_of_sign(uint64_t sign_ms, uint64_t now_ms);
/* Whether strata_agent_each() lists it for a status, a registration, a claim, a wait or a session. */
int st_agent_is_listed(strata *s, const char *agent, bool *listed);

/* The last time at which a command of the agent waited; 0: none has. */
uint64_t st_presence_waited_ms(strata *s, const char *agent);

#endif
