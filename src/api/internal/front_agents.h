/* front_agents.h - where agents work, for Strata's own programs. It is not installed. An `int` is a code of strata.h. */
#ifndef ST_FRONT_AGENTS_H
#define ST_FRONT_AGENTS_H

#include "strata.h"

/* An operator can choose among this many. */
#define ST_AGENT_PLACES_MAX 4

struct st_agent_places {
    bool is_here;
    size_t other_count;
    char others[ST_AGENT_PLACES_MAX][STRATA_AGENT_SIZE_MAX + 1]; /* the names of replicas */
};

/* Whether this replica has that name, or knows another that has. NULL: whether it knows any other. */
bool st_replica_is_known(strata *s, const char *name);
/* Whether the workspace has several replicas, of which only the coordinator can claim tasks. */
bool st_claims_are_on_one_replica(strata *s);
/* The replicas on which an agent has lately left a sign. On the coordinator, the search ends as soon
 * as it finds one here, because the agent can then take any task. */
int st_agent_places_find(strata *s, const char *agent, struct st_agent_places *out);

#endif
